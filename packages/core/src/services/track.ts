/**
 * Turns a service's verdicts into changes with the times that clients saw. Evidence trails reality, so changes are backdated, and an
 * interruption that is over before any report shows it is still recorded.
 */
import { defineMessages, render } from "../fleet/index.ts";
import { detailOf, having, ownersOf, renderNode } from "./nodes.ts";
import { withOngoingOutage } from "./ongoing-outage.ts";
import type {
  NodeVerdict,
  Service,
  ServiceChange,
  ServiceIdentity,
  ServiceStatus,
  Verdict,
} from "./service.ts";
import { mayBeStarting } from "./setup.ts";
import { down, explain, off, partlyDown, renderStatus, unknown } from "./status.ts";
import { recoveryMs } from "./uses.ts";

export interface TrackedService {
  service: Service;
  /** The time of the latest change. */
  changedAt: number;
  /** When it was last down, off or unknown. An outage can be backdated this far. */
  servedSince: number;
  /** The start of the outage that the latest change has ended. */
  endedOutageSince?: number | undefined;
  /** When a verdict that does not count yet was first seen. Call `track` again soon while this is set. */
  heldSince: number | null;
}

/** Hosts report a convergence one after another, so their shares briefly do not add up. */
const convergenceMs = 2_000;
/** A cluster that is starting listens for other hosts before it takes clients. */
const startMs = 15_000;
/** When a pair leaves maintenance, Pacemaker shows its resources as changing until their first checks end. */
const firstChecksMs = 5_000;
/** A move or start that takes longer is an outage like any other. */
const plannedOutageMaxMs = 60_000;
/** An agent that restarts is back by then, so its silence costs no redundancy. */
const reconnectMs = 15_000;

const say = defineMessages({
  converging: ({ message }: Verdict) => explain("the hosts are converging", render(message)),
  unjudged: () => explain("the controller failed to evaluate its reports", "Check the controller's log."),
  "unjudged-node": () => "unknown",
  starting: () => explain("it is starting"),
  "taken-over": (gone: NodeVerdict[]) => {
    const why = gone.map((one) => `${one.node}: ${detailOf(one)}`).join("; ");
    return explain(`clients failed until another node took over (${why})`);
  },
});

interface Observation {
  identity: ServiceIdentity;
  verdict: Verdict;
  now: number;
  /** Whether a deployment has just added the service. Only read if it is not tracked yet. */
  isNew: boolean;
  /** What a running deployment of its cluster or pair is waiting for. */
  deploymentStep?: string | undefined;
}

interface Result {
  tracked: TrackedService;
  changes: ServiceChange[];
}

export function track(before: TrackedService | null, given: Observation): Result {
  if (!before) return first(given);
  const observation = { ...given, verdict: withOngoingOutage(before.service, given.verdict) };
  const { verdict, now } = observation;
  const holdMs = holdMsOf(before.service, verdict);
  const heldSince = holdMs > 0 ? (before.heldSince ?? now) : now;
  if (holdMs > 0 && now - heldSince < holdMs)
    return {
      tracked: { ...before, service: whileHeld(before.service, observation), heldSince },
      changes: [],
    };
  const result: Result = { tracked: before, changes: [] };
  const missed = missedInterruption(before, verdict, now);
  if (missed) enter(result, observation, missed);
  const at = missed?.endedAt ?? Math.min(heldSince, estimatedAt(before, verdict, now));
  const status = withPlanning(result.tracked.service, renderStatus(verdict), now);
  enter(result, observation, { status, startedAt: at });
  return result;
}

/** Stands in for the verdict on a service whose reports could not be judged. */
export function withoutEvidence(nodes: readonly string[]): Verdict {
  const detail = say("unjudged-node");
  return {
    ...unknown("no-report", say("unjudged")),
    nodes: nodes.map((node) => ({ node, health: "silent", share: 0, detail, lagMs: 0 })),
  };
}

function first(observation: Observation): Result {
  const { identity, verdict, now, isNew } = observation;
  const isHeld = isConvergenceGap(verdict);
  const status = isHeld ? unknown("pending", say("converging", verdict)) : verdict;
  const service = serviceOf(observation, renderStatus(status), { since: now, isNew });
  return {
    tracked: { service, changedAt: now, servedSince: now, heldSince: isHeld ? now : null },
    changes: [{ id: identity.id, at: now, service, previous: null }],
  };
}

interface Step {
  status: ServiceStatus;
  /** When clients began to see it. */
  startedAt: number;
}

