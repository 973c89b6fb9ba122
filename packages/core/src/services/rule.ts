/** Decides the state of a port rule from the reports of its cluster's hosts. */

import { type Fix, fixTo, fixWith } from "../fixes/fix.ts";
import { plural } from "../format/format.ts";
import { formatRuleTarget } from "../wlbs/query/target.ts";
import { portsLabel, ruleTitle } from "../wlbs/rule-ports.ts";
import type { PortRule, WlbsPolicy } from "../wlbs/types.ts";
import { withClientEvidence } from "./clients.ts";
import { type HostEvidence, judgeHost } from "./host.ts";
import { details, having, linkFix, names, percent, shareOf } from "./nodes.ts";
import {
  type HostFinding,
  type NodeVerdict,
  type ServiceIdentity,
  type ServiceStatus,
  serviceId,
  type Verdict,
} from "./service.ts";
import { atRisk, down, off, partlyDown, unknown, up } from "./status.ts";
import { isServerFailure, unitFix, unitOf } from "./units.ts";

type Cluster = Pick<WlbsPolicy, "cluster" | "heartbeat" | "replaces" | "vips">;

/** A host that its peers have dropped is lost once it misses one report. If it keeps reporting, the cluster is split. */
const missedReportMs = 1_500;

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
  const judged = hosts.map((host) => withPeerEvidence(judgeHost(rule, host), { policy, host, witnesses }));
  const nodes = withSilentShares(withOnDemandEvidence(judged));
  const isReporting = hosts.some(({ isFresh }) => isFresh);
  const owners = hosts.filter((_, index) => (judged[index]?.share ?? 0) > 0);
  const epochs = new Set(owners.map(({ status }) => status?.epoch)).size;
  const status = statusOf(
    { cluster: policy.cluster, replaces: policy.replaces, rule, nodes, epochs },
    isReporting,
  );
  const unit = unitOf(rule);
  return withClientEvidence({ ...status, nodes, ...(unit && { units: [unit] }) }, { policy, rule, hosts });
}

/** With affinity, a host may go without a client for long, so one host that has served shows how the ports are used. */
function withOnDemandEvidence(nodes: NodeVerdict[]): NodeVerdict[] {
  if (having(nodes, "works").length === 0) return nodes;
  return nodes.map((node) =>
    node.finding === "idle-on-demand" ? { ...node, health: "works", finding: undefined, detail: null } : node,
  );
}

/** Whether the host's list of members is current. */
function isWitness({ status, isFresh, ageMs }: HostEvidence): boolean {
  return (
    isFresh && ageMs <= missedReportMs && (status?.state === "converged" || status?.state === "draining")
  );
}

function withPeerEvidence(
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
    return isBack ? { ...verdict, health: "silent", finding: undefined, detail: "not reporting" } : verdict;
  }
  const peer = witnesses.find((witness) => entryAt(witness) === undefined);
  if (!peer) return verdict;
  // A host that announces that it is leaving hands over its clients without a gap.
  const hasLeft = peer.status?.history[0]?.cause === "member-left";
  const lagMs = hasLeft ? 0 : Math.min(host.ageMs, periodMs * tolerance + missedReportMs);
  return { node: verdict.node, health: "lost", share: 0, detail: "unreachable", lagMs };
}

/** The buckets that no reporting host owns may belong to the silent hosts. */
function withSilentShares(nodes: NodeVerdict[]): NodeVerdict[] {
  const silent = having(nodes, "silent").length;
  const share = Math.max(0, 1 - shareOf(nodes)) / silent;
  return nodes.map((node) => (node.health === "silent" ? { ...node, share } : node));
}

interface Facts {
  cluster: string;
  replaces: WlbsPolicy["replaces"];
  rule: PortRule;
  nodes: readonly NodeVerdict[];
  /** The number of different epochs among the hosts that own buckets. */
  epochs: number;
}

