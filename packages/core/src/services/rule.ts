/** Decides the state of a port rule from the reports of its cluster's hosts. */

import { portsLabel, ruleTitle } from "../wlbs/rule-ports.ts";
import type { PortRule, WlbsPolicy } from "../wlbs/types.ts";
import { withClientEvidence } from "./clients.ts";
import { found, type HostEvidence, hostVerdict } from "./host.ts";
import { having, is, ownersOf, shareOf } from "./nodes.ts";
import { withOverdueProbes } from "./overdue-probes.ts";
import { type RuleFacts, say } from "./rule-texts.ts";
import { type NodeVerdict, type ServiceIdentity, type Status, serviceId, type Verdict } from "./service.ts";
import { atRisk, down, off, partlyDown, unknown, up } from "./status.ts";
import { unitOf, withUnitEvidence } from "./units.ts";

type Cluster = Pick<WlbsPolicy, "application" | "cluster" | "heartbeat" | "replaces" | "rules" | "vips">;

/** A host that its peers have dropped is lost once it misses one report. If it keeps reporting, the cluster is split. */
export const missedReportMs = 1_500;

export function ruleIdentity(
  { cluster, rules }: Pick<WlbsPolicy, "cluster" | "rules">,
  rule: PortRule,
): ServiceIdentity {
  const { name } = rule;
  const title = ruleTitle(cluster, rule, rules);
  return { id: serviceId(cluster, name), tier: "wlbs", cluster, name, title, ports: portsLabel(rule) };
}

/** `hosts` has one entry for each host of the cluster. */
export function judgeRule(policy: Cluster, rule: PortRule, hosts: readonly HostEvidence[]): Verdict {
  const witnesses = hosts.filter(isWitness);
  const judged = hosts.map((host) =>
    withPeerEvidence(withUnitEvidence(hostVerdict(rule, host), { policy, rule, host }), {
      policy,
      host,
      witnesses,
    }),
  );
  const nodes = withSilentShares(withOnDemandEvidence(judged));
  const owners = hosts.filter((_, index) => (judged[index]?.share ?? 0) > 0);
  const epochs = new Set(owners.map(({ status }) => status?.epoch)).size;
  const applicationUnits = policy.application?.units;
  const facts = { cluster: policy.cluster, replaces: policy.replaces, rule, applicationUnits, nodes, epochs };
  const isReporting = hosts.some(({ isFresh }) => isFresh);
  const unit = unitOf(rule);
  const units = [...new Set([...(unit ? [unit] : []), ...(applicationUnits ?? [])])];
  const verdict = {
    ...statusOf(facts, isReporting),
    nodes,
    ...(units.length > 0 && { units }),
    ...(applicationUnits && { applicationUnits }),
  };
  return withOverdueProbes(withClientEvidence(verdict, { policy, rule, hosts }), rule, hosts);
}

/** With affinity, a host may go without a client for long, so one host that has served shows how the ports are used. */
function withOnDemandEvidence(nodes: NodeVerdict[]): NodeVerdict[] {
  if (having(nodes, "works").length === 0) return nodes;
  return nodes.map((node) =>
    node.cause === "idle-on-demand" ? { ...node, health: "works", cause: undefined, detail: null } : node,
  );
}

/** Whether the host's list of members is current. */
export function isWitness({ status, isFresh, ageMs }: HostEvidence): boolean {
  return (
    isFresh && ageMs <= missedReportMs && (status?.state === "converged" || status?.state === "draining")
  );
}

export function withPeerEvidence(
  verdict: NodeVerdict,
  { policy, host, witnesses }: { policy: Cluster; host: HostEvidence; witnesses: readonly HostEvidence[] },
): NodeVerdict {
  const { periodMs, tolerance } = policy.heartbeat;
  // A host without a cable looks like one that is joining, but it will not join.
  const isOutside = verdict.health === "pending" && !awaitsVerdict(verdict);
  if (isOutside && host.status?.findings.some(({ severity }) => severity === "error"))
    return { ...verdict, health: "lost", lagMs: periodMs * tolerance };
  if (host.isFresh && host.ageMs <= missedReportMs) return verdict;
  const entryAt = ({ status }: HostEvidence) => status?.members.find(({ hostId }) => hostId === host.hostId);
  if (verdict.health === "off") {
    const wasStopped = host.status?.state === "stopped" || host.status?.state === "suspended";
    const isBack = wasStopped && witnesses.some((peer) => entryAt(peer)?.state === "converged");
    return isBack ? { ...verdict, ...found("silent", "silent") } : verdict;
  }
  const peer = witnesses.find((witness) => entryAt(witness) === undefined);
  // Its peers' silence, or their convergence, doesn't bring a lost host back.
  if (!peer && !(host.wasLost && witnesses.length === 0)) return verdict;
  // A host that announces that it is leaving hands over its clients without a gap.
  const hasLeft = peer?.status?.history[0]?.cause === "member-left";
  const lagMs = hasLeft ? 0 : Math.min(host.ageMs, periodMs * tolerance + missedReportMs);
  return { node: verdict.node, share: 0, ...found("lost", "unreachable", lagMs) };
}