function enter(result: Result, observation: Observation, { status, startedAt }: Step): void {
  const { service: previous, changedAt } = result.tracked;
  const seenAt = Math.min(Math.round(startedAt), observation.now);
  const at = Math.max(changedAt, seenAt);
  // An overdue probe is the first sign of the outage that follows it.
  const isSpanned = servesAny(previous) || previous.cause === "probe-overdue";
  const servedSince = isSpanned ? result.tracked.servedSince : at;
  // If a server fails on all hosts, their probes notice one after another, and the first reports look like lost redundancy.
  const estimate = status.state === "down" && !status.isPlanned ? Math.max(servedSince, seenAt) : at;
  // An outage that is backdated to the end of the previous one continues it, as when the evidence passes from observers to Pacemaker.
  const { endedOutageSince } = result.tracked;
  const beganAt = status.state === "down" && at === changedAt ? (endedOutageSince ?? estimate) : estimate;
  const isSame = previous.state === status.state && previous.affectsClients === status.affectsClients;
  const service = serviceOf(observation, status, {
    since: isSame ? previous.since : beganAt,
    isNew: previous.isNew,
  });
  const hasRecovered = previous.state === "down" && !previous.isNew && servesAny(status);
  const lastOutage = hasRecovered ? { startedAt: previous.since, endedAt: at } : previous.lastOutage;
  if (lastOutage) service.lastOutage = lastOutage;
  if (status.state === "unknown" && !previous.isNew && (previous.state === "down" || previous.isUnrecovered))
    service.isUnrecovered = true;
  const isChange =
    !isSame ||
    previous.rootCause !== service.rootCause ||
    previous.isPlanned !== status.isPlanned ||
    previous.isNew !== service.isNew;
  if (isChange) result.changes.push({ id: service.id, at, service, previous });
  const ended = previous.state === "down" && !isSame ? previous.since : undefined;
  result.tracked = {
    service,
    changedAt: isChange ? at : changedAt,
    servedSince,
    endedOutageSince: isChange && at > changedAt ? ended : (ended ?? endedOutageSince),
    heldSince: null,
  };
}

function servesAny({ state }: ServiceStatus): boolean {
  return state === "up" || state === "degraded";
}

function serviceOf(
  { identity, verdict, deploymentStep }: Observation,
  status: ServiceStatus,
  { since, isNew }: Pick<Service, "since" | "isNew">,
): Service {
  const { state, cause, reason, fix, repair, affectsClients, isPlanned } = status;
  const isDeploying = isNew && deploymentStep !== undefined;
  const hasServed =
    state === "up" ||
    (state === "degraded" &&
      (!affectsClients || verdict.nodes.some(({ health, share }) => health === "works" && share > 0)));
  return {
    ...identity,
    state,
    cause,
    reason,
    fix,
    ...(repair && { repair }),
    affectsClients,
    isPlanned,
    since,
    isNew: isDeploying || (isNew && !hasServed),
    ...(isDeploying && mayBeStarting(status) && { setupStep: deploymentStep }),
    nodes: verdict.nodes.map(renderNode),
    ...(verdict.units && { units: verdict.units }),
    ...(verdict.applicationUnits && { applicationUnits: verdict.applicationUnits }),
    ...(verdict.log && { log: verdict.log }),
    ...(verdict.outside && { outside: verdict.outside }),
    ...(verdict.uses && { uses: verdict.uses }),
    ...(verdict.hasPgbouncer && { hasPgbouncer: true }),
    ...(verdict.rootCause !== undefined && { rootCause: verdict.rootCause }),
    ...(verdict.certificate && { certificate: verdict.certificate }),
  };
}

function isConvergenceGap({ cause }: Verdict): boolean {
  return cause === "unassigned" || cause === "split";
}

/** A service that is off is only held while it starts, so its reason and fix no longer apply. */
function whileHeld(held: Service, { verdict: { cause }, deploymentStep }: Observation): Service {
  const { setupStep, ...service } = held;
  if (setupStep !== undefined)
    return deploymentStep === undefined ? service : { ...held, setupStep: deploymentStep };
  if (service.state !== "off") return held;
  return {
    ...service,
    ...renderStatus(off(cause === "transition" ? cause : service.cause, say("starting"))),
  };
}

