/**
 * Translates Pacemaker's live state to MSCS terms. A resource in an unknown state is never shown as running.
 * An UNCLEAN node may be alive or dead, so its resources are `unknown`.
 */
import { watchdogId } from "../fencing/devices.ts";
import { gatewayAttribute, gatewayCheckId, resourceNameOf } from "../pacemaker/cib-model.ts";
import type { CrmMonData, CrmMonFailure, CrmMonNode, CrmMonResource } from "../pacemaker/crm-mon-data.ts";
import { failureBanSuffix } from "../pacemaker/trial.ts";
import { failureMessage, fencingView } from "./failure-messages.ts";
import {
  bothSummary,
  instancesOf,
  isChanging,
  isFailed,
  isOwnBan,
  replicatedSummary,
} from "./instance-view.ts";
import { attributeObservations, withObservations } from "./observations.ts";
import { withoutReplacedCopies } from "./replaced-copies.ts";
import type {
  ClusterView,
  GroupState,
  GroupView,
  NetworkView,
  NodeState,
  NodeView,
  ResourceState,
  ResourceView,
  WitnessView,
} from "./view.ts";

/** Data that crm_mon does not provide. Absent fields are unknown. */
export interface ViewExtras {
  cluster: string;
  /** Null when not known. */
  witnessVotes: boolean | null;
  cibEpoch: string | null;
  witness?: WitnessView;
  networks?: NetworkView[];
  /** Groups that are offline because they exceeded their failover limit. */
  halted?: readonly string[];
  /** Maps each fence device to the node that it fences. */
  fenceTargets?: Readonly<Record<string, string>>;
  /** Pacemaker relies on watchdog fencing. The agents allow that only while sbd runs. */
  hasWatchdog?: boolean;
}

/** Node attribute of a node that was paused and keeps its groups. */
const pauseAttribute = "bulkhead-pause";
/** Transient attribute that the resource agents set (agents/mscs/ocf/.hold). */
const holdErrorAttribute = "bulkhead-hold-error";

/** OCF code of a check that found a primary. */
const runningAsPrimary = 8;

/** Transient attribute of a node whose agent keeps retrying the resource with this CIB ID. */
export function retryAttribute(id: string): string {
  return `bulkhead-retry-${id}`;
}

export function toClusterView(listed: CrmMonData, extras: ViewExtras): ClusterView {
  const data = withoutReplacedCopies(listed);
  return {
    cluster: extras.cluster,
    engineBlind: null,
    hasQuorum: data.withQuorum,
    witnessVotes: extras.witnessVotes,
    witness: extras.witness ?? { votes: extras.witnessVotes, isTls: null, why: null },
    fencingEnabled: data.stonithEnabled,
    fencing: [
      ...fencingView(data, extras.fenceTargets ?? {}),
      ...(extras.hasWatchdog && !data.fenceDevices.some(({ id }) => id === watchdogId)
        ? [{ device: watchdogId, working: true, why: null }]
        : []),
    ],
    isMaintenance: data.isMaintenance,
    dc: data.dc,
    nodes: data.nodes.map(nodeView),
    networks: extras.networks ?? [],
    groups: data.groups
      .filter((item) => !data.groups.some(({ id }) => isGatewayCheck(item, id)))
      .map((group) => groupView(data, group, extras.halted ?? [])),
    fenceHistory: data.fenceEvents.map(({ target, action, status, completed }) => ({
      target,
      action,
      status,
      completed,
    })),
    cibEpoch: extras.cibEpoch,
  };
}

/**
 * The view while Pacemaker is not responding. Objects from the `last` view stay listed with state `unknown`,
 * because services may still be running. Networks and the witness come from Corosync, which may still be
 * healthy, so the caller adds them.
 */
