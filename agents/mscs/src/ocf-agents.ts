/** Our own OCF resource agents: shipped beside this code, installed where Pacemaker looks for them. */
import { readdir, readFile, stat } from "node:fs/promises";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { execute, executeOk } from "@bulkhead/pacemaker";
import { readOrNull } from "./engine/files.ts";
import { outside } from "./outside-sandbox.ts";

/** In the agent's bundle they lie beside it; on a checkout beside its sources. */
const shipped = fileURLToPath(
  new URL(import.meta.url.endsWith(".ts") ? "../ocf/" : "./ocf/", import.meta.url),
);

/** Each file in one step: the engine may be running that very agent. */
const script = `set -e
umask 022
target=$1
shift
mkdir -p -- "$target"
for file; do
  name=$(basename "$file")
  cp -- "$file" "$target/.$name.new"
  chmod 755 "$target/.$name.new"
  mv -f -- "$target/.$name.new" "$target/$name"
done`;

/** Writes what differs; `target` is a directory of our own below /usr/lib/ocf/resource.d. */
export async function installOcfAgents(target: string, source = shipped): Promise<void> {
  const names = await agentNames(source);
  const isSame = await Promise.all(names.map((name) => isInstalled(join(source, name), join(target, name))));
  const files = names.filter((_, index) => isSame[index] !== true).map((name) => join(source, name));
  if (files.length > 0) await executeOk(outside(execute), ["sh", "-c", script, "sh", target, ...files]);
}

async function isInstalled(file: string, target: string): Promise<boolean> {
  const present = await readOrNull(target);
  if (present === null || !present.equals(await readFile(file))) return false;
  return ((await stat(target)).mode & 0o777) === 0o755;
}

/** The directory is ours as a whole. */
export async function removeOcfAgents(target: string): Promise<void> {
  if (basename(target) !== "bulkhead") return;
  const isThere = await stat(target).then(
    () => true,
    () => false,
  );
  if (isThere) await executeOk(outside(execute), ["rm", "-rf", "--", target]);
}

/** Tests and notes that lie beside the agents carry an ending; what several agents read begins with a dot. */
async function agentNames(source: string): Promise<string[]> {
  const entries = await readdir(source, { withFileTypes: true }).catch(() => []);
  return entries
    .filter((entry) => entry.isFile() && !entry.name.slice(1).includes("."))
    .map((entry) => entry.name);
}
