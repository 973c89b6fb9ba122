/** Adds what the hosts know about a port rule's real clients, beyond probes and sockets. */
import { fixWith, showProblems } from "../fixes/fix.ts";
import { formatList } from "../fleet/index.ts";
import { foreignVipOf } from "../released/hosts.ts";
import { hasBadLink } from "../wlbs/link-quality.ts";
import { addressesOf } from "../wlbs/rule-traffic.ts";
import type { PortRule, RuleView, WlbsPolicy } from "../wlbs/types.ts";
import { withFailingNodes } from "./failing-nodes.ts";
import type { HostEvidence } from "./host.ts";
import { linkFix, names } from "./nodes.ts";
import { isServed, type Verdict } from "./service.ts";
import { down, partlyDown } from "./status.ts";

interface Facts {
  policy: Pick<WlbsPolicy, "vips">;
  rule: PortRule;
  hosts: readonly HostEvidence[];
}

type HostView = RuleView & { node: string };

/** The hosts judge their counters over this time. */
const countersLagMs = 5_000;

export function withClientEvidence(verdict: Verdict, facts: Facts): Verdict {
  const views = facts.hosts.flatMap(({ node, status, isFresh }): HostView[] => {
    const view = isFresh ? status?.rules.find(({ name }) => name === facts.rule.name) : undefined;
    return view && view.ownedCount > 0 ? [{ ...view, node }] : [];
  });
  const judged = [withUnanswered, withMisaddressed, withCertificates, withShutOut].reduce(
    (current, add) => add(current, views),
    verdict,
  );
  return withAddressConflict(withPacketLoss(judged, facts), facts);
}

/** A host keeps its clients despite a loss if no healthier one can take them, or if nothing shows whose link is at fault. */
function withPacketLoss(verdict: Verdict, { hosts }: Facts): Verdict {
  const losses = hosts.flatMap(({ node, status, isFresh }) =>
    isFresh && status?.linkLoss ? [{ node, ...status.linkLoss }] : [],
  );
  const failures = losses
    .filter(({ place }) => place === (losses.some(hasBadLink) ? "own" : "path"))
    .map(({ node }) => ({ node, detail: "packets are lost", lagMs: countersLagMs, isPartial: true }));
  return withFailingNodes(verdict, failures, {
    cause: "packet-loss",
    how: " or wait",
    fix: (failing) => linkFix(names(failing)),
  });
}

function failuresOf(views: readonly HostView[], failure: RuleView["clientFailure"], detail: string) {
  return views
    .filter(({ clientFailure }) => clientFailure === failure)
    .map(({ node }) => ({ node, detail, lagMs: countersLagMs }));
}

const isServing = ({ servedMsAgo }: HostView, withinMs: number): boolean =>
  servedMsAgo !== undefined && servedMsAgo <= withinMs;

/** Unless another host serves real clients, the packets may come from a scan that a firewall drops. */
function withUnanswered(verdict: Verdict, views: readonly HostView[]): Verdict {
  if (!views.some((view) => isServing(view, countersLagMs) && view.clientFailure === undefined))
    return verdict;
  return withFailingNodes(verdict, failuresOf(views, "unanswered", "clients get no reply"), {
    cause: "no-replies",
    fix: (failing) => `Check the firewall and the routes on ${names(failing)}.`,
  });
}

function withMisaddressed(verdict: Verdict, views: readonly HostView[]): Verdict {
  const failures = failuresOf(
    views,
    "misaddressed",
    "UDP replies come from the dedicated IP, so clients discard them",
  );
  return withFailingNodes(verdict, failures, {
    cause: "no-replies",
    fix: (failing) => `Bind the server on ${names(failing)} to the virtual IP.`,
  });
}

function withCertificates(verdict: Verdict, views: readonly HostView[]): Verdict {
  const certificates = views.flatMap(({ node, certificate }) =>
    certificate ? [{ node, ...certificate }] : [],
  );
  return withExpiringCertificates(verdict, certificates);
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
    .map(({ node }) => ({ node, detail: "its certificate has expired", lagMs: 0 }));
  return withFailingNodes({ ...verdict, certificate: { expiresAt, nodes } }, failures, {
    cause: "certificate",
    fix: (failing) => `Renew the certificate on ${names(failing)}, and reload the server.`,
  });
}

/** Each host sees only its own clients, so one that still has some shows that the sources are right. */
function withShutOut(verdict: Verdict, views: readonly HostView[]): Verdict {
  const isShutOut = ({ clientFailure }: HostView) => clientFailure === "shut-out";
  if (!views.some(isShutOut) || views.some((view) => !isShutOut(view) && isServing(view, countersLagMs)))
    return verdict;
  if (verdict.state === "off" || verdict.state === "down") return verdict;
  const reason = "its allowed sources exclude all the clients that it had";
  const fix = "Correct the rule's sources. If they are right, this ends when an allowed client connects.";
  return { ...verdict, ...down("sources", reason, fix) };
}

/** Clients reach whichever machine they last heard from. */
function withAddressConflict(verdict: Verdict, { policy, rule, hosts }: Facts): Verdict {
  const claims = hosts
    .flatMap(({ status, isFresh }) => (isFresh ? (status?.findings ?? []) : []))
    .flatMap((finding) => foreignVipOf(finding) ?? []);
  if (claims.length === 0 || !(isServed(verdict) || verdict.cause === "unchecked")) return verdict;
  const taken = addressesOf(policy, rule).filter((address) => claims.includes(address));
  if (taken.length === 0) return verdict;
  const reason = `some clients reach another machine that has ${formatList(taken)}`;
  const fix = fixWith`Remove the address from that machine. For its MAC address, ${showProblems}.`;
  return { ...verdict, ...partlyDown("address-conflict", reason, fix) };
}
