/** Adds what the hosts know about a port rule's real clients, beyond probes and sockets. */
import { fixWith, showProblems } from "../fixes/fix.ts";
import { defineMessages, formatList } from "../fleet/index.ts";
import { hasBadLink } from "../wlbs/link-quality.ts";
import { addressesOf } from "../wlbs/rule-traffic.ts";
import type { PortRule, RuleView, WlbsPolicy } from "../wlbs/types.ts";
import { withFailingNodes } from "./failing-nodes.ts";
import { type HostEvidence, viewOf } from "./host.ts";
import { isServed, type Verdict } from "./service.ts";
import { down, explain, partlyDown } from "./status.ts";

interface Facts {
  policy: Pick<WlbsPolicy, "vips">;
  rule: PortRule;
  hosts: readonly HostEvidence[];
}

type HostView = RuleView & { node: string };

/** The hosts judge their counters over this time. */
const countersLagMs = 5_000;

const say = defineMessages({
  "packet-loss": () => "packets are lost",
  unanswered: () => "clients get no reply",
  misaddressed: () => "UDP replies come from the dedicated IP, so clients discard them",
  expired: () => "its certificate has expired",
  "shut-out": () =>
    explain(
      "its allowed sources exclude all the clients that it had",
      "Correct the rule's sources. If they are right, this ends when an allowed client connects.",
    ),
  "address-conflict": (taken: string[]) =>
    explain(
      `some clients reach another machine that has ${formatList(taken)}`,
      fixWith`Remove the address from that machine. For its MAC address, ${showProblems}.`,
    ),
});

export function withClientEvidence(verdict: Verdict, facts: Facts): Verdict {
  const views = facts.hosts.flatMap((host): HostView[] => {
    const view = host.isFresh ? viewOf(facts.rule, host) : undefined;
    return view && view.ownedCount > 0 ? [{ ...view, node: host.node }] : [];
  });
  const certificates = views.flatMap(({ node, certificate }) =>
    certificate ? { node, ...certificate } : [],
  );
  const replying = withBadReplies(withUnanswered(verdict, views), views, "misaddressed");
  const reachable = withShutOut(withExpiringCertificates(replying, certificates), views);
  return withAddressConflict(withPacketLoss(reachable, facts), facts);
}

/** A host keeps its clients despite a loss if no healthier one can take them, or if nothing shows whose link is at fault. */
function withPacketLoss(verdict: Verdict, { hosts }: Facts): Verdict {
  const losses = hosts.flatMap(({ node, status, isFresh }) =>
    isFresh && status?.linkLoss ? [{ node, ...status.linkLoss }] : [],
  );
  const failures = losses
    .filter(({ place }) => place === (losses.some(hasBadLink) ? "own" : "path"))
    .map(({ node }) => ({ node, detail: say("packet-loss"), lagMs: countersLagMs, isPartial: true }));
  return withFailingNodes(verdict, "packet-loss", failures);
}

function withBadReplies(
  verdict: Verdict,
  views: readonly HostView[],
  kind: "unanswered" | "misaddressed",
): Verdict {
  const failures = views
    .filter(({ clientFailure }) => clientFailure === kind)
    .map(({ node }) => ({ node, detail: say(kind), lagMs: countersLagMs }));
  return withFailingNodes(verdict, kind, failures);
}

const isServing = ({ servedMsAgo }: HostView): boolean =>
  servedMsAgo !== undefined && servedMsAgo <= countersLagMs;

/** Unless another host serves real clients, the packets may come from a scan that a firewall drops. */
function withUnanswered(verdict: Verdict, views: readonly HostView[]): Verdict {
  const hasClients = views.some((view) => isServing(view) && view.clientFailure === undefined);
  return hasClients ? withBadReplies(verdict, views, "unanswered") : verdict;
}

export function withExpiringCertificates(
  verdict: Verdict,
  certificates: readonly (NonNullable<RuleView["certificate"]> & { node: string })[],
): Verdict {
  if (certificates.length === 0) return verdict;
  const expiresAt = Math.min(
    ...certificates.map((one) => one.expiresAt),
    verdict.certificate?.expiresAt ?? Infinity,
  );
  const nodes = [
    ...new Set([...(verdict.certificate?.nodes ?? []), ...certificates.map(({ node }) => node)]),
  ].sort();
  const failures = certificates
    .filter(({ isRejected }) => isRejected)
    .map(({ node }) => ({ node, detail: say("expired"), lagMs: 0 }));
  return withFailingNodes({ ...verdict, certificate: { expiresAt, nodes } }, "certificate", failures);
}

/** Each host sees only its own clients, so one that still has some shows that the sources are right. */
function withShutOut(verdict: Verdict, views: readonly HostView[]): Verdict {
  const isShutOut = ({ clientFailure }: HostView) => clientFailure === "shut-out";
  if (!views.some(isShutOut) || views.some((view) => !isShutOut(view) && isServing(view))) return verdict;
  if (verdict.state === "off" || verdict.state === "down") return verdict;
  return { ...verdict, ...down("sources", say("shut-out")) };
}

/** Clients reach whichever machine they last heard from. */
function withAddressConflict(verdict: Verdict, { policy, rule, hosts }: Facts): Verdict {
  const claims = hosts
    .flatMap(({ status, isFresh }) => (isFresh ? (status?.findings ?? []) : []))
    .flatMap(({ claim }) => (claim?.host === null ? claim.vip : []));
  if (claims.length === 0 || !(isServed(verdict) || verdict.cause === "unchecked")) return verdict;
  const taken = addressesOf(policy, rule).filter((address) => claims.includes(address));
  if (taken.length === 0) return verdict;
  return { ...verdict, ...partlyDown("address-conflict", say("address-conflict", taken)) };
}
