/** Decides the state of a group from Pacemaker's view of its resources. */

import { fullUnitName, outputText, serviceId } from "../fleet/index.ts";
import { missingPrimary } from "../mscs/checks/takeover.ts";
import { unreachedWitness } from "../mscs/commands/forced-quorum.ts";
import { prerequisiteGroups } from "../mscs/commands/group-links.ts";
import { hasReplicatedDatabase, waitsForFencing } from "../mscs/fencing/needs.ts";
import type { FailoverCause, FailoverRecord } from "../mscs/history/failovers.ts";
import {
  followersOf,
  instanceOn,
  isOutOfConnections,
  outageOf,
  placeOf,
  servingNodes,
} from "../mscs/live/instances.ts";
import type { ClusterView, GroupView } from "../mscs/live/view.ts";
import type { PostgresFacts } from "../mscs/readiness/facts.ts";
import { replicaBehind } from "../mscs/resources/replica-address.ts";
import { supportTypes } from "../mscs/resources/types.ts";
import { pairTimeLimits } from "../mscs/time-limits.ts";
import type { MscsGroup, MscsPolicy } from "../mscs/types.ts";
import { detectionMs } from "../probes/index.ts";
import { databaseClientsStatus } from "./database-clients.ts";
import { type SeenGroup, say } from "./group-texts.ts";
import { samplingLagMs } from "./host.ts";
import { ownersOf } from "./nodes.ts";
import { established, nodeFinding, notReporting } from "./pair-node.ts";
import { serversStatus } from "./servers.ts";
import {
  missedReportsMs,
  type NodeVerdict,
  type ServiceIdentity,
  type Status,
  type Verdict,
} from "./service.ts";
import { atRisk, down, off, partlyDown, unknown, up } from "./status.ts";

export interface PairEvidence {
  /** The most reliable current view; null if neither node has one. */
  view: ClusterView | null;
  /** Both nodes. `ageMs` is the age of the node's last report, or 0 if there is none. `isBlind`: its Pacemaker doesn't respond. */
  nodes: readonly {
    node: string;
    isFresh: boolean;
    ageMs: number;
    isBlind?: boolean;
    postgres?: readonly PostgresFacts[] | undefined;
  }[];
  /** Newest first, with times by the controller's clock. */
  failovers: readonly FailoverRecord[];
  /** The failovers from a lost node that a node with quorum has not seen end. */
  lostOwners?: readonly Pick<FailoverRecord, "group" | "from">[];
  /** An admin's command is in progress. */
  isOperationRunning: boolean;
  /** The groups in which a `restart` command is in progress. */
  restarting?: readonly string[];
  /** The IDs of the services whose demotion waits for a long transaction. */
  waiting?: ReadonlySet<string>;
}

type Pair = Pick<MscsPolicy, "cluster" | "tokenMs" | "groups" | "witness">;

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

export function groupIdentity({ cluster }: Pair, { name }: MscsGroup): ServiceIdentity {
  return { id: serviceId(cluster, name), tier: "mscs", cluster, name, title: `${name} on ${cluster}` };
}

export function judgeGroup(policy: Pair, group: MscsGroup, evidence: PairEvidence): Verdict {
  const seen = evidence.view?.groups.find(({ name }) => name === group.name);
  const record = evidence.failovers.find((failover) => failover.group === group.name);
  const nodes = evidence.nodes.map((node) => judgeNode(policy, node, { view: evidence.view, seen }));
  const status = statusOf({ policy, group, evidence, nodes, record }, seen);
  const log = seen?.resources.find(({ state, failureLog }) => state === "failed" && failureLog)?.failureLog;
  const units = group.resources.flatMap((one) =>
    one.type === "genericService" ? fullUnitName(one.unit) : [],
  );
  return {
    ...status,
    nodes,
    ...(record && { ...interruptionOf(record, evidence), ...recordedAt(status, record) }),
    ...(hasReplicatedDatabase(group) && { needsOwnProof: true }),
    ...(units.length > 0 && { units }),
    ...(log && { log: log.map(outputText) }),
    ...(status.cause === "stalled" && { lagMs: stallLagMs }),
    ...(status.cause === "probe-failing" && {
      lagMs: Math.min(...group.resources.map(detectionMs).filter(Boolean), 60_000),
    }),
  };
}

