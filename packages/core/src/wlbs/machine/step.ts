/**
 * One step of the state machine: handle the event, let each component make progress in a fixed order, then send a heartbeat if one
 * is due. Every event takes the same path, so the outcome does not depend on the order of events.
 */
import { collectPiece } from "../convergence/collect-tables.ts";
import { coordinate } from "../convergence/coordinator.ts";
import { handleDeafness, recordUnheard, sendSignal } from "../convergence/deafness.ts";
import {
  applyEpochStep,
  enforceMajority,
  followNewest,
  handleForeignEpoch,
  handleLeave,
  leaveEpoch,
  progress,
} from "../convergence/follower.ts";
import { distribute } from "../convergence/send-tables.ts";
import { checkFailback } from "../membership/failback.ts";
import { removeVoter } from "../membership/majority.ts";
import { emitHeartbeat, isListening } from "../membership/own-heartbeat.ts";
import { forgetSilent, recordArrival, recordHeartbeat } from "../membership/peer-tracking.ts";
import { isIdle } from "../membership/phases.ts";
import { forgetRelapses } from "../membership/relapses.ts";
import { ownClaims } from "../membership/worker-claims.ts";
import {
  announce,
  announceSessions,
  forgetAnnouncements,
  receiveDrains,
  receiveExceptions,
} from "../plane/announce.ts";
import {
  promptLostClients,
  receiveConnectionList,
  recordOwnPages,
  sendConnectionList,
} from "../plane/connection-lists.ts";
import { countConnections, requestDrainCount } from "../plane/drain.ts";
import { callRoll, receiveHoldings, recordPresent } from "../plane/holders.ts";
import { announceHoldings } from "../plane/holdings.ts";
import { renewLease } from "../plane/lease.ts";
import { installed, refresh } from "../plane/plane.ts";
import { refreshResets } from "../plane/resets.ts";
import { requestSessionCount } from "../plane/sessions.ts";
import { forgetUnkeptClients, rememberClients, updateForeignClients } from "../plane/sticky.ts";
import { whyNoLink } from "../query/cause.ts";
import { currentProblems, diagnosed } from "../query/problems.ts";
import { hostState } from "../query/status.ts";
import type { ReceivedMessage, WlbsEffect, WlbsEvent } from "../state/events.ts";
import type { Envelope, Heartbeat } from "../state/messages.ts";
import {
  copyState,
  type Draft,
  isSelf,
  log,
  memberKey,
  self,
  timing,
  type WlbsState,
} from "../state/state.ts";
import { trackAbsentHosts } from "../workers/absent-hosts.ts";
import { recordWorkerReport } from "../workers/grants.ts";
import { command, finishDrain, persistVoters } from "./commands.ts";
import { requestProbes } from "./first-probe.ts";
import {
  endHolds,
  recordBlocked,
  recordHealth,
  recordLink,
  recordReception,
  recordRejected,
  recordSeen,
} from "./observations.ts";
import { acceptPolicy } from "./policy-arrival.ts";
import { ruleCommand } from "./rule-commands.ts";
import {
  noteClaims,
  receiveRecords,
  recordBehind,
  recordCommandForAll,
  recordLastRuns,
  sendRecords,
} from "./share-records.ts";
import { handleStall } from "./stalls.ts";
import { nextWakeTimes } from "./wake-times.ts";

/** An idle host still reevaluates its state this often. */
const REEVALUATE_PERIOD_MS = 1_000;

export interface Step {
  state: WlbsState;
  effects: WlbsEffect[];
  /** Send a `wake` event no later than this. Null if the next step can wait for an event. */
  wakeAt: number | null;
}

/** Advances the state machine by one event. Never throws on messages from other hosts. See `WlbsEvent` for the caller's obligations. */
export function step(state: WlbsState, event: WlbsEvent): Step {
  const s = copyState(state);
  if (event.kind === "messages") updateWakeTimes(s, event);
  const draft: Draft = { now: event.now, s, effects: [], urgent: false, needsReevaluation: isDue(s, event) };
  handleStall(draft);
  handleEvent(draft, event);
  advance(draft);
  updateVisibleState(draft);
  scheduleWake(draft);
  return { state: draft.s, effects: draft.effects, wakeAt: draft.s.clock.dueAt };
}

/** A host whose message was buffered was heard in time, so ignore its timeout. */
function updateWakeTimes(s: WlbsState, { now, messages }: WlbsEvent & { kind: "messages" }): void {
  const { clock } = s;
  if (clock.lastStepAt === null || clock.dueAt === null || now < clock.dueAt) return;
  const heard = new Map<string, number>();
  for (const { message, heardAt } of messages) if (heardAt < now) heard.set(memberKey(message), heardAt);
  if (heard.size > 0) Object.assign(clock, nextWakeTimes(s, clock.lastStepAt, heard));
}