function statusOf(facts: Facts, isReporting: boolean): ServiceStatus {
  const { cluster, rule, nodes } = facts;
  if (rule.mode === "disabled")
    return off(
      "stopped",
      "the rule is disabled in the fleet file",
      "To serve it, change its mode and deploy.",
    );
  if (!isReporting) return unknown("no-report", `no host of ${cluster} is reporting`, agentFix);
  if (nodes.every(({ health }) => health === "off")) return offStatus(facts);
  return failureStatus(facts) ?? unknownStatus(facts) ?? servingStatus(facts);
}

const agentFix = "Check the hosts' power and network, then their agents: systemctl status bulkhead-agent.";

function offStatus({ cluster, replaces, rule, nodes }: Facts): ServiceStatus {
  const target = formatRuleTarget({ vip: rule.vip, port: rule.startPort });
  const all = (finding: HostFinding): boolean => nodes.every(is(finding));
  if (all("no-weight"))
    return off("stopped", "every host has load weight 0", "To serve it, raise a weight and deploy.");
  if (nodes.some(is("rule-disabled", "rule-draining"))) {
    const reason = all("rule-disabled") ? "an admin disabled it on all hosts" : details(nodes);
    return off(
      "stopped",
      reason,
      fixTo("enable it", { kind: "rule", verb: "enable", cluster, host: null, rule: rule.name, target }),
    );
  }
  if (replaces && all("stopped"))
    return off(
      "stopped",
      `the hosts are waiting to take over from ${replaces}`,
      fixTo("take over", { kind: "switch", cluster }),
    );
  const start = { kind: "host", verb: "start", cluster, host: null } as const;
  const fix = nodes.some(is("suspended"))
    ? fixTo("serve clients again", { ...start, verb: "resume" }, start)
    : fixTo("serve clients again", start);
  const reason = all("stopped") ? "all hosts are stopped" : details(nodes);
  return off("stopped", reason, fix);
}

/** Null unless there is evidence that clients fail. */
function failureStatus(facts: Facts): ServiceStatus | null {
  const { cluster, nodes } = facts;
  const failing = having(nodes, "fails");
  const owners = nodes.filter(({ share }) => share > 0);
  const failingOwners = having(owners, "fails");
  const heartbeatFix = fixWith`${{ kind: "show", what: "heartbeats", name: cluster }} to see which hosts hear each other.`;
  if (owners.length === failingOwners.length) {
    const waiting = having(nodes, "pending");
    const isUnserved = owners.length > 0 || waiting.length + having(nodes, "works", "unchecked").length === 0;
    if (failing.length > 0 && isUnserved) return down("hosts-failing", allFailText(facts), repairFix(facts));
    if (waiting.length > 0 && waiting.every(awaitsVerdict)) return unknown("pending", details(waiting));
    const missing = nodes.filter(({ health }) => health !== "works");
    const why = missing.length > 0 ? ` (${details(missing)})` : "";
    const fix = waiting.length > 0 || missing.length === 0 ? heartbeatFix : agentFix;
    return down("unassigned", `no host takes new clients${why}`, fix);
  }
  if (failingOwners.length > 0) {
    const reason = `${percent(shareOf(failingOwners))} of new clients fail (${unitDetails(facts.rule, failingOwners)})`;
    return partlyDown("hosts-failing", reason, repairFix(facts));
  }
  const owned = shareOf(owners);
  if (owned > 1.000_001 && facts.epochs > 1)
    return partlyDown(
      "split",
      "several hosts answer the same clients, so connections may fail",
      heartbeatFix,
    );
  if (owned < 0.999_999)
    return partlyDown("unassigned", `no host takes ${percent(1 - owned)} of new clients`, heartbeatFix);
  return null;
}

function allFailText({ rule, nodes }: Facts): string {
  const failing = having(nodes, "fails");
  const isEverywhere = having(nodes, "works", "unchecked", "pending").length === 0;
  const causes = [...new Set(failing.map(({ detail }) => detail))];
  const unit = unitOf(rule);
  if (!isEverywhere || failing.some(is("no-lease", "bad-link", "stalled", "not-on-virtual-ip")))
    return `all new clients fail (${unitDetails(rule, failing)})`;
  if (unit && failing.some(is("no-listener"))) return `${unit} is not listening on any host`;
  if (failing.some(is("no-listener")))
    return `nothing listens on ${rule.protocol === "both" ? "the" : `the ${rule.protocol.toUpperCase()}`} port on any host`;
  const what = unit ? `${unit} fails the health check on every host` : "no host passes the health check";
  return `${what} (${causes.length === 1 ? causes[0] : details(failing)})`;
}

