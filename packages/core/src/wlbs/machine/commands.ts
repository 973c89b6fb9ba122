/**
 * Commands for the whole host: start, stop, drainstop, suspend and resume. A suspended host refuses everything except resume,
 * which does not start it.
 */

import type { HostVerb } from "../commands.ts";
import { isWaiting, stopWaiting } from "../membership/failback.ts";
import { removeVoter } from "../membership/majority.ts";
import { ownClaims } from "../membership/worker-claims.ts";
import { release, removePlane } from "../plane/plane.ts";
import { forgetSessions } from "../plane/sessions.ts";
import { allLingering } from "../plane/sticky.ts";
import { isSticky } from "../policy.ts";
import type { DesiredState, WlbsCode, WlbsEvent } from "../state/events.ts";
import { ownsAnything } from "../state/kernel.ts";
import { hasConverged } from "../state/membership.ts";
import { type Draft, log, self, timing, type WlbsState } from "../state/state.ts";
import { awaitAllProbes } from "./first-probe.ts";

type CommandResult = [WlbsCode, string];

const SUSPENDED: CommandResult = ["suspended", "The host is suspended and accepts only resume."];

/** Asks the agent to persist the desired state, the voters and the records for its next start. */
export function persistState({ s, effects }: Draft): void {
  const { votes } = s;
  const wanted: DesiredState = {
    run: s.intent.run,
    rules: s.intent.ruleStates,
    ...(s.records.list.length > 0 && { records: s.records.list }),
  };
  votes.keptVoters = votes.voters;
  effects.push({
    kind: "remember",
    wanted: votes.voters.length > 0 ? { ...wanted, voters: votes.voters } : wanted,
  });
}

/** Persists changed voters, so that a restarted host does not help form a second cluster next to its old one. */
export function persistVoters(draft: Draft): void {
  const { voters, keptVoters } = draft.s.votes;
  if (voters !== keptVoters && voters.length + keptVoters.length > 0) persistState(draft);
}

/** Starts joining by listening silently for one period. `run` is "draining" if a drain resumes after a restart. */
export function beginJoining(draft: Draft, run: "started" | "draining" = "started"): void {
  const { s, now } = draft;
  const { beats } = s;
  s.intent.run = run;
  s.intent.drain = run === "draining" ? { since: now, deadline: null, samples: [] } : null;
  s.standing.stage = "joining";
  s.standing.stageSince = now;
  s.others.establishedAt = null;
  s.kernel.fault = null;
  // Connections may have been opened while the host was stopped, for example under keepalived.
  release(draft, null);
  awaitAllProbes(s);
  // Listen first. In a partitioned cluster, the host would otherwise join whichever side it hears first.
  beats.listensUntil = now + timing(s).periodMs;
  beats.nextBeatAt = beats.listensUntil;
  log(draft, "info", `started; listening for other hosts of ${s.policies.newest?.policy.cluster}`);
}

/** Leaves immediately. Removes the data plane and virtual IPs, and notifies the other hosts once the kernel confirms. */
export function halt(draft: Draft, reason: string, run: "stopped" | "suspended" = "stopped"): void {
  const { s, now } = draft;
  const { intent, standing } = s;
  // Drop this host's own vote, or it could later be pulled back into an epoch that the others have left.
  if (s.identity.me) removeVoter(draft, self(s));
  intent.run = run;
  intent.drain = null;
  standing.stage = "leaving";
  standing.isReturning = false;
  standing.stageSince = now;
  intent.stopReason = reason;
  intent.isQuiet = false;
  standing.view = null;
  standing.phase = null;
  s.tables.incoming = [];
  s.tables.sending = null;
  s.clients.stickyWaitUntil = null;
  forgetSessions(s);
  s.votes.majorityMissing = null;
  s.kernel.fault = null;
  removePlane(draft);
  log(draft, "info", `stopping: ${reason}`);
}

function start(draft: Draft): CommandResult {
  const { s } = draft;
  const { intent } = s;
  if (!s.identity.me)
    return ["bad-params", "This node has no WLBS policy. Apply a fleet file that lists it."];
  if (intent.run === "suspended") return SUSPENDED;
  const wasWaiting = isWaiting(s);
  stopWaiting(draft);
  if (intent.run === "started")
    return wasWaiting
      ? ["ok", "The host takes clients without waiting for the failback delay."]
      : ["already", "The host is already started."];
  if (intent.run === "draining") {
    intent.run = "started";
    intent.drain = null;
    s.journal.lastChange = { hostId: s.identity.me.hostId, cause: "drain" };
    return [
      "drain-stop",
      "The drain was canceled. The host accepts new connections again after convergence.",
    ];
  }
  beginJoining(draft);
  return ["ok", "The host is joining the cluster."];
}

function stop(draft: Draft): CommandResult {
  const { intent } = draft.s;
  if (intent.run === "suspended") return SUSPENDED;
  if (intent.run === "stopped") return ["already", "The host is already stopped."];
  const draining = intent.run === "draining";
  halt(draft, stopCauses.stop);
  if (draining)
    return ["drain-stop", "The drain was interrupted, and the remaining connections were closed."];
  return ["ok", "The host has left the cluster."];
}

