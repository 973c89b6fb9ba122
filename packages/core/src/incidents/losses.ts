/** The machines that an incident has lost. */
import { formatList } from "../fleet/index.ts";
import type { Incident, IncidentProblem, Outage } from "./types.ts";
import { wordingsOf } from "./wordings.ts";

type Troubles = Pick<Incident, "troubles">;
export type Span = Pick<Outage, "beganAt" | "endedAt">;

export function overlaps(a: Span, b: Span): boolean {
  return (
    a.beganAt < (b.endedAt ?? Number.POSITIVE_INFINITY) && b.beganAt < (a.endedAt ?? Number.POSITIVE_INFINITY)
  );
}

/** Each in the words of its loss. A lost host counts as not reporting once its peers hear it again, just before it is back. */
export function lostHosts({ troubles }: Troubles): IncidentProblem[] {
  return troubles.flatMap((problem) => {
    if (problem.code === "host-lost") return problem;
    const lost = wordingsOf(problem).findLast(({ code }) => code === "host-lost");
    return lost ? { ...problem, text: lost.text } : [];
  });
}

/** The problems of a pair's missing nodes and witness, each with `concerns`. */
export function lostMembers({ troubles }: Troubles): IncidentProblem[] {
  return troubles.filter(({ code, concerns }) => code === "not-protected" && concerns !== undefined);
}

/** The witness whose loss left the pair without quorum during the outage. */
export function lostWitness({ troubles }: Troubles, outage: Span): string | undefined {
  return troubles.find(
    (one) => one.code === "no-quorum" && one.concerns !== undefined && overlaps(one, outage),
  )?.concerns;
}

/** Null unless the pair lost its quorum during the outage. The first reason of such an outage names only one of its two causes. */
export function quorumReason(incident: Troubles, outage: Span): string | null {
  const witness = lostWitness(incident, outage);
  if (witness === undefined) return null;
  const nodes = lostMembers(incident).flatMap((one) =>
    one.concerns && one.concerns !== witness && overlaps(one, outage) ? one.concerns : [],
  );
  const lost = [...new Set(nodes.length > 0 ? nodes : ["one node"]), `the witness ${witness}`];
  return `${formatList(lost)} were unreachable, so the pair had no quorum`;
}
