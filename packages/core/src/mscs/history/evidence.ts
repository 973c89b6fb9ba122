/**
 * Collects evidence for the cause of a failover while it is in progress, because the next view may no longer
 * show it.
 */

import { outputText } from "../../fleet/index.ts";
import { getOwn } from "../../fleet/records.ts";
import { reachesGateway } from "../checks/takeover.ts";
import type { PairOperation } from "../commands/command.ts";
import { neededGroups, tiedGroups } from "../commands/group-links.ts";
import { namesOf } from "../commands/objects.ts";
import { isSameConfigurationEpoch } from "../live/epochs.ts";
import { instanceOn } from "../live/instances.ts";
import type { ClusterView, GroupView } from "../live/view.ts";
import type { AlertEvent } from "../pacemaker/alerts.ts";
import type { MscsPolicy } from "../types.ts";
import type { StableState } from "./stable-state.ts";
import { hasFailed, nodeState, taskFailures } from "./steps.ts";

export interface Evidence {
  /**
   * A matching command known to this node. `leaves` is true if the command moves the group off its owner. `via` is
   * the group that the command named, if this group only followed it. `isLate` means that the group was stable after it.
   */
  act: {
    verb: PairOperation["order"]["verb"];
    by: string;
    leaves: boolean;
    via?: string;
    isLate?: true;
  } | null;
  /** The owner is down or unclean. */
  lost: boolean;
  /** The node that fenced the owner. Empty if the owner was fenced by an unknown node. */
  fencedBy: string | null;
  /** A description of the failure. */
  failure: string | null;
  /** A resource failed to stop, which makes Pacemaker fence an otherwise healthy node. */
  stopFailed: boolean;
  /** The owner was paused with `drain`. */
  drained: boolean;
  noQuorum: boolean;
  /** The group was taken offline by a command. */
  ordered: boolean;
  halted: boolean;
  /** The group had been offline because of a command or its failover limit. */
  wasOrdered: boolean;
  /** The group was offline when first seen, had never run, or was offline for lack of quorum. */
  isFirst: boolean;
  /** The group had been offline because of a failure. */
  hadFailed: boolean;
  /** The destination node, if it was down while the group was offline. */
  returned: string | null;
  /** The group's first preferred owner, if failback is allowed and the group was not running there. */
  failbackTo: string | null;
  /** The CIB configuration changed at the same time. */
  isEdited: boolean;
  /** This node received a new policy shortly before. */
  isNewPolicy: boolean;
  /** Pacemaker has restarted on this node. */
  isStarted: boolean;
  /** Pacemaker was seen shutting down cleanly on the owner. */
  shutDown?: boolean;
  /** This node has rebooted since the group was last stable, so it did not see what happened. */
  boot?: Boot | null;
}

/** A boot of this node. */
export interface Boot {
  node: string;
  /** Epoch ms. */
  at: number;
  /** The node had been shut down; otherwise it lost power, crashed or was fenced. */
  wasClean: boolean;
}

export const noEvidence: Evidence = {
  act: null,
  lost: false,
  fencedBy: null,
  failure: null,
  stopFailed: false,
  drained: false,
  noQuorum: false,
  ordered: false,
  halted: false,
  wasOrdered: false,
  isFirst: false,
  hadFailed: false,
  returned: null,
  failbackTo: null,
  isEdited: false,
  isNewPolicy: false,
  isStarted: false,
};

/** Maximum time between a command and its first visible effect. */
const commandEffectMs = 30_000;
/** An alert dates the start of a change by the coordinator's clock, which may be behind this node's. */
const clockSkewMs = 1_000;
/**
 * Maximum time for a new policy to take effect. It includes waiting for the other node to write it, and
 * stopping removed resources.
 */
const policyMs = 60_000;
/** Maximum time between a node's return and the start of the groups that were waiting for it. */
const returnMs = 60_000;
/** Tolerance for fencing timestamps, which have one-second resolution. */
const fenceMs = 2_000;

export interface EvidenceInput {
  at: number;
  view: ClusterView;
  last: ClusterView | null;
  policy: MscsPolicy | null;
  /** When the policy replaced an earlier one, or null if it is the first. */
  policySince: number | null;
  /** When Pacemaker started on this node, or null if that was before the first recorded alert. */
  engineSince: number | null;
  boot: Boot | null;
  acts: readonly PairOperation[];
  alerts: readonly AlertEvent[];
  /** Maps the CIB IDs of the group's resources to their names. */
  resources: ReadonlyMap<string, string>;
  group: GroupView;
  settled: StableState;
  startedAt: number;
}

