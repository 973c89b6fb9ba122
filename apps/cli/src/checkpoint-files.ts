/** Reads the checkpoints of the audit log out of whatever a target has kept. */
import { createPublicKey, verify } from "node:crypto";
import fs from "node:fs";
import { createGunzip } from "node:zlib";
import { findCheckpoints, type SignedCheckpoint, signedText } from "@bulkhead/core/audit";
import { Failure } from "./failure.ts";

export interface Checkpoints {
  key: string;
  genuine: SignedCheckpoint[];
  /** Forged, or of another fleet. They are no fault of the log: anybody can get text into it, by a refused sign-in. */
  ignored: number;
}

/** Without `wanted` all must have the same key. */
export async function readCheckpoints(
  files: readonly string[],
  wanted: string | undefined,
): Promise<Checkpoints> {
  const all = await findCheckpoints(textOf(files));
  const genuine = all.filter((one) => (wanted ?? one.key) === one.key && isSigned(one));
  const [key, ...others] = new Set(genuine.map((one) => one.key));
  if (key === undefined)
    throw new Failure(
      `There is no checkpoint${wanted === undefined ? "" : " with this key"} in ${files.join(", ")}. This signs one and shows its key: bulkhead audit check`,
    );
  if (others.length > 0)
    throw new Failure(
      `The checkpoints have ${others.length + 1} different keys. Give your controller's with --key, as the audit page shows it.`,
      { exitCode: 2 },
    );
  return { key, genuine, ignored: all.length - genuine.length };
}

async function* textOf(files: readonly string[]): AsyncGenerator<string> {
  for (const file of files) {
    const bytes = fs.createReadStream(file);
    try {
      for await (const chunk of file.endsWith(".gz") ? bytes.compose(createGunzip()) : bytes)
        yield (chunk as Buffer).toString("latin1");
    } catch (error) {
      throw new Failure(`${file} cannot be read: ${(error as Error).message}.`, { exitCode: 2 });
    }
  }
}

function isSigned(checkpoint: SignedCheckpoint): boolean {
  const key = createPublicKey({ format: "jwk", key: { kty: "OKP", crv: "Ed25519", x: checkpoint.key } });
  return verify(
    null,
    Buffer.from(signedText(checkpoint)),
    key,
    Buffer.from(checkpoint.signature, "base64url"),
  );
}