/** For example "nginx.service on web-1: connection refused". */
function unitDetails(rule: PortRule, nodes: readonly NodeVerdict[]): string {
  const unit = unitOf(rule);
  return unit && nodes.every(isServerFailure) ? `${unit} on ${details(nodes)}` : details(nodes);
}

function repairFix({ cluster, rule, nodes }: Facts): Fix | string {
  const unit = unitOf(rule);
  const broken = nodes.filter(isServerFailure).map(({ node }) => node);
  if (unit && broken.length > 0) return unitFix(cluster, unit, broken);
  const failing = having(nodes, "fails");
  const where = names(failing);
  if (failing.every(is("no-lease"))) return `Check the agent on ${where}: systemctl status bulkhead-agent.`;
  if (failing.every(is("bad-link"))) return linkFix(where);
  if (failing.every(is("stalled")))
    return `Check whether the server on ${where} is hung or has reached its connection limit.`;
  if (failing.every(is("not-on-virtual-ip")))
    return `Make the server on ${where} listen on the virtual IP, or on all addresses.`;
  const probe = rule.probe ? "a probe that connects to the port" : "a probe on the rule";
  return failing.some(is("no-listener"))
    ? `Start the server on ${where}. With ${probe}, hosts without a server get no clients.`
    : `Start or repair the server on ${where}. If it is running, check the rule's probe.`;
}

/** Null if every host that takes clients is known to work. */
function unknownStatus({ nodes }: Facts): ServiceStatus | null {
  const owners = nodes.filter(({ share }) => share > 0);
  const silent = having(owners, "silent");
  if (silent.length > 0)
    return unknown(
      "no-report",
      `${names(silent)} ${silent.length === 1 ? "is" : "are"} not reporting`,
      agentFix,
    );
  const unchecked = having(owners, "unchecked");
  const onTrial = unchecked.filter(is("probe-on-trial"));
  if (onTrial.length > 0) {
    const fix = `If clients can connect, correct the rule's probe. Otherwise, repair the server on ${names(onTrial)}.`;
    return unknown("probe-on-trial", `${onTrial[0]?.detail} on ${names(onTrial)}`, fix);
  }
  if (unchecked.length > 0) {
    const update = unchecked.every(is("forwarded", "idle-on-demand"))
      ? ""
      : `, or update the agent on ${names(unchecked)}`;
    return unknown("unchecked", unchecked[0]?.detail ?? "", `Add a probe to the rule${update}.`);
  }
  const pending = having(owners, "pending");
  return pending.length > 0 ? unknown("pending", details(pending)) : null;
}

function servingStatus(facts: Facts): ServiceStatus {
  const { nodes } = facts;
  const owners = nodes.filter(({ share }) => share > 0);
  const served = `served by ${owners.length === 1 ? names(owners) : plural(owners.length, "host")}`;
  const out = having(nodes, "fails", "lost", "silent", "pending").filter((node) => !awaitsVerdict(node));
  if (out.length > 0) {
    const fix = having(out, "fails").length > 0 ? repairFix(facts) : agentFix;
    return atRisk("redundancy", `all clients are ${served} (${unitDetails(facts.rule, out)})`, fix);
  }
  const stopped = having(nodes, "off").filter(({ finding }) => finding !== "no-weight");
  if (stopped.length === 0) return up("serving", served);
  if (nodes.length - having(nodes, "off").length > 1) return up("serving", `${served} (${details(stopped)})`);
  return {
    ...atRisk("redundancy", `only ${names(owners)} serves it (${details(stopped)})`),
    isPlanned: true,
  };
}

/** Distinguishes a host that only waits for its policy or first result from one that cannot join the cluster. */
function is(...findings: HostFinding[]): (node: NodeVerdict) => boolean {
  return ({ finding }) => finding !== undefined && findings.includes(finding);
}

const awaitsVerdict = is("awaits-policy", "awaits-probe", "awaits-listener");