function recordedAt({ state }: Status, record: FailoverRecord): Pick<Verdict, "recordedAt"> {
  if (state === "off") return record.from === null ? {} : { recordedAt: record.startedAt };
  return record.outcome === "online" && record.endedAt !== null ? { recordedAt: record.endedAt } : {};
}

function interruptionOf(record: FailoverRecord, evidence: PairEvidence): Pick<Verdict, "interruption"> {
  const { from, outcome, startedAt, endedAt, cause, detail } = record;
  // A group that was offline or taken offline had no clients to interrupt.
  if (!from || (outcome !== "running" && outcome !== "online")) return {};
  const isPlanned = plannedCauses.includes(cause) || (cause === "unknown" && evidence.isOperationRunning);
  return { interruption: { startedAt, endedAt, isPlanned, message: say("interrupted", detail) } };
}

function judgeNode(
  { cluster, tokenMs }: Pair,
  { node, ageMs }: PairEvidence["nodes"][number],
  { view, seen }: { view: ClusterView | null; seen: GroupView | undefined },
): NodeVerdict {
  const member = view?.nodes.find(({ name }) => name === node);
  // After this, a silence is only the agent's.
  const detectMs = pairTimeLimits(tokenMs).memberLoss;
  const serving = seen ? servingNodes(seen) : [];
  const mayBeDead = serving.includes(node) && ageMs > missedReportsMs && ageMs <= detectMs;
  const finding = nodeFinding(cluster, member, seen);
  const [health, detail] = mayBeDead && finding[0] === "works" ? notReporting : finding;
  const silentMs = Math.max(0, ageMs - samplingLagMs);
  const lagMs = health === "lost" ? Math.min(silentMs, detectMs) : health === "silent" ? silentMs : 0;
  return { node, health, share: serving.includes(node) ? 1 / serving.length : 0, detail, lagMs };
}

interface Subject {
  policy: Pair;
  group: MscsGroup;
  evidence: PairEvidence;
  nodes: readonly NodeVerdict[];
  record: FailoverRecord | undefined;
}

/** A group that Pacemaker reports on. */
interface Facts extends Subject, SeenGroup {
  view: ClusterView;
}

function statusOf(subject: Subject, seen: GroupView | undefined): Status {
  const pair = subject.policy.cluster;
  const { view } = subject.evidence;
  if (subject.group.resources.length === 0) return off("empty", say("empty"));
  if (!view) return unknown("no-report", say("no-reports", pair));
  if (view.engineBlind !== null) return unknown("no-report", say("engine-blind"));
  if (!seen) return unknown("pending", say("unconfigured"));
  if (view.isMaintenance) return { ...unknown("unchecked", say("maintenance", pair)), isPlanned: true };
  const missing = established(seen).filter(({ state }) => state !== "online");
  const failed = missing.filter(({ state }) => state === "failed");
  const facts = { ...subject, pair, view, seen, missing, failed };
  for (const resource of seen.resources) {
    const outage = outageOf(resource);
    if (outage !== undefined) return down("stalled", say("stalled", facts, resource, outage));
  }
  if (missing.length === 0 && (seen.state === "online" || established(seen).length > 0))
    return servingStatus(facts);
  return partialStatus(facts) ?? withWait(facts, withRestart(facts, outageStatus(facts)));
}

/** Null unless a server is still running, and the missing resources are ones whose failure never moves the group. */
function partialStatus(facts: Facts): Status | null {
  const { group, seen, missing, failed } = facts;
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
  if (failed.length > 0) return partlyDown("resource-failed", say("partly-failed", facts));
  if (missing.some(({ isOrderedOffline }) => isOrderedOffline))
    return { ...atRisk("stopped", say("partly-stopped", facts)), isPlanned: true };
  const isPlanned = missing.every(({ failCount }) => failCount === 0);
  return { ...partlyDown("transition", say("partly-running", facts)), isPlanned };
}