export function unresponsiveView(cluster: string, why: string, last: ClusterView | null): ClusterView {
  return {
    cluster,
    engineBlind: why,
    hasQuorum: false,
    witnessVotes: null,
    witness: { votes: null, isTls: null, why: null },
    fencingEnabled: last?.fencingEnabled ?? false,
    fencing: (last?.fencing ?? []).map(({ device }) => ({ device, working: null, why: null })),
    isMaintenance: last?.isMaintenance ?? false,
    dc: null,
    nodes: (last?.nodes ?? []).map(({ name, pause }) => ({ name, state: "unknown", pause })),
    networks: [],
    groups: (last?.groups ?? []).map(unknownGroup),
    fenceHistory: last?.fenceHistory ?? [],
    cibEpoch: null,
  };
}

export function unknownGroup(group: GroupView): GroupView {
  return {
    ...group,
    ...(group.gateways && { gateways: group.gateways.map(({ node }) => ({ node, isReachable: null })) }),
    state: "unknown",
    owner: null,
    since: null,
    resources: group.resources.map(({ instances, observations, ...resource }) => ({
      ...resource,
      ...(observations && { observations: [] }),
      state: "unknown",
      owner: null,
      ...(instances && { instances: instances.map(({ node }) => ({ node, state: "unknown" as const })) }),
    })),
  };
}

function nodeView(node: CrmMonNode): NodeView {
  const isKept = node.attributes[pauseAttribute] === "keep";
  const holdError = node.attributes[holdErrorAttribute];
  return {
    name: node.name,
    state: nodeState(node),
    // Pacemaker also reports a joining node as standby, although it has not been paused.
    pause: node.standby && !node.pending ? "drain" : isKept ? "keep" : null,
    ...(node.isShuttingDown === true ? { isShuttingDown: true } : {}),
    ...(holdError ? { holdError } : {}),
  };
}

/**
 * Standby, `bulkhead-pause` and maintenance all map to the MSCS state "paused": a member that accepts no new
 * groups.
 */
export function nodeState(node: CrmMonNode): NodeState {
  if (node.unclean) return "unclean";
  if (node.pending) return "joining";
  if (!node.online) return "down";
  const isPaused = node.standby || node.maintenance || node.attributes[pauseAttribute] === "keep";
  return isPaused ? "paused" : "up";
}

/**
 * Derives a group's state as MSCS does. Failed, unknown and pending take precedence, in that order, over
 * online, offline and partial.
 */
export function groupState(states: readonly ResourceState[]): GroupState {
  for (const state of ["failed", "unknown", "pending"] as const) {
    if (states.includes(state)) return state;
  }
  const online = states.filter((state) => state === "online").length;
  if (online === 0) return "offline";
  return online === states.length ? "online" : "partial";
}

/** A copy that runs on both nodes keeps running while the rest is offline, but it doesn't make the group partly online. */
export function stateOfResources(resources: readonly Pick<ResourceView, "state" | "runs">[]): GroupState {
  const own = resources.filter(({ runs }) => runs !== "both");
  const isStopped = own.length > 0 && own.every(({ state }) => state === "offline");
  return groupState(
    resources
      .filter(({ runs, state }) => !isStopped || runs !== "both" || state !== "online")
      .map(({ state }) => state),
  );
}

function groupView(
  data: CrmMonData,
  group: CrmMonData["groups"][number],
  halted: readonly string[],
): GroupView {
  const views = group.resources.map((resource) =>
    withObservations(resourceView(data, group.id, resource), attributeObservations(data, resource.id)),
  );
  const owner = views.find((resource) => resource.owner !== null)?.owner ?? null;
  const resources = views.map((resource) =>
    resource.runs === "both" ? { ...resource, ...bothSummary(resource.instances ?? [], owner) } : resource,
  );
  const ids = [group.id, ...group.resources.flatMap(({ id, clone }) => (clone ? [id, clone.id] : [id]))];
  const bans = (data.bans ?? []).flatMap(({ id, resource, node }) =>
    // The ban that implements a trial is temporary too.
    ids.includes(resource) && !isOwnBan(id) && id !== resource + failureBanSuffix ? [{ id, node }] : [],
  );
  return {
    name: group.id,
    ...(bans.length === 0 ? {} : { bans }),
    state: stateOfResources(resources),
    owner,
    since: owner === null ? null : ownedSince(data, group, owner),
    isOrderedOffline: resources.length > 0 && resources.every((resource) => resource.isOrderedOffline),
    // Pacemaker stores only the halted marker. The count is added by failover-limit.ts.
    failovers: halted.includes(group.id) ? { count: 0, isHalted: true } : null,
    ...(data.groups.some((item) => isGatewayCheck(item, group.id)) && {
      gateways: gatewaysOf(data, group.id),
    }),
    resources,
  };
}

