/** Decides the state of a group from Pacemaker's view of its resources. */

import { type Fix, fixTo, fixWith } from "../fixes/fix.ts";
import type { FixAction } from "../fixes/fix-action.ts";
import { formatList, fullUnitName, outputText } from "../fleet/index.ts";
import { missingPrimary, missingPrimaryText } from "../mscs/checks/takeover.ts";
import { prerequisiteGroups } from "../mscs/commands/group-links.ts";
import { waitsForFencing } from "../mscs/fencing/needs.ts";
import type { FailoverCause, FailoverRecord } from "../mscs/history/failovers.ts";
import { isOutOfConnections, outageOf, placeOf, servingNodes } from "../mscs/live/instances.ts";
import { replicaFix } from "../mscs/live/replica-fix.ts";
import { trialFix } from "../mscs/live/trials.ts";
import type { ClusterView, GroupView, ResourceView } from "../mscs/live/view.ts";
import { supportTypes } from "../mscs/resources/types.ts";
import type { MscsGroup, MscsPolicy } from "../mscs/types.ts";
import { detectionMs } from "../probes/index.ts";
import { causeAndFix } from "../released/messages.ts";
import { samplingLagMs } from "./host.ts";
import { established, nodeFinding, notReporting } from "./pair-node.ts";
import { serversStatus } from "./servers.ts";
import {
  type Interruption,
  missedReportsMs,
  type NodeVerdict,
  type ServiceIdentity,
  type ServiceStatus,
  serviceId,
  type Verdict,
} from "./service.ts";
import { atRisk, down, off, partlyDown, phrase, unknown, up } from "./status.ts";

export interface PairEvidence {
  /** The most reliable current view; null if neither node has one. */
  view: ClusterView | null;
  /** Both nodes. `ageMs` is the age of the node's last report, or 0 if there is none. */
  nodes: readonly { node: string; isFresh: boolean; ageMs: number }[];
  /** Newest first, with times by the controller's clock. */
  failovers: readonly FailoverRecord[];
  /** An admin's command is in progress. */
  isOperationRunning: boolean;
  /** The groups in which a `restart` command is in progress. */
  restarting?: readonly string[];
  /** The IDs of the services whose demotion waits for a long transaction. */
  waiting?: ReadonlySet<string>;
}

type Pair = Pick<MscsPolicy, "cluster" | "tokenMs" | "groups">;

const plannedCauses: readonly FailoverCause[] = [
  "move",
  "pause",
  "failback",
  "offline-ordered",
  "online-ordered",
  "policy",
  "node-shutdown",
];

/** A stall is reported once it has been seen for 5 s, and is first seen about a second late. */
const stallLagMs = 6_000;

export function groupIdentity(
  { cluster }: Pick<MscsPolicy, "cluster">,
  { name }: MscsGroup,
): ServiceIdentity {
  return { id: serviceId(cluster, name), tier: "mscs", cluster, name, title: `${name} on ${cluster}` };
}

export function judgeGroup(policy: Pair, group: MscsGroup, evidence: PairEvidence): Verdict {
  const seen = evidence.view?.groups.find(({ name }) => name === group.name);
  const record = evidence.failovers.find((failover) => failover.group === group.name);
  const nodes = evidence.nodes.map((node) => judgeNode(policy, node, { view: evidence.view, seen }));
  const needed = prerequisiteGroups(policy, group.name);
  const status = statusOf({ pair: policy.cluster, group, needed, evidence, nodes, record }, seen);
  const log = seen?.resources.find(({ state, failureLog }) => state === "failed" && failureLog)?.failureLog;
  const units = group.resources.flatMap((one) =>
    one.type === "genericService" ? fullUnitName(one.unit) : [],
  );
  // A group that was offline or taken offline had no clients to interrupt.
  const isInterruption = record?.from && (record.outcome === "running" || record.outcome === "online");
  return {
    ...status,
    nodes,
    ...(isInterruption && { interruption: interruptionOf(record, evidence) }),
    ...(record && recordedAt(status, record)),
    ...(units.length > 0 && { units }),
    ...(log && { log: log.map(outputText) }),
    ...(status.cause === "stalled" && { lagMs: stallLagMs }),
    ...(status.cause === "probe-failing" && {
      lagMs: Math.min(...group.resources.map(detectionMs).filter(Boolean), 60_000),
    }),
  };
}

