/** Agents up to 0.4 stamp nothing. A report of theirs shows a result only if it arrives this much later. */
import type { NodePolicy } from "../plan/index.ts";
import { slowestDetectionMs } from "../probes/index.ts";
import type { Depth } from "./stamp.ts";

export const releasedLagMs = {
  /** Their next report shows a command or a policy. */
  result: 0,
  /** For all hosts to install a policy that they have accepted. */
  policySwitch: 1_000,
  /** For a new group to appear. */
  newGroup: 3_000,
  /** For a change that the agent did not make. */
  state: 3_000,
} as const;

/** A report is sent, and listeners are checked, once a second. */
const reportLagMs = 2_000;
/** A node of a pair checks its readiness every 30 s. */
const readinessLagMs = 35_000;

export function releasedObservationMs(policy: NodePolicy | null, depth: Depth): number {
  if (depth === "state") return releasedLagMs.state;
  if (policy?.service === "mscs") return readinessLagMs;
  return (policy?.service === "wlbs" ? slowestDetectionMs(policy.wlbs.rules) : 0) + reportLagMs;
}