/**
 * Whether the state must be reevaluated. Every event except a message or a wake-up carries new information; messages are checked
 * individually. An idle host need not reevaluate for each heartbeat that it sends, but a message can arrive at a deadline, just
 * before the timer fires.
 */
function isDue(s: WlbsState, event: WlbsEvent): boolean {
  const { clock } = s;
  if (event.kind !== "messages" && event.kind !== "wake") return true;
  if (event.now >= clock.deadlineAt || event.now - clock.settledAt >= REEVALUATE_PERIOD_MS) return true;
  return !isIdle(s) && clock.dueAt !== null && event.now >= clock.dueAt;
}

function handleEvent(draft: Draft, event: WlbsEvent): void {
  switch (event.kind) {
    case "policy":
      return acceptPolicy(draft, event);
    case "messages":
      return handleMessages(draft, event.messages);
    case "command":
      return command(draft, event);
    case "ruleCommand":
      return ruleCommand(draft, event);
    case "commandForAll":
      return recordCommandForAll(draft, event);
    case "behind":
      return recordBehind(draft, event);
    case "installed":
      return installed(draft, event.generation, event.error);
    case "connections":
      return countConnections(draft, event);
    case "listed":
      return recordOwnPages(draft, event.pages);
    case "countFailed":
      draft.s.clients.open = null;
      return;
    case "health":
      return recordHealth(draft, event);
    case "repaired":
      return forgetRelapses(draft.s);
    case "sticky":
      return rememberClients(draft, event.rules);
    case "link":
      return recordLink(draft, event);
    case "reception":
      return recordReception(draft, event);
    case "seen":
      return recordSeen(draft, event);
    case "rejected":
      return recordRejected(draft, event);
    case "blocked":
      return recordBlocked(draft, event);
    case "unheard":
      return recordUnheard(draft, event);
    case "present":
      return recordPresent(draft, event.address);
    case "announce":
      draft.s.intent.isQuiet = event.isQuiet;
      draft.s.intent.announcement += 1;
      return;
    case "workers":
      recordLastRuns(draft, event);
      return recordWorkerReport(draft, event);
    case "wake":
      return;
  }
}

/** Accepts only messages from other hosts of our cluster, and only while this host participates. */
function isOurs(s: WlbsState, message: Envelope): boolean {
  return isTakingPart(s) && message.cluster === s.policies.newest?.policy.cluster && !isSelf(s, message);
}

const isTakingPart = ({ standing }: WlbsState): boolean =>
  standing.stage !== "stopped" && standing.stage !== "leaving";

/** Acts on the updated state. */
function advance(draft: Draft): void {
  reevaluate(draft);
  // Persist the voters before the heartbeat reports what this host has agreed to.
  persistVoters(draft);
  sendHeartbeatIfDue(draft);
  distribute(draft);
}

/** A heartbeat with no new information needs no response, so the next one is read immediately. */
function handleMessages(draft: Draft, messages: readonly ReceivedMessage[]): void {
  // Defer a due reevaluation until all messages are read, since one may come from a peer that would otherwise count as lost.
  const isDue = draft.needsReevaluation;
  draft.needsReevaluation = false;
  for (const [index, heard] of messages.entries()) {
    handleMessage(draft, heard);
    if (!draft.needsReevaluation || index === messages.length - 1) continue;
    advance(draft);
    draft.needsReevaluation = false;
    draft.urgent = false;
  }
  draft.needsReevaluation ||= isDue;
}

function handleMessage(draft: Draft, { message, heardAt }: ReceivedMessage): void {
  if (!isOurs(draft.s, message)) return;
  if (message.kind === "beat") return handleHeartbeat(draft, message, heardAt);
  recordArrival(draft, message, heardAt);
  if (message.kind === "drains") return receiveDrains(draft, message);
  if (message.kind === "exceptions") return receiveExceptions(draft, message);
  if (message.kind === "holdings") return receiveHoldings(draft, message);
  if (message.kind === "records") return receiveRecords(draft, message);
  if (message.kind === "connection-list") return receiveConnectionList(draft, message);
  collectPiece(draft, message);
  draft.needsReevaluation = true;
}

function handleHeartbeat(draft: Draft, beat: Heartbeat, heardAt: number): void {
  noteClaims(draft, beat);
  if (!recordHeartbeat(draft, beat, heardAt)) return;
  applyEpochStep(draft, beat);
  handleLeave(draft, beat);
  handleForeignEpoch(draft, beat);
}

