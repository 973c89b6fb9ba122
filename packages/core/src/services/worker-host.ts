/** Decides one host's part in a worker. */
import type { WorkerPolicy, WorkerView } from "../wlbs/types.ts";
import { found, type HostEvidence, samplingLagMs } from "./host.ts";
import { hostDetail } from "./host-details.ts";
import type { NodeVerdict } from "./service.ts";

/** Undefined while the host has no such worker, or still runs another unit under its name. */
export function workerViewOf(
  { name, unit }: Pick<WorkerPolicy, "name" | "unit">,
  { status }: Pick<HostEvidence, "status">,
): WorkerView | undefined {
  return status?.workers?.find((view) => view.name === name && view.unit === unit);
}

export const isRunningOn = (worker: WorkerPolicy, host: HostEvidence): boolean =>
  host.isFresh && workerViewOf(worker, host)?.phase === "running";

/** A retry cannot help, so the host is no standby. Any other failure may be long past. */
export const isUnfit = ({ failure }: WorkerView): boolean =>
  failure?.cause === "missing" || failure?.cause === "unmanaged";

/** The share is 1 on a host that runs the worker. Never returns `lost`, which only the host's peers can tell. */
export function workerHostVerdict(worker: WorkerPolicy, host: HostEvidence): NodeVerdict {
  return { node: host.node, share: isRunningOn(worker, host) ? 1 : 0, ...verdictOf(worker, host) };
}

type HostVerdict = Omit<NodeVerdict, "node" | "share">;

function verdictOf(worker: WorkerPolicy, host: HostEvidence): HostVerdict {
  const { status, isFresh, ageMs } = host;
  const view = workerViewOf(worker, host);
  if (view && isRunningOn(worker, host)) return ready(view);
  if (status && status.state !== "converged" && status.state !== "converging")
    return found("off", status.state);
  if (view && view.state !== "enabled") return found("off", "worker-disabled");
  if (!status || !isFresh) return found("silent", "silent", Math.max(0, ageMs - samplingLagMs));
  if (!view || view.phase === "unknown") return found("pending", "awaits-worker");
  if (view.phase === "minority") return found("fails", "minority");
  if (view.phase === "failed" || isUnfit(view))
    return { health: "fails", detail: hostDetail("worker-fails", view.failure), lagMs: 0 };
  const isMember = status.members.some((member) => member.hostId === host.hostId && member.isMember);
  return status.state === "converging" && !isMember
    ? { health: "pending", detail: hostDetail("joining", status.cause), lagMs: 0 }
    : ready(view);
}

function ready({ failure }: WorkerView): HostVerdict {
  return failure
    ? { health: "works", cause: "has-failed", detail: hostDetail("worker-fails", failure), lagMs: 0 }
    : { health: "works", detail: null, lagMs: 0 };
}