/** Adds the evidence from this view and the alerts to `known`. */
export function gatherEvidence(known: Evidence, input: EvidenceInput): Evidence {
  const { view, last, group, settled, alerts, resources } = input;
  const from = nodeState(view, settled.owner);
  const node = view.nodes.find(({ name }) => name === settled.owner);
  const failed = alerts.filter(
    (alert) => alert.kind === "resource" && resources.has(alert.resource) && hasFailed(alert),
  );
  return {
    act: known.act ?? matchingOperation(input),
    lost: known.lost || from === "down" || from === "unclean" || hasLostAlert(alerts, settled.owner),
    fencedBy: known.fencedBy ?? fencingNode(input),
    failure: known.failure ?? failureOf(failed, resources) ?? failureSeen(input) ?? linkedFailure(input),
    stopFailed: known.stopFailed || failed.some(({ task }) => task === "stop"),
    drained: known.drained || node?.pause === "drain",
    noQuorum: known.noQuorum || !view.hasQuorum,
    ordered: known.ordered || (settled.owner !== null && group.isOrderedOffline),
    halted: known.halted || group.failovers?.isHalted === true,
    wasOrdered:
      known.wasOrdered || (settled.owner === null && (settled.isOrderedOffline || settled.cause === "limit")),
    isFirst: known.isFirst || last === null || !last.hasQuorum || isFromStart(settled),
    hadFailed: known.hadFailed || hadFailed(settled),
    returned: known.returned ?? returnedNode(input),
    failbackTo: known.failbackTo ?? failbackOwner(input),
    isEdited: known.isEdited || isEdited(last, view),
    isNewPolicy: known.isNewPolicy || isNewPolicy(input),
    isStarted: known.isStarted || (input.engineSince !== null && input.engineSince >= settled.at),
    shutDown: known.shutDown === true || [last, view].some((seen) => isShuttingDown(seen, settled.owner)),
    boot: known.boot ?? bootSince(input),
  };
}

function isShuttingDown(view: ClusterView | null, node: string | null): boolean {
  return view?.nodes.some((item) => item.name === node && item.isShuttingDown === true) === true;
}

function bootSince({ boot, settled }: EvidenceInput): Boot | null {
  return boot !== null && settled.isFromLastBoot === true ? boot : null;
}

/**
 * True if the group was offline because the pair was down, or Pacemaker has no record of a previous owner.
 */
function isFromStart({ owner, since, cause }: StableState): boolean {
  if (cause === "quorum-lost" || (owner === null && cause === "pair-start")) return true;
  return owner === null && since === null;
}

function hadFailed({ owner, state, cause }: StableState): boolean {
  return owner === null && (state === "failed" || cause === "resource-failed");
}

/**
 * A group that cannot run elsewhere waits for a node to return, and starts once Pacemaker has probed that
 * node.
 */
function returnedNode({ at, group: { owner }, settled }: EvidenceInput): string | null {
  const awayAt = owner === null || settled.owner !== null ? undefined : getOwn(settled.away, owner);
  return awayAt !== undefined && at - awayAt <= returnMs ? owner : null;
}

/**
 * Picks the newest matching operation, because a move that just finished does not explain a restart that
 * follows it.
 */
function matchingOperation(input: EvidenceInput): Evidence["act"] {
  const found = input.acts
    .filter((operation) => explains(operation, input))
    .toSorted((a, b) => b.startedAt - a.startedAt)[0];
  if (found === undefined) return null;
  const { order, by } = found;
  const named = namesOf(order).group;
  const isOther = order.object.kind !== "node" && order.object.kind !== "pair" && named !== input.group.name;
  return {
    verb: order.verb,
    by,
    leaves: isLeaving(order),
    ...(isOther && { via: named }),
    ...(isOver(found, input.settled) && { isLate: true }),
  };
}

/** The other groups whose moves, stops and failures this group follows. */
function leaders({ policy, view, group }: EvidenceInput): string[] {
  return policy === null
    ? []
    : [...tiedGroups(policy, view, group.name), ...neededGroups(policy, group.name)];
}

