/** Adds the evidence of outside checks to a verdict. Its texts name no observer, because a reader may be limited to one cluster. */

import {
  defineMessages,
  type ExpiringCertificate,
  formatList,
  type Message,
  render,
} from "../fleet/index.ts";
import { withExpiringCertificates } from "./clients.ts";
import { type NodeFailure, withFailingNodes } from "./failing-nodes.ts";
import { having, ownersOf, servingNodesOf } from "./nodes.ts";
import { isServed, type OutsideSummary, type Service, type ServiceCause, type Verdict } from "./service.ts";
import { explain, unknown } from "./status.ts";
import { isUnreported, unreportedNodes, withObserversVerdict } from "./unreported.ts";

export interface OutsideFailure extends Required<Omit<NodeFailure, "lagMs">> {
  since: number;
  /** False if the observer's own network may be at fault. */
  isConfirmed: boolean;
}

export interface OutsideEvidence {
  summary: OutsideSummary;
  failures: OutsideFailure[];
  /** The latest check has passed on at least one path. */
  hasPassed: boolean;
  certificates: (ExpiringCertificate & { node: string })[];
}

const say = defineMessages({
  "resource-failed": (outside: Verdict, inside: Verdict) =>
    explain(render(outside.message).reason, render(inside.message)),
  unconfirmed: (detail: Message) =>
    explain(
      `one observer's check fails (${render(detail)}), and no other can confirm that`,
      "Try the service as a client, and check the observer's network. A second observer would tell the two apart.",
    ),
});

/**
 * The nodes whose outside checks can change the verdict, and those that are known to fail. The latter are still checked, so that nobody
 * sees old results. `isBlocked`: a service that it uses fails, and so would a request, for longer than that outage.
 */
export function nodesToCheck(
  verdict: Verdict,
  tier: Service["tier"],
  isBlocked: boolean,
): { serving: string[]; failing: string[] } {
  const { state, cause, nodes } = verdict;
  if (state === "off" || cause === "pending" || (state === "down" && verdict.isPlanned))
    return { serving: [], failing: [] };
  if (isUnreported(verdict) && !isBlocked) return { serving: unreportedNodes(verdict, tier), failing: [] };
  const isFailing = state === "down" || isBlocked;
  const serving = isFailing ? [] : servingNodesOf(nodes);
  const failing = isFailing ? nodes : having(ownersOf(nodes), "fails");
  return { serving: serving.map(({ node }) => node), failing: failing.map(({ node }) => node) };
}

export function withOutside(inside: Verdict, evidence: OutsideEvidence, now: number): Verdict {
  const { summary, failures, certificates } = evidence;
  const confirmed = failures.filter(({ isConfirmed }) => isConfirmed);
  const verdict = withFailingNodes(
    withExpiringCertificates({ ...inside, outside: summary }, certificates),
    "outside-check",
    confirmed.map((failure) => ({ ...failure, lagMs: now - failure.since })),
  );
  if (isUnreported(verdict)) return withObserversVerdict(verdict, evidence, now);
  // The observers also check the port of a resource that has failed on trial.
  if (inside.cause === "resource-failed" && confirmed.length > 0)
    return { ...verdict, message: say("resource-failed", verdict, inside) };
  const [doubt] = failures;
  if (!doubt || !isServed(verdict)) return verdict;
  return { ...verdict, ...unknown("unconfirmed", say("unconfirmed", doubt.detail)) };
}

const outsideCauses: readonly ServiceCause[] = ["outside-check", "no-replies", "sources"];

/** Clients fail although the nodes pass their own checks, so the nodes don't move them. */
export function failsFromOutside({ cause }: Pick<Service, "cause">): boolean {
  return outsideCauses.includes(cause);
}

/** Also true if the only observer fails. That proves no outage, but a change after which it begins is not done. */
export function isSuspectFromOutside(service: Pick<Service, "cause">): boolean {
  return failsFromOutside(service) || service.cause === "unconfirmed";
}

/** A note on missing checks, for example "not checked from outside". Null unless the service's clients are served. */
export function coverageText(
  service: Pick<Service, "state" | "cause" | "affectsClients" | "outside">,
): string | null {
  if (!isServed(service)) return null;
  const { state, uncovered = [] } = service.outside ?? {};
  if (state === "unchecked" || state === "off") return "not checked from outside";
  return uncovered.length > 0 ? `${formatList(uncovered)} not checked from outside` : null;
}

/** Two rounds with the longest timeout. Work that waits for a verdict gives up after this. */
export const outsideVerdictMaxMs = 65_000;
