/**
 * Builds a pair's failover history from one node's views and alerts. The functions are pure; the agent
 * persists the state across restarts. A failover begins when a group leaves the node where it was last
 * online, and ends when it is online again or has been idle for a while. A restart on the same node is not a
 * failover.
 */

import { getOwn } from "../../fleet/records.ts";
import type { PairOperation } from "../commands/command.ts";
import { isOwnerless } from "../live/instances.ts";
import type { ClusterView, GroupView } from "../live/view.ts";
import type { AlertEvent } from "../pacemaker/alerts.ts";
import type { MscsPolicy } from "../types.ts";
import { type Boot, type Evidence, gatherEvidence, noEvidence } from "./evidence.ts";
import type { FailoverRecord } from "./failovers.ts";
import { recordOf } from "./record.ts";
import { type StableState, stableStateOf, withDownNodes } from "./stable-state.ts";
import { addAlertSteps, addViewSteps, resourcesOf, type Step, withoutArrival } from "./steps.ts";

/** The protocol allows at most 32 records in a node's report. */
export const maxFailovers = 32;
/**
 * How long a group must stay offline or failed before that is the outcome. It is also briefly offline between
 * stop and start.
 */
const idleMs = 5_000;
/** The same delay for a group that was taken offline, which is also the first step of a restart. */
const offlineIdleMs = 2_000;
/**
 * The same delay while a restart is in progress. Its pin may have been left behind by an agent that crashed.
 */
const pinnedIdleMs = 60_000;
/** The same delay while an instance is about to be promoted or restarted, which takes several transitions. */
const promotionIdleMs = 60_000;
/** By then, Pacemaker has replaced what it knew about a node that has rejoined. */
const rejoinMs = 5_000;
/** Alert scripts run concurrently, so alerts can arrive this far out of order. */
const alertReorderMs = 1_000;
/** How long alerts are kept, in case a later view shows the failover that they belong to. */
const alertRetentionMs = 60_000;

/** A failover in progress, or a change that may become one. */
export interface OpenFailover {
  settled: StableState;
  startedAt: number;
  steps: Step[];
  evidence: Evidence;
  /** False while it could still be just a restart on the same node. */
  isSure: boolean;
  /** When the group became idle, and in which state. Null if it is not idle. */
  rest: { since: number; state: GroupView["state"] } | null;
  /** When the lost owner was first seen as a member again, with the group as it had left it. */
  rejoinedAt?: number | undefined;
}

export interface FailoverHistory {
  /** Finished failovers, newest first. */
  records: FailoverRecord[];
  open: Record<string, OpenFailover>;
  groups: Record<string, StableState>;
  alerts: AlertEvent[];
  last: ClusterView | null;
  /** The policy at the last view, and when it replaced an earlier one (null if it is the first). */
  policy?: { text: string; since: number | null };
  /** The newest alert, and when Pacemaker last started (null if that was before the first alert seen). */
  engine?: { sequence: number; at: number; startedAt: number | null };
  /** This node's most recent boot, if known. */
  boot?: Boot;
  /** When each group's failover count was last reset. */
  resets: Record<string, number>;
}

export type HistoryEvent =
  | { kind: "alert"; alert: AlertEvent }
  | { kind: "boot"; boot: Boot }
  /** `acts` are this node's running and recent operations. */
  | {
      kind: "view";
      at: number;
      /** When the read began. Default: `at`. */
      readAt?: number;
      view: ClusterView;
      policy: MscsPolicy | null;
      acts: readonly PairOperation[];
    };

export const emptyHistory: FailoverHistory = {
  records: [],
  open: {},
  groups: {},
  alerts: [],
  last: null,
  resets: {},
};

export function stepHistory(history: FailoverHistory, event: HistoryEvent): FailoverHistory {
  if (event.kind === "view") return applyView(history, event);
  if (event.kind === "boot") return applyBoot(history, event.boot);
  const since = event.alert.at - alertRetentionMs;
  const alerts = [...history.alerts.filter(({ at }) => at >= since), event.alert];
  return { ...history, alerts, engine: trackPacemakerStart(history, event.alert) };
}

function applyBoot(history: FailoverHistory, boot: Boot): FailoverHistory {
  const groups = Object.entries(history.groups).map(
    ([name, settled]) => [name, { ...settled, isFromLastBoot: true }] as const,
  );
  return { ...history, boot, groups: Object.fromEntries(groups) };
}

