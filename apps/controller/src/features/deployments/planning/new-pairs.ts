/** Checks on the machines of a new pair that only the controller can make. */

import { createRefusal, type Refusal } from "@bulkhead/core/fleet";
import { clockSkewFix, clockSkewText, maxClockSkewMs } from "@bulkhead/core/mscs";
import type { Plan } from "@bulkhead/core/plan";
import { mscsPairs } from "../../../base/plan-clusters.ts";
import type { LiveFleet } from "../../../base/reports/live-fleet.ts";
import { wrongClocks } from "../../../base/reports/wrong-clocks.ts";

/** Refuses to form a pair from machines with wrong clocks. For a running pair, a wrong clock is only reported as a problem. */
export function clockRefusals(plan: Plan, live: LiveFleet): Refusal[] {
  const joining = new Set(
    plan.changes.filter(({ before, after }) => after === "mscs" && before !== "mscs").map(({ node }) => node),
  );
  const pairs = mscsPairs(plan).filter(({ nodes }) => nodes.some(({ node }) => joining.has(node)));
  return pairs.flatMap((pair) =>
    wrongClocks(pair, live).map(({ node, aheadMs }) => clockRefusal(pair.cluster, node, aheadMs)),
  );
}

function clockRefusal(cluster: string, node: string, aheadMs: number): Refusal {
  return createRefusal(
    "B-clock",
    [
      { kind: "mscs-cluster", name: cluster },
      { kind: "node", name: node },
    ],
    {
      message: `The clock of ${node} is ${clockSkewText(aheadMs)} the controller's`,
      reason: `A pair's certificates, failback windows and history depend on its clocks, so they must be accurate to within ${maxClockSkewMs / 1000} s.`,
      fix: `${clockSkewFix} Then apply again.`,
    },
  );
}
