/** Warns of a front host whose clock is wrong. Its cluster works all the same. */
import type { WlbsSnapshot } from "@bulkhead/api";
import { createProblem, type Problem } from "@bulkhead/core/problems";
import type { LiveFleet } from "../../../base/reports/live-fleet.ts";

/** The doctor reports a smaller difference, and one that all hosts share. */
const maxDifferenceMs = 30_000;

export function clockProblems({ name, hosts }: WlbsSnapshot, live: LiveFleet): Problem[] {
  const clocks = hosts.flatMap(({ node, online }) => {
    const aheadMs = online ? (live.get(node)?.clockSkew.aheadMs() ?? null) : null;
    return aheadMs === null ? [] : [{ node, aheadMs }];
  });
  const offsets = clocks.map(({ aheadMs }) => aheadMs);
  if (Math.max(...offsets) - Math.min(...offsets) <= maxDifferenceMs) return [];
  return clocks
    .filter(({ aheadMs }) => Math.abs(aheadMs) > maxDifferenceMs / 2)
    .map(({ node, aheadMs }) =>
      createProblem(
        "clock-wrong",
        { kind: "wlbs", name },
        {
          key: `clock ${node}`,
          subject: { kind: "node", name: node },
          args: { node, aheadMs, isHost: true },
        },
      ),
    );
}