/**
 * Detects a Pacemaker restart from the alert sequence number, which starts again at 1. Alerts may arrive
 * slightly out of order.
 */
function trackPacemakerStart(
  { engine: known }: FailoverHistory,
  { sequence, at }: AlertEvent,
): NonNullable<FailoverHistory["engine"]> {
  if (known === undefined) return { sequence, at, startedAt: null };
  if (at < known.at + alertReorderMs) {
    return { ...known, sequence: Math.max(sequence, known.sequence), at: Math.max(at, known.at) };
  }
  return { sequence, at, startedAt: sequence <= known.sequence ? at : known.startedAt };
}

/** The running and finished failovers that the node reports, newest first. */
export function failoversOf(history: FailoverHistory): FailoverRecord[] {
  const running = Object.entries(history.open)
    .filter(([, open]) => open.isSure)
    .map(([group, open]) =>
      recordOf(history.records, { group, open, to: null, outcome: "running", endedAt: null }),
    );
  return [...running, ...history.records].sort((a, b) => b.startedAt - a.startedAt).slice(0, maxFailovers);
}

type ViewEvent = Extract<HistoryEvent, { kind: "view" }>;

/**
 * Ignores a view while Pacemaker is unreachable or has no coordinator. Also ignores it during maintenance,
 * when groups keep running but a restarted Pacemaker does not know their state.
 */
function applyView(history: FailoverHistory, event: ViewEvent): FailoverHistory {
  const { view } = event;
  if (view.engineBlind !== null || view.dc === null || view.isMaintenance) return history;
  let next: FailoverHistory = { ...history, ...trackPolicy(history, event) };
  const groups = view.groups.filter((group) => !isOwnerless(group));
  for (const group of groups) next = applyGroup(closeIfIdle(next, event, group.name), event, group);
  const names = new Set(groups.map(({ name }) => name));
  const isKnown = ([name]: [string, unknown]) => names.has(name);
  return {
    ...next,
    open: Object.fromEntries(Object.entries(next.open).filter(isKnown)),
    groups: Object.fromEntries(Object.entries(next.groups).filter(isKnown)),
    last: view,
  };
}

function trackPolicy(
  { policy: known }: FailoverHistory,
  { at, policy }: ViewEvent,
): Pick<FailoverHistory, "policy"> {
  if (policy === null) return {};
  const text = JSON.stringify(policy);
  return known?.text === text ? {} : { policy: { text, since: known === undefined ? null : at } };
}

/**
 * Closes a failover whose group has been idle long enough since the previous view, before a new one can
 * begin.
 */
function closeIfIdle(history: FailoverHistory, event: ViewEvent, name: string): FailoverHistory {
  const open = getOwn(history.open, name);
  const group = history.last?.groups.find((item) => item.name === name);
  if (open === undefined || open.rest === null || group === undefined) return history;
  if (!hasEnded(open, event, group)) return history;
  return close(history, { event, group, outcome: idleOutcome(group), endedAt: open.rest.since });
}

function applyGroup(history: FailoverHistory, event: ViewEvent, group: GroupView): FailoverHistory {
  // No failover is recorded for the state in which a group is first seen.
  const before = getOwn(history.groups, group.name) ?? stableStateOf(event, group);
  const known = { ...history, groups: { ...history.groups, [group.name]: before } };
  const marked = recordReset(known, event, group);
  const isSteady = group.state === "online" && group.owner !== null;
  const isAsBefore = group.state === before.state && group.owner === before.owner;
  const doubted = isSteady && withOldStateDoubted(marked, event, group);
  if (doubted) return doubted;
  const isInPlace = group.owner === before.owner && !hasStartedSinceBoot(marked, group);
  if ((isSteady || isAsBefore) && isInPlace && group.state !== "unknown")
    return keepInPlace(marked, event, group);
  const isIdle = group.state === "offline" || group.state === "failed";
  if (isIdle && before.owner === null && getOwn(marked.open, group.name) === undefined)
    return keepInPlace(marked, event, group);
  const opened = trackFailover(marked, event, group);
  const open = getOwn(opened.open, group.name);
  if (open === undefined) return opened;
  if (isSteady) return close(opened, { event, group, outcome: "online", endedAt: event.at });
  return hasEnded(open, event, group)
    ? close(opened, { event, group, outcome: idleOutcome(group), endedAt: open.rest?.since ?? event.at })
    : opened;
}