/** The clone that pings a group's gateways is not one of its resources, nor a group. */
function isGatewayCheck({ resources }: CrmMonData["groups"][number], group: string): boolean {
  return resources[0]?.id === gatewayCheckId(group);
}

function gatewaysOf({ nodes }: CrmMonData, group: string): NonNullable<GroupView["gateways"]> {
  return nodes.map(({ name, online, attributes }) => {
    const reached = online ? attributes[gatewayAttribute(group)] : undefined;
    return { node: name, isReachable: reached === undefined ? null : Number(reached) > 0 };
  });
}

/**
 * When the owner began bringing the group online: the earliest start of any resource running there. Both
 * nodes read it from the same CIB. For a resource that was already running, the time of the probe is used. A
 * clone was running before, so only its promotion counts.
 */
function ownedSince(data: CrmMonData, group: CrmMonData["groups"][number], owner: string): number | null {
  const active = group.resources.filter(
    (resource) => resource.active && resource.clone?.isPromotable !== false,
  );
  const times = active.flatMap(({ id, clone }) => {
    const done = (task: string, rc: number) =>
      data.operations.find(
        (item) =>
          item.node === owner &&
          item.resource === id &&
          item.task === task &&
          item.rc === rc &&
          item.at !== null,
      );
    const begun = clone
      ? (done("promote", 0) ?? done("monitor", runningAsPrimary))
      : (done("start", 0) ?? done("monitor", 0));
    return begun?.at === null || begun === undefined ? [] : [begun.at];
  });
  return times.length === 0 ? null : Math.min(...times);
}

function resourceView(data: CrmMonData, group: string, resource: CrmMonResource): ResourceView {
  const isOrderedOffline = resource.targetRole?.toLowerCase() === "stopped";
  const placement = placementOf(data, resource, isOrderedOffline);
  const failed = failedOn(data, resource.id);
  const failures = data.failures.filter((failure) => failure.resource === resource.id);
  const last = failures.sort((a, b) => (b.at ?? 0) - (a.at ?? 0))[0];
  const retriedOn = data.nodes
    .filter(({ online, attributes }) => online && retryAttribute(resource.id) in attributes)
    .map(({ name }) => name);
  return {
    name: resourceNameOf(group, resource.id),
    type: resource.agent,
    ...placement,
    failCount: data.failCounts
      .filter((count) => count.resource === resource.id)
      .reduce((sum, count) => sum + count.failCount, 0),
    ...(failed.length === 0 ? {} : { failedOn: failed }),
    ...(retriedOn.length === 0 ? {} : { retriedOn }),
    isOrderedOffline,
    lastFailure: last === undefined ? null : failureMessage(last),
    ...(last?.log === undefined ? {} : { failureLog: last.log }),
    ...(placement.state === "online" ? warningOf(data, resource) : {}),
  };
}