/** Only its own node can say that a replicated primary's checks still run. */
function isPrimaryUnheard({ group, seen, evidence }: Facts): boolean {
  const isUnheard = evidence.nodes.some(
    ({ node, isFresh, isBlind }) => node === seen.owner && (!isFresh || isBlind),
  );
  return isUnheard && hasReplicatedDatabase(group);
}

/** The address for a replica is worth only as much as that replica. Null if it runs and follows its primary. */
function replicaStatus({ policy, group, seen, view, evidence }: Facts): Status | null {
  const source = replicaBehind(policy, group)?.name;
  const resource = view.groups
    .find(({ name }) => name === source)
    ?.resources.find(({ runs }) => runs === "replicated");
  const replica = resource && instanceOn(resource, seen.owner);
  if (!resource || !replica) return null;
  const isPlanned = evidence.isOperationRunning || resource.isOrderedOffline;
  if (replica.state !== "online" || replica.replication === "copying")
    return { ...down("dependency", say("replica-stopped", resource.name, replica.node)), isPlanned };
  if (replica.isClosed)
    return { ...down("dependency", say("replica-closed", resource.name, replica.node)), isPlanned };
  if (replica.replication !== "disconnected") return null;
  return { ...partlyDown("dependency", say("replica-outdated", resource.name, replica.node)), isPlanned };
}

function clientsStatus({ pair, group, seen, evidence }: Facts): Status | null {
  const owner = evidence.nodes.find(({ node, isFresh }) => node === seen.owner && isFresh);
  const id = serviceId(pair, group.name);
  return owner ? databaseClientsStatus({ id, group, node: owner.node }, owner.postgres) : null;
}

function servingStatus(facts: Facts): Status {
  const { pair, group, seen, nodes, evidence } = facts;
  const serving = ownersOf(nodes);
  if (isPrimaryUnheard(facts) || (serving.length > 0 && serving.every(({ health }) => health === "silent")))
    return unknown("no-report", say("owner-silent", seen));
  if (evidence.lostOwners?.some((lost) => lost.group === group.name && lost.from === seen.owner))
    return unknown("pending", say("owner-rejoining", seen));
  if (placeOf(seen) === null && seen.resources.length > 0) return down("unassigned", say("scattered", pair));
  const sick = serversStatus(group, seen) ?? replicaStatus(facts) ?? clientsStatus(facts);
  if (sick) return sick;
  const full = established(seen).find(isOutOfConnections);
  if (full) return partlyDown("no-connections", say("no-connections", seen, full.name));
  const onTrial = seen.resources.find(({ state }) => state === "failed");
  if (onTrial) return atRisk("resource-failed", say("trial-failed", pair, seen, onTrial.name));
  const standby = nodes.find(({ node, health }) => node !== seen.owner && health !== "works");
  return standby
    ? { ...atRisk("redundancy", say("no-standby", seen, standby)), isPlanned: standby.health === "off" }
    : up("serving", say("running", seen));
}

/** Pacemaker reports a demotion from its start, although the primary serves until its clients are paused. */
function withWait({ pair, group, evidence }: Facts, status: Status): Status {
  const isWaiting = status.isPlanned && evidence.waiting?.has(serviceId(pair, group.name));
  return isWaiting && status.cause === "transition"
    ? { ...atRisk("transition", say("long-transaction")), isPlanned: true }
    : status;
}

/** A restart takes the group offline for a moment, but nobody wants it off. */
function withRestart({ policy, group, seen, evidence }: Facts, status: Status): Status {
  const causes = [group.name, ...(seen.isOrderedOffline ? [] : prerequisiteGroups(policy, group.name))];
  const isRestarting = status.state === "off" && evidence.restarting?.some((name) => causes.includes(name));
  return isRestarting ? { ...down("transition", say("restarting")), isPlanned: true } : status;
}

