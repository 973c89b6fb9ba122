/** Reads and awaits the hosts' reports about a worker, for the commands that move or restart it. */
import { type Service, serviceSentence, workerViewOf } from "@bulkhead/core/services";
import type { WlbsPolicy, WorkerPolicy, WorkerView } from "@bulkhead/core/wlbs";
import type { CommandResult } from "@bulkhead/protocol";
import type { Base } from "../../../base/feature.ts";
import { hostEvidence } from "../../services/evidence.ts";
import type { ServiceVerifier } from "../../services/feature.ts";

export interface WorkerSources extends Pick<Base, "live" | "clock"> {
  verifier: Pick<ServiceVerifier, "of">;
  stopping: AbortSignal;
}

export interface PlacedWorker {
  policy: WlbsPolicy;
  worker: WorkerPolicy;
}

const pollMs = 100;

/** Undefined once a deployment has removed the worker. */
export function workerService(
  { verifier }: WorkerSources,
  { policy, worker }: PlacedWorker,
): Service | undefined {
  return verifier.of(policy.cluster).find(({ name }) => name === worker.name);
}

/** The current reports, by host. */
export function workerViews(
  { live, clock }: WorkerSources,
  { policy, worker }: PlacedWorker,
): Map<string, WorkerView> {
  return new Map(
    hostEvidence(policy, live, clock.nowMs()).flatMap((host) => {
      const view = host.isFresh ? workerViewOf(worker, host) : undefined;
      return view ? [[host.node, view]] : [];
    }),
  );
}

/** Enabling the worker on such a host would let it run a second copy. */
export function isCutOff(sources: WorkerSources, placed: PlacedWorker, node: string): boolean {
  return workerViews(sources, placed).get(node)?.phase === "minority";
}

/** Null if `read` has found nothing in time, or the controller stops. */
export async function poll<T>(
  { clock, stopping }: WorkerSources,
  limitMs: number,
  read: () => T | null,
): Promise<T | null> {
  const deadline = clock.monotonicMs() + limitMs;
  for (;;) {
    const found = read();
    if (found !== null || stopping.aborted || clock.monotonicMs() >= deadline) return found;
    await new Promise<void>((resolve) => clock.after(pollMs, resolve));
  }
}

/** Adds the worker's present state to a result that is not a success. */
export function withState(
  sources: WorkerSources,
  placed: PlacedWorker,
  result: CommandResult,
): CommandResult {
  const service = workerService(sources, placed);
  return service ? { ...result, message: `${result.message} ${serviceSentence(service)}` } : result;
}
