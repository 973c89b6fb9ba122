/** Planned work on a pair restarts its replica. That is no incident while the work is within its time limit. */
import type { PairOperation } from "../mscs/index.ts";
import type { Alert, ProblemCode } from "../problems/index.ts";

/** A resume is done before the node has started its replica. */
export function isWithinLimit({ order, state, deadlineAt }: PairOperation, now: number): boolean {
  return now < deadlineAt && (state === "running" || (state === "done" && order.verb === "resume"));
}

const sideEffects: readonly ProblemCode[] = ["standby-not-ready", "replica-lagging", "protection-unverified"];

/** An error means that the replica will not recover without an admin. */
export function isSideEffectOfWork({ code, severity }: Pick<Alert, "code" | "severity">): boolean {
  return severity === "warn" && sideEffects.includes(code);
}
