/** Bulkhead's additions to the units of Corosync and Pacemaker. They take effect without a restart. */

import { rm, rmdir } from "node:fs/promises";
import { dirname } from "node:path";
import { limitSeconds } from "@bulkhead/core/mscs";
import { corosyncConfHeader, type PacemakerRunner } from "@bulkhead/pacemaker";
import { writeIfChanged } from "@bulkhead/runtime";
import { type ClusterPaths } from "../files.ts";

/** In hundredths of a second. It counts from the start of PID 1, because a container shares the kernel's uptime. */
const bootAge = '$$(($$(cut -d . -f 1 /proc/uptime)00 - $$(cut -d " " -f 22 /proc/1/stat)))';

/**
 * Keeps Corosync from starting until the peer has noticed this node's reset. A node that is back sooner can win
 * the witness's vote, which stops the peer's groups, or be shut out by the late result of its own fencing.
 */
function bootDelay(tokenMs: number): string {
  const delayS = limitSeconds("resetNoticed", tokenMs);
  return `ExecStartPre=-/bin/sh -c 'while [ ${bootAge} -lt ${delayS * 100} ]; do sleep 0.2; done'`;
}

/** Servers run in Pacemaker's unit, which systemd would stop when the kernel kills one of their processes. */
const surviveOutOfMemory = "OOMPolicy=continue";

const stateDirectory = "/run/resource-agents";
/** A takeover must write the resource agents' state although /run is full. A mount would hide the state of running resources. */
const reserveState = `ExecStartPre=-/bin/sh -c 'rmdir ${stateDirectory} 2>/dev/null; mkdir -m 1755 ${stateDirectory} 2>/dev/null || exit 0; mount -t tmpfs -o mode=1755,nosuid,nodev bulkhead ${stateDirectory} && { ! command -v restorecon >/dev/null || restorecon ${stateDirectory}; }'`;

export async function writeDropIns(
  { paths, runner }: { paths: ClusterPaths; runner: PacemakerRunner },
  tokenMs: number,
): Promise<void> {
  const write = (path: string, line: string): Promise<boolean> =>
    writeIfChanged(path, `${corosyncConfHeader}\n[Service]\n${line}\n`, 0o644);
  const changes = [
    await write(paths.corosyncDropIn, bootDelay(tokenMs)),
    await write(paths.pacemakerDropIn, `${surviveOutOfMemory}\n${reserveState}`),
  ];
  if (changes.includes(true)) await runner.units.reload();
}

export async function removeDropIns({ corosyncDropIn, pacemakerDropIn }: ClusterPaths): Promise<void> {
  for (const path of [corosyncDropIn, pacemakerDropIn]) {
    await rm(path, { force: true });
    await rmdir(dirname(path)).catch(() => undefined);
  }
}
