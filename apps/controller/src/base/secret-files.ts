/**
 * The files in DIR/secrets. They are created at the first start and are readable only by the controller's user. Their content never
 * appears in a log, a command line or a response.
 */
import { createHmac, hkdfSync, type KeyObject, randomBytes } from "node:crypto";
import { chmod, mkdir, open, readFile, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import type { ControllerIdentity } from "@bulkhead/db";
import { generateKey, keyFingerprint, privateKeyText, readPrivateKey } from "@bulkhead/protocol";
import { StartupError } from "./startup-error.ts";

export interface Secrets {
  /** Ed25519; signs bundles and the handshake. */
  signingKey: KeyObject;
  keyId: string;
  /** Signs the session cookies. */
  authSecret: string;
  directory: string;
}

/**
 * Creates any missing secrets. Throws if a file is unreadable. If the database's nodes trust different keys, it throws before
 * writing anything.
 */
export async function prepareSecrets(dataDir: string, ties: ControllerIdentity): Promise<Secrets> {
  const directory = join(dataDir, "secrets");
  await refuseForeignKeys(directory, ties);
  await mkdir(directory, { recursive: true, mode: 0o700 });
  await chmod(directory, 0o700);
  const keyFile = join(directory, "signing.key");
  const keyText = await readOrCreate(keyFile, () => privateKeyText(generateKey("ed25519")));
  const key = readPrivateKey(keyText, "ed25519");
  if (!key.ok) {
    throw new StartupError(
      `${keyFile} is damaged: ${key.problem} Restore it from a backup; without it every node must be enrolled again.`,
    );
  }
  const authSecret = await readOrCreate(join(directory, "auth.secret"), randomToken);
  return {
    signingKey: key.value,
    keyId: keyFingerprint(key.value),
    authSecret: authSecret.trim(),
    directory,
  };
}

async function refuseForeignKeys(
  directory: string,
  { nodes, keyId, hasClusterKeys }: ControllerIdentity,
): Promise<void> {
  if (nodes === 0) return;
  const keyText = await readIfPresent(join(directory, "signing.key"));
  const key = keyText === null ? null : readPrivateKey(keyText, "ed25519");
  const own = key?.ok ? keyFingerprint(key.value) : null;
  const fleet = `the ${nodes === 1 ? "node" : `${nodes} nodes`} in this database`;
  const fix = `Copy the whole secrets/ directory from the controller that last used this database to ${directory}. To start over and enroll every node again, use an empty database and a different --data directory.`;
  if (keyText === null)
    throw new StartupError(`${directory} lacks signing.key, the only key that ${fleet} will trust. ${fix}`);
  if (own !== null && keyId !== null && own !== keyId)
    throw new StartupError(
      `${directory} holds another controller's keys: ${fleet} will trust only key ${keyId}, not ${own}. ${fix}`,
    );
  const shared = join(directory, "cluster-secrets.json");
  if (hasClusterKeys && (await readIfPresent(shared)) === null)
    throw new StartupError(
      `${shared} is missing. It holds the keys that members of clusters and pairs use to authenticate each other. Restore it from a backup. To generate new keys for every cluster and pair instead, which interrupts them, create the file with the content {}.`,
    );
}

/** Null if the key is missing or unreadable. */
export async function readSigningKey(directory: string): Promise<KeyObject | null> {
  const key = readPrivateKey((await readIfPresent(join(directory, "signing.key"))) ?? "", "ed25519");
  return key.ok ? key.value : null;
}

/** Derives a key that is the same on every controller of a fleet and different for each purpose. */
export function derivedKey(signingKey: KeyObject, purpose: string): Buffer {
  const secret = signingKey.export({ type: "pkcs8", format: "der" });
  return Buffer.from(hkdfSync("sha256", secret, "", `bulkhead ${purpose}`, 32));
}

/** If these differed between controllers, a takeover would invalidate sessions, the database login or the certificate that nodes trust. */
const sharedFiles = [
  "auth.secret",
  "pg-app.password",
  "tls/authority.crt",
  "tls/authority.key",
  "tls/server.key",
];

/** Digests of the shared files that exist, for comparison between controllers. */
export async function sharedDigests(
  directory: string,
  signingKey: KeyObject,
): Promise<Record<string, string>> {
  const digests: Record<string, string> = {};
  for (const file of sharedFiles) {
    const text = await readIfPresent(join(directory, file));
    if (text !== null)
      digests[file] = createHmac("sha256", derivedKey(signingKey, "digests"))
        .update(text.trim())
        .digest("hex");
  }
  return digests;
}

/** 256 random bits as base64url. */
export function randomToken(): string {
  return randomBytes(32).toString("base64url");
}

export async function readOrCreate(file: string, make: () => string | Promise<string>): Promise<string> {
  const present = await readIfPresent(file);
  if (present !== null) return present;
  const text = await make();
  await writeSecret(file, text);
  return text;
}

/** Null when there is no such file; other errors are thrown. */
export async function readIfPresent(file: string): Promise<string | null> {
  try {
    return await readFile(file, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return null;
    throw error;
  }
}

/** Writes atomically, with mode 0600: to a temporary file, which is synced and renamed. */
export async function writeSecret(file: string, text: string): Promise<void> {
  const temporary = `${file}.${process.pid}.tmp`;
  const handle = await open(temporary, "w", 0o600);
  try {
    await handle.writeFile(text);
    await handle.sync();
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  } finally {
    await handle.close();
  }
  await rename(temporary, file);
}
