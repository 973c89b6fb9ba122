/**
 * Scripts for nft go through a file: from 1.0.9 on it reads none from a socket, which is what Node gives a child as standard
 * input, and a line of its running shell is slow when it is long.
 */
import { randomUUID } from "node:crypto";
import { rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** `use` gets the path of a file with these lines, which is gone afterwards. One script is one transaction. */
export async function withScript<Result>(
  lines: readonly string[],
  use: (path: string) => Promise<Result>,
): Promise<Result> {
  // Of the agent's unit: in memory, and for root only.
  const directory = process.env.RUNTIME_DIRECTORY ?? tmpdir();
  const path = join(directory, `${randomUUID()}.nft`);
  // "wx": where others may write too, nothing that waits under this name is followed.
  writeFileSync(path, `${lines.join("\n")}\n`, { mode: 0o600, flag: "wx" });
  try {
    return await use(path);
  } finally {
    rmSync(path, { force: true });
  }
}