/**
 * When a lost owner returns, or the coordinator changes, Pacemaker briefly shows the group as that owner left it. Only a new start ends
 * the failover at once. Null if the view counts.
 */
function withOldStateDoubted(
  history: FailoverHistory,
  { at, view }: ViewEvent,
  { name, owner, since }: GroupView,
): FailoverHistory | null {
  const open = getOwn(history.open, name);
  if (!open?.isSure || !open.evidence.lost) return null;
  if (owner !== open.settled.owner || since === null || since !== open.settled.since) return null;
  const isJoining = view.nodes.some((node) => node.name === owner && node.state === "joining");
  const rejoinedAt = view.hasQuorum && !isJoining ? (open.rejoinedAt ?? at) : undefined;
  // The clock may be set back meanwhile.
  if (rejoinedAt !== undefined && Math.abs(at - rejoinedAt) >= rejoinMs) return null;
  return { ...history, open: { ...history.open, [name]: { ...open, rest: null, rejoinedAt } } };
}

/**
 * True if the group ran before this node booted and was restarted afterward. That is an outage, even on the
 * same node.
 */
function hasStartedSinceBoot({ boot, groups }: FailoverHistory, { name, since }: GroupView): boolean {
  const before = getOwn(groups, name);
  if (boot === undefined || before?.isFromLastBoot !== true || before.owner === null) return false;
  return since !== null && since !== before.since && since >= boot.at;
}

/** Resets the failover count when an admin has removed the group's halted marker. */
function recordReset(history: FailoverHistory, { at }: ViewEvent, group: GroupView): FailoverHistory {
  const before = getOwn(history.groups, group.name);
  if (before === undefined || !before.isHalted || group.failovers?.isHalted === true) return history;
  const settled = { ...before, isHalted: false };
  return {
    ...history,
    groups: { ...history.groups, [group.name]: settled },
    resets: { ...history.resets, [group.name]: at },
  };
}

/** Handles a group that is back in its previous state. Any change in progress was a restart in place. */
function keepInPlace(history: FailoverHistory, event: ViewEvent, group: GroupView): FailoverHistory {
  const open = getOwn(history.open, group.name);
  const { since = null, cause = null, away } = getOwn(history.groups, group.name) ?? {};
  const settled = withDownNodes(
    { ...stableStateOf(event, group), since: group.since ?? since, cause },
    event,
    away,
  );
  const groups = { ...history.groups, [group.name]: settled };
  if (open === undefined) return { ...history, groups };
  if (open.isSure && open.settled.owner !== null) {
    // This view may be the first to show a lost owner's new start.
    const tracked = open.evidence.lost ? trackFailover(history, event, group) : history;
    return close(tracked, { event, group, outcome: "online", endedAt: event.at });
  }
  return { ...withoutOpenFailover(history, group.name), groups };
}

function trackFailover(history: FailoverHistory, event: ViewEvent, group: GroupView): FailoverHistory {
  const settled = getOwn(history.groups, group.name) ?? stableStateOf(event, group);
  const known: OpenFailover = getOwn(history.open, group.name) ?? {
    settled,
    startedAt: event.at,
    steps: [],
    evidence: noEvidence,
    isSure: false,
    rest: null,
  };
  const resources = resourcesOf(group);
  const replicated = group.resources.filter(({ runs }) => runs === "replicated").map(({ name }) => name);
  // Ignore alerts from before the group was last stable. A view that shows it online can lag by a second.
  const from = settled.at - (settled.owner === null ? 0 : 1000);
  const alerts = history.alerts.filter(({ at }) => at >= from);
  const alertSteps = addAlertSteps(known.steps, alerts, { resources, from: settled.owner, replicated });
  const seen = { at: event.at, before: history.last, view: event.view, group, from: settled.owner };
  const steps = withoutArrival(addViewSteps(alertSteps, seen), settled.owner);
  const evidence = gatherEvidence(known.evidence, {
    ...event,
    group,
    settled,
    alerts,
    resources,
    last: history.last,
    policySince: history.policy?.since ?? null,
    boot: history.boot ?? null,
    engineSince: history.engine?.startedAt ?? null,
    startedAt: known.startedAt,
  });
  const open: OpenFailover = {
    ...known,
    steps,
    evidence,
    startedAt: Math.min(known.startedAt, steps[0]?.at ?? known.startedAt),
    isSure:
      known.isSure ||
      hasStartedSinceBoot(history, group) ||
      isCertain(evidence, event.view, { group, owner: settled.owner }),
    rest: idleStateOf(known, event, group),
    rejoinedAt: undefined,
  };
  return { ...history, open: { ...history.open, [group.name]: open } };
}