function placementOf(
  data: CrmMonData,
  resource: CrmMonResource,
  isOrderedOffline: boolean,
): Pick<ResourceView, "state" | "owner" | "runs" | "instances"> {
  const { id, clone } = resource;
  if (clone === undefined) {
    const state = resourceState(data, resource);
    return { state, owner: state === "unknown" ? null : (resource.nodes[0] ?? null) };
  }
  const instances = instancesOf(data, { ...resource, clone }, (node) => hasGivenUp(data, id, node));
  return clone.isPromotable && !clone.hasTwoPrimaries
    ? { ...replicatedSummary(instances, isOrderedOffline), runs: "replicated", instances }
    : { ...bothSummary(instances, null), runs: "both", instances };
}

/** Pacemaker keeps listing a warning after a later check has passed, so those warnings are filtered out. */
function warningOf(data: CrmMonData, { id, nodes }: CrmMonResource): Pick<ResourceView, "warning"> {
  const isOver = (warning: CrmMonFailure) =>
    data.operations.some(
      ({ node, resource, rc, at }) =>
        node === warning.node &&
        resource === id &&
        (rc === 0 || rc === runningAsPrimary) &&
        (at ?? 0) > (warning.at ?? 0),
    );
  const found = (data.warnings ?? []).find(
    (warning) => warning.resource === id && nodes.includes(warning.node) && !isOver(warning),
  );
  return found === undefined ? {} : { warning: found.reason || "Its health check reported a warning" };
}

function resourceState(data: CrmMonData, resource: CrmMonResource): ResourceState {
  const isUnclean = (name: string) => data.nodes.some((node) => node.name === name && node.unclean);
  if (resource.nodes.some(isUnclean)) return "unknown";
  if (isFailed(data, resource) || resource.nodes.length > 1) return "failed";
  if (isChanging(resource)) return "pending";
  if (resource.active) return "online";
  // Without a coordinator or quorum, this node cannot know whether the peer is running the resource.
  if (data.dc === null || !data.withQuorum) return "unknown";
  if (data.unrecorded?.some((one) => one.resource === resource.id)) return "unknown";
  if (resource.targetRole?.toLowerCase() === "stopped") return "offline";
  return isExhausted(data, resource.id) ? "failed" : "offline";
}

/** Permanent errors (OCF codes 2 to 5). Pacemaker bans the resource from the node after the first one. */
const permanentErrors: ReadonlySet<string> = new Set([
  "invalid parameter",
  "unimplemented feature",
  "insufficient privileges",
  "not installed",
]);
/** OCF code 6, which bans the resource from every node. */
const configurationError = "not configured";

/** The nodes on which the resource has uncleared failures, in the pair's node order. */
function failedOn(data: CrmMonData, id: string): NonNullable<ResourceView["failedOn"]> {
  return data.nodes.flatMap(({ name }) => {
    const isIt = (item: { node: string; resource: string }) => item.node === name && item.resource === id;
    const count = data.failCounts.filter(isIt).reduce((sum, item) => sum + item.failCount, 0);
    const results = data.failures.filter(isIt).map(({ result }) => result);
    const isHard = results.some((result) => permanentErrors.has(result));
    const hard = results.includes(configurationError)
      ? ("everywhere" as const)
      : isHard
        ? ("here" as const)
        : null;
    const isAtStart = data.failures.some((item) => isIt(item) && item.task === "start");
    return count > 0 || hard !== null
      ? [{ node: name, count, hard, ...(isAtStart ? { isAtStart } : {}) }]
      : [];
  });
}

/**
 * True if the resource has reached its restart threshold, or cannot run, on every online node. MSCS calls
 * this state failed.
 */
function isExhausted(data: CrmMonData, id: string): boolean {
  const up = data.nodes.filter((node) => node.online && !node.unclean);
  return up.length > 0 && up.every((node) => hasGivenUp(data, id, node.name));
}

function hasGivenUp(data: CrmMonData, id: string, name: string): boolean {
  return (
    data.failCounts.some(
      (count) => count.node === name && count.resource === id && count.failCount >= count.migrationThreshold,
    ) ||
    failedOn(data, id).some(({ node, hard }) => hard === "everywhere" || (node === name && hard !== null))
  );
}
