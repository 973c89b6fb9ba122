// @ts-check
/** Starts a TypeScript script before any npm package is installed. This is JavaScript, so that an old Node can say what is needed. */
import { spawnSync } from "node:child_process";
import fs from "node:fs";
import path from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

/** The checkout or the installed package. In the package this module is bundled into `dist`, which is at the same depth. */
export const root = path.resolve(path.dirname(fileURLToPath(import.meta.url)), "..");

/** The pinned Node's npm package, relative to the root. */
export const nodePackage = `node_modules/node-linux-${process.arch}`;

/**
 * Runs `scripts/NAME.ts`.
 * @param {string} name
 * @param {string[]} args
 */
export async function launch(name, args) {
  if (Number.parseInt(process.versions.node, 10) < 26) {
    console.error(`Bulkhead needs Node.js 26 or newer, but this is ${process.versions.node}.`);
    process.exit(1);
  }
  if (process.env.npm_lifecycle_event === "start") stopWithParent();
  const script = path.join(root, "scripts", `${name}.ts`);
  process.argv = [process.execPath, script, ...args];
  await import(pathToFileURL(script).href);
}

/** The pinned Node, or null if it is missing or does not run on this system. */
export function pinnedNode() {
  const node = path.join(root, nodePackage, "bin/node");
  return spawnSync(node, ["--version"]).status === 0 ? node : null;
}

/** Why this checkout cannot be set up, with the fix; null if it can. */
export function systemProblem() {
  if (process.platform === "win32") return "Bulkhead does not run on Windows. Use Linux, or Linux in WSL 2.";
  if (!["x64", "arm64"].includes(process.arch))
    return `Bulkhead does not run on ${process.arch} processors. Use an x64 or arm64 machine.`;
  try {
    fs.accessSync(root, fs.constants.W_OK);
    return null;
  } catch {
    return `This user cannot write to ${root}. Clone Bulkhead as the user who runs it.`;
  }
}

/** npm does not signal its script when it is killed. */
function stopWithParent() {
  const parent = process.ppid;
  setInterval(() => process.ppid !== parent && process.kill(process.pid, "SIGTERM"), 1000).unref();
}
