/**
 * Scripts for nft go through a file: from 1.0.9 on it reads none from a socket, which is what Node gives a child as standard
 * input, and a line of its running shell is slow when it is long.
 */
import { randomUUID } from "node:crypto";
import { rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

export const filePrefix = "bulkhead-";

/** `use` gets the path of a file with these lines, which is gone afterwards. One script is one transaction. */
export function withScript<Result>(
  lines: readonly string[],
  use: (path: string) => Promise<Result>,
): Promise<Result> {
  return withFile(`${lines.join("\n")}\n`, use);
}

export async function withFile<Result>(
  content: string | Uint8Array,
  use: (path: string) => Promise<Result>,
): Promise<Result> {
  // Of the agent's unit: in memory, and for root only.
  const directory = process.env.RUNTIME_DIRECTORY ?? tmpdir();
  const path = join(directory, `${filePrefix}${randomUUID()}`);
  // "wx": where others may write too, nothing that waits under this name is followed.
  writeFileSync(path, content, { mode: 0o600, flag: "wx" });
  try {
    return await use(path);
  } finally {
    rmSync(path, { force: true });
  }
}