function explains(operation: PairOperation, input: EvidenceInput): boolean {
  const { group, settled, startedAt } = input;
  const { order, state, startedAt: given } = operation;
  const canActLater = order.verb === "resume" || order.verb === "clear";
  if (state === "refused" || (isOver(operation, settled) && !canActLater)) return false;
  if (startedAt - given > commandEffectMs || given - startedAt > clockSkewMs) return false;
  // Clearing failures can start an offline group, but never moves a running one.
  if (order.verb === "clear" && settled.owner !== null) return false;
  const { kind, name } = order.object;
  if (kind === "group" || kind === "resource")
    return [group.name, ...leaders(input)].includes(namesOf(order).group);
  if (order.verb === "resume") return name !== settled.owner;
  if (kind === "node") return name === settled.owner && !isKeepingPause(order);
  return order.verb === "clear";
}

/** True if the group was stable after the operation. */
function isOver({ endedAt }: PairOperation, settled: StableState): boolean {
  return endedAt !== null && (settled.readAt ?? settled.at) > endedAt;
}

function isKeepingPause({ verb, mode }: PairOperation["order"]): boolean {
  return verb === "pause" && mode !== "drain";
}

const leavingVerbs: readonly PairOperation["order"]["verb"][] = ["move", "moveBack", "pause", "evict"];

function isLeaving({ verb, object }: PairOperation["order"]): boolean {
  return leavingVerbs.includes(verb) || (verb === "offline" && object.kind === "group");
}

function hasLostAlert(alerts: readonly AlertEvent[], owner: string | null): boolean {
  return alerts.some(({ kind, node, text }) => kind === "node" && node === owner && text === "lost");
}

function fencingNode({ view, alerts, settled, startedAt }: EvidenceInput): string | null {
  const alert = alerts.find(({ kind, node, rc }) => kind === "fencing" && node === settled.owner && rc === 0);
  if (alert !== undefined) return / by (\S+) for /.exec(alert.text)?.[1] ?? "";
  const seen = view.fenceHistory.find(
    ({ target, status, completed }) =>
      target === settled.owner && status === "success" && Date.parse(completed) >= startedAt - fenceMs,
  );
  return seen === undefined ? null : "";
}

function failureOf(failed: readonly AlertEvent[], resources: ReadonlyMap<string, string>): string | null {
  const first = failed[0];
  if (first === undefined) return null;
  const name = resources.get(first.resource) ?? first.resource;
  if (first.task === "asyncmon") return `A failure of ${name} was simulated on ${first.node}`;
  const what = getOwn(taskFailures, first.task) ?? "failed its health check";
  return `${name} ${what} on ${first.node}: ${first.text}`;
}

/**
 * Failures on the other node raise no alert here, so they are detected from an increased fail count. A node
 * without quorum sees no failures, and learns about old ones when it rejoins.
 */
function failureSeen({ last, group, settled }: EvidenceInput): string | null {
  if (last?.hasQuorum === false) return null;
  if (
    reachesGateway(group, settled.owner) === false &&
    group.gateways?.some(({ isReachable }) => isReachable)
  )
    return `${settled.owner} reached no gateway of the group`;
  const before = last?.groups.find(({ name }) => name === group.name);
  const risen = group.resources.find(({ name, failCount }) => {
    const old = before?.resources.find((resource) => resource.name === name);
    return old !== undefined && failCount > old.failCount;
  });
  if (risen !== undefined) return `${risen.name}: ${outputText(risen.lastFailure ?? "it failed")}`;
  // A primary can step down without a failure, for example on a full disk.
  const [needs] = group.resources.flatMap((resource) => {
    const former = instanceOn(resource, settled.owner);
    return resource.owner !== null && former?.role === "replica" ? (former.needs ?? []) : [];
  });
  return needs?.replace(/\.$/, "") ?? null;
}

function linkedFailure(input: EvidenceInput): string | null {
  const [found] = input.view.groups
    .filter(({ name }) => leaders(input).includes(name))
    .flatMap((group) => {
      const failure = failureSeen({ ...input, group });
      return failure === null ? [] : [`It followed group ${group.name}. ${failure}`];
    });
  return found ?? null;
}

function failbackOwner({ policy, group, settled }: EvidenceInput): string | null {
  const wanted = policy?.groups.find(({ name }) => name === group.name);
  const [preferred] = wanted?.preferredOwners ?? [];
  return wanted?.failback.allow === true && preferred !== undefined && preferred !== settled.owner
    ? preferred
    : null;
}

function isNewPolicy({ at, policySince }: EvidenceInput): boolean {
  return policySince !== null && at - policySince <= policyMs;
}

function isEdited(last: ClusterView | null, view: ClusterView): boolean {
  if (last === null || last.cibEpoch === null || view.cibEpoch === null) return false;
  return !isSameConfigurationEpoch(last.cibEpoch, view.cibEpoch);
}
