/** Runs a script whose output is long, such as the package manager's, and keeps that in a log. */
import { spawnSync } from "node:child_process";
import { closeSync, fstatSync, mkdirSync, openSync, readFileSync, writeSync } from "node:fs";
import { dirname } from "node:path";

const shownLines = 12;

/** Throws with the end of the output if the script fails. */
export function runLogged(script: string, log: string): void {
  mkdirSync(dirname(log), { recursive: true });
  const file = openSync(log, "a", 0o600);
  try {
    writeSync(file, `--- ${new Date().toISOString()}\n`);
    const start = fstatSync(file).size;
    if (spawnSync("sh", ["-ec", script], { cwd: "/", stdio: ["ignore", file, file] }).status === 0) return;
    const lines = readFileSync(log).subarray(start).toString().trim().split("\n");
    throw new Error([...lines.slice(-shownLines), `The whole output is in ${log}.`].join("\n"));
  } finally {
    closeSync(file);
  }
}
