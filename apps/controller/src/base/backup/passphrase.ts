/** The passphrase of the backups that the nodes keep. It is one of the keys, so a restored controller has the same. */
import { createHash, randomBytes } from "node:crypto";
import { join } from "node:path";
import { readIfPresent, readOrCreate, writeSecret } from "../secret-files.ts";
import { StartupError } from "../startup-error.ts";

/** The Debian package generates the same form, and copies its own passphrase here. */
const generated = /^[0-9a-f]{48}$/;

const fileIn = (dataDir: string): string => join(dataDir, "secrets", "backup-passphrase");
const markIn = (dataDir: string): string => `${fileIn(dataDir)}.saved`;
const digestOf = (passphrase: string): string => createHash("sha256").update(passphrase).digest("hex");

export interface CopyPassphrase {
  text: string;
  /** An admin has entered it from their own copy. */
  isSaved: boolean;
}

export async function createPassphrase(dataDir: string): Promise<void> {
  await readOrCreate(fileIn(dataDir), () => `${randomBytes(24).toString("hex")}\n`);
}

/** Accepts only a random passphrase, because a web server that is broken into could guess any other offline. */
export async function readPassphrase(dataDir: string): Promise<CopyPassphrase> {
  const text = (await readIfPresent(fileIn(dataDir)))?.trim() ?? "";
  if (!generated.test(text))
    throw new StartupError(
      `${fileIn(dataDir)} is missing or damaged. Put your saved copy there. Without that file, the controller creates a new passphrase when it starts.`,
    );
  return { text, isSaved: (await readIfPresent(markIn(dataDir))) === digestOf(text) };
}

export function markAsSaved(dataDir: string, passphrase: string): Promise<void> {
  return writeSecret(markIn(dataDir), digestOf(passphrase));
}