/** The buckets that no reporting host owns may belong to the silent hosts. */
function withSilentShares(nodes: NodeVerdict[]): NodeVerdict[] {
  const silent = having(nodes, "silent").length;
  const share = Math.max(0, 1 - shareOf(nodes)) / silent;
  return nodes.map((node) => (node.health === "silent" ? { ...node, share } : node));
}

function statusOf(facts: RuleFacts, isReporting: boolean): Status {
  if (facts.rule.mode === "disabled") return off("stopped", say("disabled"));
  if (!isReporting) return unknown("no-report", say("no-reports", facts.cluster));
  if (facts.nodes.every(({ health }) => health === "off")) return off("stopped", whyOff(facts));
  const owners = ownersOf(facts.nodes);
  return failureStatus(facts, owners) ?? unknownStatus(facts, owners) ?? servingStatus(facts, owners);
}

function whyOff(facts: RuleFacts): Status["message"] {
  const { cluster, replaces, nodes } = facts;
  if (nodes.every(is("no-weight"))) return say("no-weight");
  if (nodes.some(is("rule-disabled", "rule-draining"))) return say("rule-stopped", facts);
  return replaces && nodes.every(is("stopped"))
    ? say("awaits-switch", cluster, replaces)
    : say("hosts-stopped", facts);
}

/** Null unless there is evidence that clients fail. */
function failureStatus(facts: RuleFacts, owners: NodeVerdict[]): Status | null {
  const { cluster, nodes } = facts;
  const failingOwners = having(owners, "fails");
  if (owners.length === failingOwners.length) {
    const waiting = having(nodes, "pending");
    const isUnserved = owners.length > 0 || waiting.length + having(nodes, "works", "unchecked").length === 0;
    if (having(nodes, "fails").length > 0 && isUnserved) return down("hosts-failing", say("all-fail", facts));
    if (waiting.length > 0 && waiting.every(awaitsVerdict))
      return unknown("pending", say("pending", waiting));
    return down("unassigned", say("no-owner", facts));
  }
  if (failingOwners.length > 0) return partlyDown("hosts-failing", say("some-fail", facts, failingOwners));
  const owned = shareOf(owners);
  if (owned > 1.000_001 && facts.epochs > 1) return partlyDown("split", say("split", cluster));
  return owned < 0.999_999 ? partlyDown("unassigned", say("unowned-share", cluster, 1 - owned)) : null;
}

/** Null if every host that takes clients is known to work. */
function unknownStatus(facts: RuleFacts, owners: NodeVerdict[]): Status | null {
  const silent = having(owners, "silent");
  if (silent.length > 0) return unknown("no-report", say("silent", silent));
  const unchecked = having(owners, "unchecked");
  const onTrial = unchecked.filter(is("probe-on-trial"));
  if (onTrial.length > 0) return unknown("probe-on-trial", say("probe-on-trial", onTrial));
  const suspects = unchecked.filter(is("unit-suspect"));
  if (suspects.length > 0) return unknown("unchecked", say("unit-suspect", facts, suspects));
  if (unchecked.length > 0) return unknown("unchecked", say("unchecked", unchecked));
  const pending = having(owners, "pending");
  return pending.length > 0 ? unknown("pending", say("pending", pending)) : null;
}

function servingStatus(facts: RuleFacts, owners: NodeVerdict[]): Status {
  const { nodes } = facts;
  const out = having(nodes, "fails", "lost", "silent", "pending").filter((node) => !awaitsVerdict(node));
  if (out.length > 0) return atRisk("redundancy", say("hosts-out", facts, out));
  const stopped = having(nodes, "off").filter(({ cause }) => cause !== "no-weight");
  return stopped.length === 0 || nodes.length - having(nodes, "off").length > 1
    ? up("serving", say("served", owners, stopped))
    : { ...atRisk("redundancy", say("last-host", owners, stopped)), isPlanned: true };
}

/** Distinguishes a host that only waits for its policy or first result from one that cannot join the cluster. */
const awaitsVerdict = is("awaits-policy", "awaits-probe", "awaits-listener", "awaits-worker");
