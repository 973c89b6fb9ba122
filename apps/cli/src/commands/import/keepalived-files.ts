/** Reads the files of `import keepalived` from disk, with the files that they include. */
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { decodeText } from "@bulkhead/core/fleet";
import { type ConfigFile, type HostFile, importLimits } from "@bulkhead/core/keepalived";
import { Failure } from "../../failure.ts";
import { displayName } from "../../fleet-file.ts";
import { readInput } from "./read-input.ts";

const installedFolder = /^(\/usr\/local)?\/etc\/keepalived\//;

export async function readHostFiles(args: readonly string[]): Promise<HostFile[]> {
  const files: HostFile[] = [];
  for (const arg of args) {
    const [, host = null, file = arg] = (fs.existsSync(arg) ? null : /^([^=/]+)=(.+)$/s.exec(arg)) ?? [];
    const isInstalled = installedFolder.test(path.resolve(file));
    files.push({
      path: path.normalize(displayName(file)),
      text: await readInput(file, importLimits.characters),
      host,
      ...(isInstalled ? { hint: os.hostname() } : {}),
      // A copy from another host includes the copies next to it, not the files of this machine's keepalived.
      include: (pattern) =>
        readMatches(isInstalled ? pattern : pattern.replace(installedFolder, () => `${path.dirname(file)}/`)),
    });
  }
  return files;
}

function readMatches(pattern: string): ConfigFile[] {
  const names = fs.existsSync(pattern) ? [pattern] : fs.globSync(pattern).sort();
  if (names.length > importLimits.includes)
    throw new Failure(`Cannot import ${pattern}: it matches more than ${importLimits.includes} files.`);
  return names.flatMap((name) => {
    const stats = fs.statSync(name, { throwIfNoEntry: false });
    if (!stats?.isFile()) return [];
    if (stats.size > importLimits.characters)
      throw new Failure(`Cannot import ${name}: it is larger than 1 MB.`);
    return { path: path.normalize(name), text: decodeText(fs.readFileSync(name), name) };
  });
}