/**
 * A partition without quorum cannot see the other side, so it records no failovers for groups that run there.
 */
function isCertain(
  evidence: Evidence,
  view: ClusterView,
  { group, owner }: { group: GroupView; owner: string | null },
): boolean {
  if (evidence.act?.leaves === true && group.isPinned !== true) return true;
  const isOwnerHere = view.nodes.some(
    ({ name, state }) => name === owner && state !== "down" && state !== "unclean",
  );
  if (!view.hasQuorum) return evidence.noQuorum && isOwnerHere;
  return evidence.lost || (owner !== null && group.owner !== null && group.owner !== owner);
}

function idleStateOf(known: OpenFailover, { at }: ViewEvent, group: GroupView): OpenFailover["rest"] {
  if (!isIdleState(group)) return null;
  return known.rest?.state === group.state ? known.rest : { since: at, state: group.state };
}

/** True if the group is neither fully online nor in transition. */
function isIdleState(group: GroupView): boolean {
  return group.state === "offline" || group.state === "failed" || group.state === "partial";
}

function awaitsPromotion({ state, isOrderedOffline, failovers, resources }: GroupView): boolean {
  if (state === "partial" || isOrderedOffline || failovers?.isHalted === true) return false;
  return resources.some(({ instances }) =>
    instances?.some(({ role, canBePromoted }) => role === "primary" || canBePromoted === true),
  );
}

function hasEnded(open: OpenFailover, { at, view }: ViewEvent, group: GroupView): boolean {
  if (open.rest === null) return false;
  const restedMs = at - open.rest.since;
  if (view.hasQuorum && awaitsPromotion(group)) return restedMs >= promotionIdleMs;
  if (group.state !== "offline") return restedMs >= idleMs;
  if (group.isPinned === true) return restedMs >= pinnedIdleMs;
  if (group.failovers?.isHalted === true || open.evidence.act?.leaves === true) return true;
  return restedMs >= (group.isOrderedOffline ? offlineIdleMs : idleMs);
}

/** A partially online group counts as online, because its critical resources are running. */
function idleOutcome(group: GroupView): "online" | "offline" | "failed" {
  if (group.state === "partial") return group.owner === null ? "offline" : "online";
  return group.state === "failed" ? "failed" : "offline";
}

interface FailoverEnd {
  event: ViewEvent;
  group: GroupView;
  outcome: "online" | "offline" | "failed";
  endedAt: number;
}

function close(history: FailoverHistory, { event, group, outcome, endedAt }: FailoverEnd): FailoverHistory {
  const open = getOwn(history.open, group.name);
  if (open === undefined) return history;
  const to = outcome === "online" ? group.owner : null;
  // The last alert gives a more precise end time than the view that followed it.
  const lastStep = outcome === "online" ? (open.steps.at(-1)?.at ?? endedAt) : endedAt;
  const record = recordOf(history.records, {
    group: group.name,
    open,
    to,
    outcome,
    endedAt: Math.max(open.startedAt, Math.min(endedAt, lastStep)),
  });
  const since = group.since ?? open.settled.since;
  const atEnd = { ...stableStateOf(event, group), owner: to, since, cause: record.cause };
  const settled = withDownNodes(atEnd, event, open.settled.away);
  const resources = resourcesOf(group);
  const rest: FailoverHistory = {
    ...withoutOpenFailover(history, group.name),
    groups: { ...history.groups, [group.name]: settled },
    alerts: history.alerts.filter(({ resource }) => !resources.has(resource)),
  };
  // A group that was offline and still is has not failed over, even if a start was attempted.
  if (to === null && open.settled.owner === null) return rest;
  // A resource failure that leaves the group on the same node is not a failover.
  if (outcome === "online" && to === open.settled.owner && !open.isSure) return rest;
  return { ...rest, records: [record, ...history.records].slice(0, maxFailovers) };
}

function withoutOpenFailover(history: FailoverHistory, group: string): FailoverHistory {
  const { [group]: _, ...open } = history.open;
  return { ...history, open };
}