function outageStatus(facts: Facts): Status {
  const { pair, nodes, view, seen, missing, failed } = facts;
  if (seen.failovers?.isHalted)
    return down("failover-limit", say("failover-limit", facts, seen.failovers.count));
  if (seen.isOrderedOffline) return off("stopped", say("offline", facts));
  const stopped = missing.filter(({ isOrderedOffline }) => isOrderedOffline).map(({ name }) => name);
  if (stopped.length > 0 && failed.length === 0)
    return off("stopped", say("resources-offline", facts, stopped));
  const followers = followersOf(seen);
  if (followers.length > 0) return off("following", say("following", facts, followers));
  if (!view.hasQuorum) return quorumStatus(facts);
  const unclean = view.nodes.find(({ state }) => state === "unclean");
  if (unclean && failed.length === 0 && waitsForFencing(facts.group))
    return down("node-lost", say("awaits-fencing", unclean.name));
  const primary = missingPrimary(seen);
  const replicated = seen.resources.find(({ name }) => name === primary?.resource);
  if (primary?.needs && replicated)
    return down("no-primary", say("no-primary", facts, replicated, primary.needs));
  if (seen.state === "failed") return down("resource-failed", say("failed", facts));
  if (seen.state === "unknown") return unknown("pending", say("unprobed"));
  const [first] = nodes;
  if (first && seen.state === "offline" && view.nodes.every(({ state }) => state === "paused"))
    return off("stopped", say("paused", pair, first.node));
  return dependencyStatus(facts) ?? transitionStatus(facts);
}

function quorumStatus({ policy, view, evidence }: Facts): Status {
  const witness = unreachedWitness(policy, view);
  const silent = evidence.nodes.find(({ isFresh }) => !isFresh);
  // The node that is not reporting may have quorum with the witness.
  return silent
    ? unknown("no-report", say("quorum-unknown", silent.node, witness))
    : down("no-quorum", say("no-quorum", witness));
}

/** Null unless a group that it needs is offline or failed for good. */
function dependencyStatus({ policy, pair, group, view }: Facts): Status | null {
  const needed = prerequisiteGroups(policy, group.name);
  const groups = view.groups.filter(({ name }) => needed.includes(name));
  const broken = groups.find(({ state, failovers }) => state === "failed" || failovers?.isHalted);
  if (broken) return down("dependency", say("needed-down", serviceId(pair, broken.name)));
  const stopped = groups.find(({ isOrderedOffline }) => isOrderedOffline);
  return stopped ? off("stopped", say("needed-offline", pair, stopped)) : null;
}

function transitionStatus({ pair, evidence, nodes, record, seen }: Facts): Status {
  // The node that did not get the command can report a move first, without knowing its cause.
  const running = record?.outcome === "running" && record.cause !== "unknown" ? record : undefined;
  const hasFailed = established(seen).some(({ failCount }) => failCount > 0);
  const isPlanned = running
    ? plannedCauses.includes(running.cause)
    : evidence.isOperationRunning || nodes.some(({ health }) => health === "off") || !hasFailed;
  if (seen.state === "offline" && nodes.every(({ health }) => health !== "works" && health !== "pending"))
    return down("unassigned", say("no-node", pair, nodes));
  const primary = missingPrimary(seen);
  // A replica gets its score a moment after it starts, so this is an outage only if it lasts or follows a failure.
  const isStranded = !isPlanned && nodes.some(({ health }) => health === "lost");
  if (primary)
    return {
      ...down(isStranded ? "no-primary" : "transition", say("awaits-primary", pair, primary)),
      isPlanned,
    };
  const message = running
    ? say("moving", running, isPlanned, successorOf(running, nodes))
    : say("changing", seen);
  return { ...down("transition", message), isPlanned };
}

/** Null unless the group's node is gone. After any other failure, the group may also restart in place. */
function successorOf({ from }: FailoverRecord, nodes: readonly NodeVerdict[]): string | null {
  const isGone = nodes.some(({ node, health }) => node === from && health === "lost");
  return (isGone && nodes.find(({ node }) => node !== from)?.node) || null;
}