function reevaluate(draft: Draft): void {
  const { s } = draft;
  const { standing } = s;
  if (standing.stage === "stopped" || !s.policies.newest) return;
  // A full cluster of 32 hosts receives 160 heartbeats per second, and almost all repeat the previous one.
  if (!draft.needsReevaluation) return;
  s.clock.settledAt = draft.now;
  forgetSilent(draft);
  forgetAnnouncements(s);
  checkKernel(draft);
  checkLink(draft);
  if (standing.stage === "leaving") return finishLeaving(draft);
  trackAbsentHosts(draft);
  endHolds(draft);
  followNewest(draft);
  handleDeafness(draft);
  enforceMajority(draft);
  checkFailback(draft);
  const { view } = standing;
  const wasAtRest = isIdle(s);
  progress(draft);
  coordinate(draft);
  // The coordinator follows its own proposal immediately, and may then advance to the next phase.
  if (!(wasAtRest && isIdle(s) && standing.view === view)) {
    progress(draft);
    coordinate(draft);
  }
  progress(draft);
  trackAbsentHosts(draft);
  finishDrain(draft);
  forgetUnkeptClients(s);
  updateForeignClients(draft, false);
  refreshResets(draft);
  refresh(draft);
  promptLostClients(draft);
  if (isTakingPart(s) && !isListening(s, draft.now)) announceHoldings(draft);
  requestProbes(draft);
  requestSessionCount(draft);
  requestDrainCount(draft);
  announceSessions(draft);
}

/** Without a link, no peer hears us. The lease expires on its own, and the other hosts take over. */
function checkLink(draft: Draft): void {
  const { s, now } = draft;
  if (s.standing.stage !== "member" || s.seen.link?.up !== false) return;
  const downMs = now - s.seen.link.since;
  if (downMs >= timing(s).detectMs) leaveEpoch(draft, whyNoLink(s));
}

/** The message for an unconfirmed install (here) and for a hung lease renewal (in the driver). */
export function hangMessage(waitedMs: number): string {
  return `The packet filter has not responded for ${Math.round(waitedMs / 1_000)} s. Check whether nft is hung.`;
}

/** If the kernel rejects the plane or does not respond, the host leaves the cluster and retries later. */
function checkKernel(draft: Draft): void {
  const { s, now } = draft;
  const { standing, kernel } = s;
  const waits = kernel.asked !== kernel.confirmed && !kernel.dirty;
  const { stuckMs } = timing(s);
  if (waits && now - kernel.askedAt > stuckMs) installed(draft, kernel.asked, hangMessage(stuckMs));
  const { fault } = kernel;
  if (fault && standing.stage !== "failed" && standing.stage !== "leaving" && now < fault.retryAt) {
    if (standing.stage === "member") leaveEpoch(draft, "the kernel rejected the data plane");
    standing.stage = "failed";
    removeVoter(draft, self(s));
  }
  if (standing.stage === "failed" && (!fault || now >= fault.retryAt)) {
    standing.stage = "joining";
    standing.stageSince = now;
  }
}

/** A leaving host repeats its last heartbeat for one detection time, in case a datagram is lost. The time starts once its workers have stopped. */
function finishLeaving(draft: Draft): void {
  const { s, now } = draft;
  if (ownClaims(s) !== 0) s.standing.stageSince = now;
  if (now - s.standing.stageSince < timing(s).detectMs) return;
  s.standing.stage = "stopped";
  s.others.peers = new Map();
  s.others.departed = new Map();
}

function sendHeartbeatIfDue(draft: Draft): void {
  const { s, now } = draft;
  if (s.standing.stage === "stopped" || !s.policies.newest || !s.identity.me) return;
  const due = (draft.urgent || now >= s.beats.nextBeatAt) && !isListening(s, now);
  renewLease(draft, due);
  if (!due) return;
  // Before the heartbeat, because a peer that asks for a copy gets the last datagram.
  sendConnectionList(draft);
  s.beats.nextBeatAt = now + timing(s).periodMs;
  emitHeartbeat(draft);
  sendRecords(draft);
  sendSignal(draft);
  announce(draft, false);
  if (isTakingPart(s)) callRoll(draft);
}

/** Tracks when the visible state and its problems last changed, and logs state changes. */
function updateVisibleState(draft: Draft): void {
  const { s, now } = draft;
  const { journal } = s;
  const state = hostState(s);
  // A deployment ends with the convergence, and must not leave the problems of its own transition behind.
  const hasJustConverged = state === "converged" && journal.shown.state !== state;
  journal.findings = hasJustConverged ? diagnosed(s, now) : currentProblems(s, now);
  if (state === journal.shown.state) return;
  log(draft, "info", `${journal.shown.state} -> ${state}`);
  journal.shown = { state, since: now };
}

/** Schedules the next step, for the next deadline or heartbeat. */
function scheduleWake({ s, now }: Draft): void {
  Object.assign(s.clock, nextWakeTimes(s, now));
}