/** How long the verdict must last before it replaces the current state. */
function holdMsOf(current: Service, verdict: Verdict): number {
  if (current.affectsClients) return 0;
  const isOnlySeenFromOutside =
    verdict.cause === "no-report" && verdict.state === "degraded" && !verdict.affectsClients;
  if (isOnlySeenFromOutside && current.state === "unknown") return reconnectMs;
  if (current.cause === "unchecked" && verdict.cause === "transition") return firstChecksMs;
  // A start interrupts no client.
  if (current.state === "off" && verdict.cause === "transition" && verdict.isPlanned)
    return plannedOutageMaxMs;
  if (isConvergenceGap(verdict)) {
    const isStarting = current.state === "off" || current.cause === "pending";
    const isJoining = verdict.nodes.some(({ health }) => health === "pending");
    return isStarting || (current.state === "unknown" && isJoining) ? startMs : convergenceMs;
  }
  if (current.state === "off" && current.rootCause && verdict.affectsClients && !verdict.rootCause)
    return recoveryMs;
  const isJoining = verdict.nodes.every(({ health }) => ["works", "off", "pending"].includes(health));
  const isServed = current.state === "up" || (current.state === "degraded" && current.isPlanned);
  return isServed && verdict.cause === "redundancy" && !verdict.isPlanned && isJoining ? startMs : 0;
}

/** The recovery from a failure is not planned work, and neither is a move that takes too long. */
function withPlanning(current: Service, status: ServiceStatus, now: number): ServiceStatus {
  if (status.state !== "down" || !status.isPlanned || current.state !== "down") return status;
  if (current.isPlanned && now - current.since < plannedOutageMaxMs) return status;
  // The failure says more than the restart that follows it.
  const { cause, reason, fix, repair } = current.cause === "resource-failed" ? current : status;
  return { ...status, cause, reason, fix, repair, isPlanned: false };
}

/** The nodes that had clients, and whose health has changed to one of `healths`. */
function turned({ nodes }: Service, verdict: Verdict, ...healths: NodeVerdict["health"][]): NodeVerdict[] {
  return verdict.nodes.filter(
    ({ node, health }) =>
      healths.includes(health) &&
      nodes.some((old) => old.node === node && old.share > 0 && old.health !== health),
  );
}

function longestLag(nodes: readonly NodeVerdict[]): number {
  return Math.max(0, ...nodes.map(({ lagMs }) => lagMs));
}

/** When clients began to see what the verdict says. */
function estimatedAt({ service, changedAt }: TrackedService, verdict: Verdict, now: number): number {
  const { interruption } = verdict;
  if (verdict.affectsClients) {
    const recorded = interruption?.endedAt === null ? Math.max(changedAt, interruption.startedAt) : now;
    return Math.min(
      recorded,
      now - (verdict.lagMs ?? 0),
      now - longestLag(turned(service, verdict, "fails", "lost")),
    );
  }
  const { recordedAt = 0 } = verdict;
  const wasStopped = service.affectsClients || service.state === "off";
  if (recordedAt > changedAt && (verdict.state === "off") !== wasStopped) return recordedAt;
  if (verdict.cause === "probe-overdue") return now - (verdict.lagMs ?? 0);
  if (verdict.state === "unknown") return now - longestLag(turned(service, verdict, "silent"));
  return service.affectsClients ? now - longestLag(turned(service, verdict, "works")) : now;
}

/** An interruption that began and ended between two verdicts. */
function missedInterruption(
  { service, changedAt }: TrackedService,
  verdict: Verdict,
  now: number,
): (Step & { endedAt: number }) | null {
  if (service.affectsClients || verdict.affectsClients || verdict.state === "off") return null;
  const gone = turned(service, verdict, "fails", "lost").filter(
    // The share of a silent host is only assumed. If it turns out to fail its probe, it probably had none.
    ({ node, health, lagMs }) =>
      lagMs > 0 &&
      (health === "lost" || service.nodes.some((old) => old.node === node && old.health === "works")),
  );
  const failedAt = now - longestLag(gone);
  const { startedAt = 0, endedAt = null, isPlanned = false, message } = verdict.interruption ?? {};
  if (message && endedAt !== null && startedAt > changedAt && endedAt > startedAt) {
    const status = renderStatus({ ...down("transition", message), isPlanned });
    return { status, startedAt: Math.min(startedAt, failedAt), endedAt };
  }
  // Without a node that has the clients now, the interruption may still last.
  const hasSuccessor = having(ownersOf(verdict.nodes), "works", "unchecked", "pending").length > 0;
  if (gone.length === 0 || !hasSuccessor) return null;
  const isTotal = service.nodes.every((old) => old.share === 0 || gone.some(({ node }) => node === old.node));
  const cause = gone.some(({ health }) => health === "lost") ? "node-lost" : "hosts-failing";
  const status = renderStatus((isTotal ? down : partlyDown)(cause, say("taken-over", gone)));
  return { status, startedAt: failedAt, endedAt: now };
}
