/** Installs Bulkhead's own OCF resource agents where Pacemaker looks for them. */

import { readdir, readFile, stat } from "node:fs/promises";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { execute, executeOk, readOrNull, unsandboxed } from "@bulkhead/runtime";

/** The scripts are next to the agent's bundle or, in a checkout, next to its source directory. */
const shipped = fileURLToPath(
  new URL(import.meta.url.endsWith(".ts") ? "../ocf/" : "./ocf/", import.meta.url),
);

/** Other helpers include these, so an upgrade installs them first, beginning with the last. */
const newHelpers = [".quorum-lease", ".hold", ".rest", ".symptoms", ".coreutils"];

/** Replaces each file atomically, because Pacemaker may be running it. */
const script = `set -e
umask 022
target=$1
shift
mkdir -p -- "$target"
for file; do
  name=\${file##*/}
  cp -- "$file" "$target/.$name.new"
  chmod 755 "$target/.$name.new"
  mv -f -- "$target/.$name.new" "$target/$name"
done`;

/** Installs the files that have changed. `target` is Bulkhead's directory under /usr/lib/ocf/resource.d. */
export async function installOcfAgents(target: string, source = shipped): Promise<void> {
  const names = await agentNames(source);
  const isSame = await Promise.all(names.map((name) => isInstalled(join(source, name), join(target, name))));
  const files = names.filter((_, index) => isSame[index] !== true).map((name) => join(source, name));
  if (files.length === 0) return;
  // It starts three programs per file, which takes long on a busy machine.
  await executeOk(unsandboxed(execute), ["sh", "-c", script, "sh", target, ...files], { timeoutMs: 90_000 });
}

async function isInstalled(file: string, target: string): Promise<boolean> {
  const present = await readOrNull(target);
  if (present === null || !present.equals(await readFile(file))) return false;
  return ((await stat(target)).mode & 0o777) === 0o755;
}

/** Removes the whole directory, which contains only Bulkhead's files. */
export async function removeOcfAgents(target: string): Promise<void> {
  if (basename(target) !== "bulkhead") return;
  const exists = await stat(target).then(
    () => true,
    () => false,
  );
  if (exists) await executeOk(unsandboxed(execute), ["rm", "-rf", "--", target]);
}

/**
 * Skips files with an extension, such as tests and notes. Shared helper scripts start with a dot and are
 * included.
 */
async function agentNames(source: string): Promise<string[]> {
  const entries = await readdir(source, { withFileTypes: true }).catch(() => []);
  return entries
    .filter((entry) => entry.isFile() && !entry.name.slice(1).includes("."))
    .map((entry) => entry.name)
    .sort((a, b) => newHelpers.indexOf(b) - newHelpers.indexOf(a));
}
