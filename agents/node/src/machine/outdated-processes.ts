/**
 * Finds the processes that run a program or library that has been replaced on disk. The agent's sandbox hides their memory
 * maps, so the update's unit records them, and the agent reports those that are still running.
 */
import { readdirSync, readFileSync, readlinkSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { processStat, type StateFile } from "@bulkhead/runtime";
import * as z from "zod";
import { nodePaths } from "../base/paths.ts";
import { schemaFile } from "../base/schema-file.ts";
import { orNull, textOf } from "../base/system-files.ts";

const outdatedRecord = z.object({
  processes: z.array(z.object({ pid: z.string(), startTime: z.string(), name: z.string() })),
});
type OutdatedRecord = z.infer<typeof outdatedRecord>;

/** Only executable mappings: shared memory and data files are deleted all the time. */
const deletedCode = /^\S+ ..x. \S+ \S+ \d+ +(\/.*) \(deleted\)$/gm;
/** The kernel can show the temporary name that dpkg or rpm gave the file. */
const temporarySuffix = /(\.dpkg-(new|tmp)|;[0-9a-f]{8})$/;
const installedPath = /^\/(usr|lib\w*|s?bin|opt|srv)\//;
/** JIT compilers and Java's native libraries run code from files that they delete at once. */
const scratchPath = /\/\.?(te?mp|cache)\/|\.tmp$|\/#\d+$/;

/** Returns a line for each outdated process. Throws if a process cannot be inspected. */
export function recordOutdatedProcesses(root: string): string[] {
  const proc = join(root, "proc");
  const namespaceOf = (pid: string): string | null => orNull(() => readlinkSync(join(proc, pid, "ns/pid")));
  const ours = namespaceOf("self");
  const found = readdirSync(proc)
    .filter((pid) => /^\d+$/.test(pid) && Number(pid) !== process.pid)
    // A container has its own libraries, which the machine's updates don't change.
    .filter((pid) => (namespaceOf(pid) ?? ours) === ours)
    .flatMap((pid) => {
      const file = replacedFile(root, mapsOf(join(proc, pid)));
      const startTime = file === undefined ? undefined : startTimeOf(pid, proc);
      return startTime === undefined ? [] : [{ pid, startTime, name: nameOf(join(proc, pid)), file }];
    });
  recordFile(root).write({ processes: found });
  return found.map(({ pid, name, file }) => `${name} (process ${pid}) still uses the old ${file}`);
}

/** The names of the recorded processes that are still running. */
export function outdatedProcesses(root: string): string[] {
  const entry = recordFile(root).read();
  if (entry.kind !== "good") return [];
  return entry.value.processes
    .filter(({ pid, startTime }) => startTimeOf(pid, join(root, "proc")) === startTime)
    .map(({ name }) => name);
}

/** In /run, so a reboot clears it. A boot ID would not do: in a container, the agent's sandbox sees another one. */
function recordFile(root: string): StateFile<OutdatedRecord> {
  return schemaFile(nodePaths(root).outdatedProcesses, outdatedRecord, "not a list of processes");
}

/** Empty if the process has exited. */
function mapsOf(directory: string): string {
  try {
    return readFileSync(join(directory, "maps"), "utf8");
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || code === "ESRCH") return "";
    throw error;
  }
}

/** An installed file counts even if its path is gone, because a library's name often contains its version. */
export function replacedFile(root: string, maps: string): string | undefined {
  const paths = [...maps.matchAll(deletedCode)].map(([, path = ""]) => path.replace(temporarySuffix, ""));
  // A unit's ExecPaths makes the file a mount point, which loses its name when it is replaced.
  if (paths.includes("/")) return "program";
  return paths.find(
    (path) =>
      (installedPath.test(path) && !scratchPath.test(path)) ||
      orNull(() => statSync(join(root, path)).isFile()),
  );
}

function startTimeOf(pid: string, proc: string): string | undefined {
  return processStat(pid, proc)?.startTicks.toString();
}

/** The systemd service, which is what an admin would restart, or else the program. */
function nameOf(directory: string): string {
  const unit = /^\d+:(?:name=systemd)?:(.*?\.service)(?:\/|$)/m.exec(textOf(join(directory, "cgroup")))?.[1];
  return unit === undefined ? textOf(join(directory, "comm")).trim() : basename(unit);
}
