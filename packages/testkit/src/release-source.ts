/** Extracts a released version's source from the git history, and installs the npm packages and the Node that it was released with. */
import { execFile } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

const checkout = fileURLToPath(new URL("../../..", import.meta.url));
const execute = promisify(execFile);

/** Rejects if the history lacks the commit, as in a shallow clone. */
export async function extractSource(commit: string, directory: string): Promise<void> {
  mkdirSync(directory, { recursive: true });
  await execute("sh", ["-c", 'git -C "$1" archive "$2" | tar -x -C "$3"', "-", checkout, commit, directory]);
  const options = ["--prefix", directory, "--ignore-scripts", "--include=dev", "--prefer-offline"];
  await execute("npm", ["ci", ...options], { cwd: directory });
}

export const releasedNode = (directory: string): string =>
  join(directory, `node_modules/node-linux-${process.arch}/bin/node`);