function drainstop(draft: Draft, deadlineMs: number | null): CommandResult {
  const { s, now } = draft;
  const { intent, clients } = s;
  if (intent.run === "suspended") return SUSPENDED;
  if (intent.run === "stopped" || !s.identity.me)
    return ["stopped", "The host is stopped; there is nothing to drain."];
  if (intent.run === "draining") return ["already", "The host is already draining."];
  intent.run = "draining";
  const samples = clients.open === null ? [] : [{ at: now, open: clients.open.count }];
  intent.drain = { since: now, deadline: deadlineMs === null ? null : now + deadlineMs, samples };
  const open =
    clients.open === null ? "" : `; ${clients.open.count} ${clients.open.count === 1 ? "is" : "are"} open`;
  clients.open = null;
  s.journal.lastChange = { hostId: s.identity.me.hostId, cause: "drain" };
  const end = deadlineMs === null ? "" : `, or after ${Math.round(deadlineMs / 1000)} s`;
  const text = `The host accepts no new connections and will stop when the last one closes${end}${open}.`;
  return ["ok", [text, ...udpClientWarnings(s)].join(" ")];
}

/** Warns that UDP clients without extended affinity move immediately, which could surprise the admin. */
function udpClientWarnings(s: WlbsState): string[] {
  const rules = (s.policies.active?.policy.rules ?? []).filter(
    (rule) => rule.protocol === "udp" && rule.mode === "multiple" && !isSticky(rule),
  );
  if (rules.length === 0) return [];
  const names = rules.map(({ name }) => name).join(", ");
  return [
    `UDP clients of ${names} move to other hosts immediately. Set affinityTimeoutMin to keep them during a drain.`,
  ];
}

function suspend(draft: Draft): CommandResult {
  const { intent } = draft.s;
  if (intent.run === "suspended") return ["already", "The host is already suspended."];
  const { run } = intent;
  if (run === "stopped") {
    intent.run = "suspended";
    intent.stopReason = "suspended by command";
    return ["ok", "The host is suspended; it accepts only resume."];
  }
  halt(draft, "suspended by command", "suspended");
  if (run === "draining") {
    return ["drain-stop", "The drain was interrupted and the host is suspended; it accepts only resume."];
  }
  return ["ok", "The host has left the cluster and is suspended; it accepts only resume."];
}

function resume(draft: Draft): CommandResult {
  const { intent } = draft.s;
  if (intent.run !== "suspended") return ["already", "The host is not suspended."];
  intent.run = "stopped";
  intent.stopReason = "resumed, but not started";
  return ["ok", "The host accepts commands again. Start it to join the cluster."];
}

function runCommand(draft: Draft, verb: HostVerb, deadlineMs: number | null): CommandResult {
  if (verb === "drainstop") return drainstop(draft, deadlineMs);
  return { start, stop, suspend, resume }[verb](draft);
}

/** Responds immediately with one `commandDone`, and persists the new state. */
export function command(draft: Draft, event: WlbsEvent & { kind: "command" }): void {
  const { s } = draft;
  const before = s.intent.run;
  const [code, message] = runCommand(draft, event.verb, event.deadlineMs);
  draft.effects.push({ kind: "commandDone", id: event.id, code, message });
  if (s.intent.run === before) return;
  draft.urgent = true;
  persistState(draft);
}

/** Stops a draining host once it has no workers, buckets or connections (KB 242242), or when its deadline passes. The deadline waits for workers. */
export function finishDrain(draft: Draft): void {
  const { s, now } = draft;
  const { intent } = s;
  if (!intent.drain) return;
  // Outside the cluster, a worker has no lease and would be killed.
  const hasWork = s.workers.granted.length + s.workers.finishing.size > 0;
  if (intent.drain.deadline !== null && now >= intent.drain.deadline && !hasWork) return expireDrain(draft);
  if (s.clients.open?.count !== 0 || s.clients.open.at < s.kernel.drainingSince) return;
  const atRest = s.standing.stage === "joining" || hasConverged(s.standing);
  if (ownsAnything(s) || !atRest || allLingering(s) !== 0 || ownClaims(s) !== 0) return;
  halt(draft, stopCauses.drainstop);
  persistState(draft);
}

function expireDrain(draft: Draft): void {
  const left = draft.s.intent.drain?.samples.at(-1)?.open ?? 0;
  halt(draft, `the drain deadline passed; the remaining ${left} connections were closed`);
  persistState(draft);
}

/** The `cause` of a host that a command has stopped. These are state words of the API. */
const stopCauses = { stop: "stopped by command", drainstop: "drained" } as const;

export function stopCommandOf(cause: string | null): keyof typeof stopCauses | null {
  return cause === stopCauses.drainstop ? "drainstop" : cause === stopCauses.stop ? "stop" : null;
}
