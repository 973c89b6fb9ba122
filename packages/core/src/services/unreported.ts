/** Lets the observers settle the state of a service whose nodes cannot say what runs. */
import { defineMessages, type Message, render } from "../fleet/index.ts";
import { having, ownersOf, servingNodesOf } from "./nodes.ts";
import type { OutsideEvidence } from "./outside.ts";
import type { Verdict } from "./service.ts";
import { atRisk, down, explain, partlyDown } from "./status.ts";

/** Stands for the node that a connection went to, if nothing says which one that was. No node can have this name. */
export const unknownNode = "(unknown)";

function saying(finding: string, inside: Verdict): ReturnType<typeof explain> {
  const own = render(inside.message);
  return explain(`${finding}; ${own.reason}`, own);
}

const say = defineMessages({
  failing: (inside: Verdict, extent: "all" | "some", detail: Message) =>
    saying(`${extent} new clients fail, as seen from outside (${render(detail)})`, inside),
  served: (inside: Verdict) => saying("the outside checks pass", inside),
});

export const isUnreported = ({ state, cause }: Verdict): boolean =>
  state === "unknown" && cause === "no-report";

/** Reporting hosts come first, because the first one's table of buckets decides the checks' source ports. */
export function unreportedNodes({ nodes }: Verdict, tier: "wlbs" | "mscs"): string[] {
  const hosts =
    tier === "wlbs" ? [...servingNodesOf(nodes), ...having(ownersOf(nodes), "silent", "pending")] : [];
  return [...hosts.map(({ node }) => node), unknownNode];
}

export function withObserversVerdict(
  inside: Verdict,
  { summary, failures, hasPassed }: OutsideEvidence,
  now: number,
): Verdict {
  const failure = failures.find(({ isConfirmed }) => isConfirmed);
  if (failure) {
    const isTotal = !hasPassed && (failure.node === unknownNode || servingNodesOf(inside.nodes).length === 0);
    const status = (isTotal ? down : partlyDown)(
      "no-report",
      say("failing", inside, isTotal ? "all" : "some", failure.detail),
    );
    return { ...inside, ...status, lagMs: now - failure.since };
  }
  const isCovered = summary.state === "passing" && summary.uncovered.length === 0;
  return isCovered && !inside.needsOwnProof
    ? { ...inside, ...atRisk("no-report", say("served", inside)) }
    : inside;
}
