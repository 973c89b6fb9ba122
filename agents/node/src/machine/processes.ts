/** Lists the processes of this machine, without kernel threads. */

import { readdirSync, statSync } from "node:fs";
import { processStat } from "@bulkhead/runtime";
import { orNull, textOf } from "../base/system-files.ts";

interface ProcessView {
  pid: string;
  name: string;
  /** True if the process is in another network namespace, such as a container, and cannot affect our addresses. */
  isIsolated(): boolean;
}

export function processes(procPath: string): ProcessView[] {
  const skipped = kernelThreads(procPath);
  return readdirSync(procPath)
    .filter((entry) => /^\d+$/.test(entry) && !skipped.has(entry))
    .map((pid) => ({
      pid,
      name: textOf(`${procPath}/${pid}/comm`).trim(),
      isIsolated: () => isOtherNetwork(procPath, pid),
    }));
}

/** They are most of a server's processes. In a container, process 2 is an ordinary one. */
function kernelThreads(procPath: string): Set<string> {
  const stat = processStat(2, procPath);
  const isKernel = stat?.name === "kthreadd" && stat.state === "S" && stat.parent === 0;
  return new Set(isKernel ? textOf(`${procPath}/2/task/2/children`).split(" ") : []);
}

/**
 * Compares inode numbers under /proc/PID/net, which differ per network namespace and are world-readable. Reading
 * ns/net needs privileges that the agent's unit lacks. If in doubt, returns false so that the guard fails safe.
 */
function isOtherNetwork(procPath: string, pid: string): boolean {
  const theirs = orNull(() => statSync(`${procPath}/${pid}/net/dev`).ino);
  const ours = orNull(() => statSync(`${procPath}/self/net/dev`).ino);
  return theirs !== null && ours !== null && theirs !== ours;
}