function recordedAt({ state }: ServiceStatus, record: FailoverRecord): Pick<Verdict, "recordedAt"> {
  if (state === "off") return record.from === null ? {} : { recordedAt: record.startedAt };
  return record.outcome === "online" && record.endedAt !== null ? { recordedAt: record.endedAt } : {};
}

function interruptionOf(
  { startedAt, endedAt, cause, detail }: FailoverRecord,
  { isOperationRunning }: PairEvidence,
): Interruption {
  const isPlanned = plannedCauses.includes(cause) || (cause === "unknown" && isOperationRunning);
  return { startedAt, endedAt, isPlanned, reason: phrase(detail) };
}

function judgeNode(
  { cluster, tokenMs }: Pair,
  { node, ageMs }: PairEvidence["nodes"][number],
  { view, seen }: { view: ClusterView | null; seen: GroupView | undefined },
): NodeVerdict {
  const member = view?.nodes.find(({ name }) => name === node);
  // Corosync needs the token and consensus timeouts to drop a node. After that, a silence is only the agent's.
  const detectMs = 2.2 * tokenMs + 2_000;
  const serving = seen ? servingNodes(seen) : [];
  const mayBeDead = serving.includes(node) && ageMs > missedReportsMs && ageMs <= detectMs;
  const finding = nodeFinding(cluster, member, seen);
  const [health, detail] = mayBeDead && finding[0] === "works" ? notReporting : finding;
  const silentMs = Math.max(0, ageMs - samplingLagMs);
  const lagMs = health === "lost" ? Math.min(silentMs, detectMs) : health === "silent" ? silentMs : 0;
  return { node, health, share: serving.includes(node) ? 1 / serving.length : 0, detail, lagMs };
}

interface Facts {
  pair: string;
  group: MscsGroup;
  /** The groups that must be online before it can start. */
  needed: readonly string[];
  evidence: PairEvidence;
  nodes: readonly NodeVerdict[];
  record: FailoverRecord | undefined;
}

function statusOf(facts: Facts, seen: GroupView | undefined): ServiceStatus {
  const { pair, group, evidence } = facts;
  const { view } = evidence;
  if (group.resources.length === 0) return off("empty", "it has no resources", "Add a resource and deploy.");
  if (!view) {
    const fix = "Check the nodes' power and network, then their agents: systemctl status bulkhead-agent.";
    return unknown("no-report", `neither node of ${pair} is reporting`, fix);
  }
  if (view.engineBlind !== null)
    return unknown(
      "no-report",
      "Pacemaker is not responding",
      "Run systemctl status pacemaker corosync on both nodes.",
    );
  if (!seen) return unknown("pending", "Pacemaker does not have the group yet");
  if (view.isMaintenance) {
    const fix = fixWith`When the work is done, ${{ kind: "pair", verb: "maintenanceOff", cluster: pair }}.`;
    return {
      ...unknown("unchecked", "nothing checks it while the pair is in maintenance", fix),
      isPlanned: true,
    };
  }
  const stalled = stalledStatus(pair, seen);
  if (stalled) return stalled;
  const missing = established(seen).filter(({ state }) => state !== "online");
  if (missing.length === 0 && (seen.state === "online" || established(seen).length > 0))
    return servingStatus(facts, seen);
  return (
    partialStatus(facts, seen, missing) ??
    withWait(facts, withRestart(facts, seen, outageStatus(facts, { view, seen, missing })))
  );
}

function stalledStatus(cluster: string, { name: group, resources }: GroupView): ServiceStatus | null {
  for (const resource of resources) {
    const outage = outageOf(resource);
    if (outage === undefined) continue;
    const { cause, fix } = causeAndFix(outage);
    return down(
      "stalled",
      `${resource.name} has stalled. ${cause}`,
      fix &&
        replicaFix(
          fix,
          { cluster, group, from: resource.instances?.filter(({ role }) => role === "primary") ?? [] },
          resource,
        ),
    );
  }
  return null;
}

