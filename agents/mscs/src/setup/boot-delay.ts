/**
 * Keeps Corosync from starting until the peer has noticed this node's reset. A node that is back sooner can win the witness's vote,
 * which stops the peer's groups, or be shut out by the late result of its own fencing.
 */
import { rm, rmdir } from "node:fs/promises";
import { dirname } from "node:path";
import { corosyncConfHeader, type PacemakerRunner } from "@bulkhead/pacemaker";
import { type ClusterPaths, writeIfChanged } from "../files.ts";

/** In hundredths of a second. It counts from the start of PID 1, because a container shares the kernel's uptime. */
const bootAge = '$$(($$(cut -d . -f 1 /proc/uptime)00 - $$(cut -d " " -f 22 /proc/1/stat)))';

/** The peer needs 1.5 tokens. */
export async function writeBootDelay(
  { paths, runner }: { paths: ClusterPaths; runner: PacemakerRunner },
  tokenMs: number,
): Promise<void> {
  const delayS = Math.ceil((2 * tokenMs) / 1000);
  const dropIn = `${corosyncConfHeader}
[Service]
ExecStartPre=-/bin/sh -c 'while [ ${bootAge} -lt ${delayS * 100} ]; do sleep 0.2; done'
`;
  if (await writeIfChanged(paths.corosyncDropIn, dropIn, 0o644)) await runner.units.reload();
}

export async function removeBootDelay({ corosyncDropIn }: ClusterPaths): Promise<void> {
  await rm(corosyncDropIn, { force: true });
  await rmdir(dirname(corosyncDropIn)).catch(() => undefined);
}