/** Null unless a server is still running, and the missing resources are ones whose failure never moves the group. */
function partialStatus(
  { pair, group }: Facts,
  seen: GroupView,
  missing: ResourceView[],
): ServiceStatus | null {
  const isMissing = (name: string): boolean => missing.some((resource) => resource.name === name);
  const present = established(seen).filter(({ state }) => state === "online");
  const hasServer = group.resources.some(
    ({ name, type }) => !supportTypes.includes(type) && present.some((resource) => resource.name === name),
  );
  const lacksEssential = group.resources.some(
    ({ name, type, restart }) =>
      isMissing(name) && (restart.action === "failover" || supportTypes.includes(type)),
  );
  if (!hasServer || lacksEssential) return null;
  const running = `it is running on ${seen.owner ?? "both nodes"}`;
  const failed = missing.filter(({ state }) => state === "failed");
  if (failed.length > 0)
    return partlyDown("resource-failed", `${running}, but ${failureText(failed)}`, clearFix(pair, seen));
  const reason = `${running} without ${formatList(missing.map(({ name }) => name))}`;
  if (missing.some(({ isOrderedOffline }) => isOrderedOffline))
    return {
      ...atRisk("stopped", reason, fixTo("start the rest", bringOnline(pair, seen))),
      isPlanned: true,
    };
  return {
    ...partlyDown("transition", reason),
    isPlanned: missing.every(({ failCount }) => failCount === 0),
  };
}

function servingStatus({ pair, group, nodes }: Facts, seen: GroupView): ServiceStatus {
  const place = placeOf(seen);
  const serving = nodes.filter(({ share }) => share > 0);
  if (serving.length > 0 && serving.every(({ health }) => health === "silent"))
    return unknown("no-report", `${place} runs it, but has stopped reporting`);
  if (place === null && seen.resources.length > 0)
    return down("unassigned", "neither node runs all of its resources", detailsFix(pair));
  const sick = serversStatus(group, seen);
  if (sick) return sick;
  const full = established(seen).find(isOutOfConnections);
  if (full) {
    const reason = `new clients are refused, because ${full.name} on ${place} has no free connection`;
    return partlyDown(
      "no-connections",
      reason,
      "Close the sessions that hold them, or raise max_connections.",
    );
  }
  const running = `running on ${place}`;
  const failed = seen.resources.filter(({ state }) => state === "failed");
  if (failed[0]) {
    const fix = trialFix(pair, seen.name, failed[0].name);
    return atRisk("resource-failed", `it is ${running}, but ${failureText(failed)}`, fix);
  }
  const standby = nodes.find(({ node, health }) => node !== seen.owner && health !== "works");
  if (standby) {
    const reason = `it is ${running} with no standby, because ${standby.node} ${standby.detail}`;
    return { ...atRisk("redundancy", reason), isPlanned: standby.health === "off" };
  }
  return up("serving", running);
}

interface Outage {
  view: ClusterView;
  seen: GroupView;
  /** The established resources that are not online. */
  missing: ResourceView[];
}

/** Pacemaker reports a demotion from its start, although the primary serves until its clients are paused. */
function withWait({ pair, group, evidence }: Facts, status: ServiceStatus): ServiceStatus {
  return status.cause === "transition" &&
    status.isPlanned &&
    evidence.waiting?.has(serviceId(pair, group.name))
    ? { ...atRisk("transition", "it is waiting for a long transaction before it stops"), isPlanned: true }
    : status;
}

/** A restart takes the group offline for a moment, but nobody wants it off. */
function withRestart(
  { group, needed, evidence }: Facts,
  seen: GroupView,
  status: ServiceStatus,
): ServiceStatus {
  const causes = seen.isOrderedOffline ? [group.name] : [group.name, ...needed];
  const isRestarting = status.state === "off" && evidence.restarting?.some((name) => causes.includes(name));
  return isRestarting ? { ...down("transition", "it is restarting"), isPlanned: true } : status;
}

function outageStatus(facts: Facts, { view, seen, missing }: Outage): ServiceStatus {
  const { pair, evidence, nodes } = facts;
  const online = bringOnline(pair, seen);
  const failed = missing.filter(({ state }) => state === "failed");
  if (seen.failovers?.isHalted) {
    const reason = `it reached its failover limit (${seen.failovers.count})`;
    return down("failover-limit", reason, fixWith`Fix the cause, then ${online}.`);
  }
  if (seen.isOrderedOffline) return off("stopped", "an admin took it offline", fixTo("start it", online));
  const stopped = missing.filter(({ isOrderedOffline }) => isOrderedOffline).map(({ name }) => name);
  if (stopped.length > 0 && failed.length === 0)
    return off("stopped", `an admin took ${formatList(stopped)} offline`, fixTo("start it", online));
  if (!view.hasQuorum) {
    const fix = "Restore the other node or the witness.";
    // The node that is not reporting may have quorum with the witness.
    return evidence.nodes.every(({ isFresh }) => isFresh)
      ? down("no-quorum", "neither node has quorum", fix)
      : unknown("no-report", "one node has no quorum, and the other is not reporting", fix);
  }
  const unclean = view.nodes.find(({ state }) => state === "unclean");
  if (unclean && failed.length === 0 && waitsForFencing(facts.group))
    return down("node-lost", `${unclean.name} failed, and must be fenced before the other node takes over`);
  const primary = missingPrimary(seen);
  const replicated = seen.resources.find(({ name }) => name === primary?.resource);
  if (primary?.needs && replicated) {
    const fix = replicaFix(
      primary.needs,
      { cluster: pair, group: seen.name, from: replicated.instances ?? [] },
      replicated,
    );
    return down("no-primary", `${primary.resource} has no primary`, fix);
  }
  if (seen.state === "failed")
    return down("resource-failed", failureText(failed) || "a resource has failed", clearFix(pair, seen));
  if (seen.state === "unknown") return unknown("pending", "Pacemaker has not checked its resources yet");
  const [first] = nodes;
  if (first && seen.state === "offline" && view.nodes.every(({ state }) => state === "paused"))
    return off(
      "stopped",
      "both nodes are paused",
      fixTo("start it", { kind: "node", verb: "resume", cluster: pair, node: first.node }),
    );
  return dependencyStatus(facts, view) ?? transitionStatus(facts, seen);
}

/** Null unless a group that it needs is offline or failed for good. */
function dependencyStatus({ pair, needed }: Facts, view: ClusterView): ServiceStatus | null {
  const groups = view.groups.filter(({ name }) => needed.includes(name));
  const broken = groups.find(({ state, failovers }) => state === "failed" || failovers?.isHalted);
  if (broken)
    return down(
      "dependency",
      `it needs ${serviceId(pair, broken.name)}, which is down`,
      fixWith`${{ kind: "show", what: "service", name: serviceId(pair, broken.name) }} for the cause.`,
    );
  const stopped = groups.find(({ isOrderedOffline }) => isOrderedOffline);
  if (!stopped) return null;
  const fix = fixTo("start both", bringOnline(pair, stopped));
  return off("stopped", `it needs ${serviceId(pair, stopped.name)}, which an admin took offline`, fix);
}

function transitionStatus({ pair, evidence, nodes, record }: Facts, seen: GroupView): ServiceStatus {
  // The node that did not get the command can report a move first, without knowing its cause.
  const running = record?.outcome === "running" && record.cause !== "unknown" ? record : undefined;
  const hasFailed = established(seen).some(({ failCount }) => failCount > 0);
  const isPlanned = running
    ? plannedCauses.includes(running.cause)
    : evidence.isOperationRunning || nodes.some(({ health }) => health === "off") || !hasFailed;
  const absent = nodes.filter(({ health }) => health !== "works" && health !== "pending");
  if (seen.state === "offline" && absent.length === nodes.length) {
    const why = formatList(absent.map(({ node, detail }) => `${node} ${detail}`));
    return down("unassigned", `no node can run it, because ${why}`, detailsFix(pair));
  }
  const primary = missingPrimary(seen);
  // A replica gets its score a moment after it starts, so this is an outage only if it lasts or follows a failure.
  if (primary)
    return {
      ...down("transition", missingPrimaryText(primary), detailsFix(pair)),
      isPlanned,
    };
  const doing = seen.owner
    ? `it is starting or stopping on ${seen.owner}`
    : "it is not running on either node";
  const reason = running
    ? `it is ${isPlanned ? "moving" : "failing over"} (${phrase(running.detail)})`
    : doing;
  return { ...down("transition", reason), isPlanned };
}

function failureText(failed: readonly ResourceView[]): string {
  return failed
    .map(({ name, failedOn = [], lastFailure }) => {
      const starts = failedOn.filter(({ isAtStart }) => isAtStart).map(({ node }) => node);
      const where = starts.length > 1 ? "either node" : starts[0];
      const what = where ? `${name} doesn't start on ${where}` : `${name} failed`;
      return lastFailure === null ? what : `${what} (${phrase(lastFailure)})`;
    })
    .join("; ");
}

function bringOnline(cluster: string, { name: group }: GroupView): FixAction {
  return { kind: "group", verb: "online", cluster, group };
}

function clearFix(cluster: string, { name: group }: GroupView): Fix {
  return fixWith`Fix the error, then ${{ kind: "group", verb: "clear", cluster, group }}. Pacemaker then starts it again.`;
}

function detailsFix(name: string): Fix {
  return fixWith`${{ kind: "show", what: "pair", name }} for details.`;
}
