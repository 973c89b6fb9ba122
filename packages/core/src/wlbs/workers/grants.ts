/**
 * Decides which workers this host may run, and for how long. Being elected is not enough: every other host must have reported the unit
 * as stopped, or have been absent for so long that its guard has stopped it.
 */
import { getOwn } from "../../fleet/records.ts";
import { livePeers } from "../membership/peer-tracking.ts";
import { missing } from "../membership/phases.ts";
import { ownClaims, workersInEffect } from "../membership/worker-claims.ts";
import { hasConverged } from "../state/membership.ts";
import { lacksRecordsOf, recordOf } from "../state/records.ts";
import { type Draft, includes, memberKey, nodeOf, self, timing, type WlbsState } from "../state/state.ts";
import type { WorkerReport, WorkerState } from "../state/workers.ts";
import { uniformOwner } from "../table/distribution.ts";
import type { WorkerPolicy, WorkerView } from "../types.ts";
import { absentSince, electorsNeeded, isMinority } from "./absent-hosts.ts";

/** A worker's lease outlasts the host's by this long, because the agent's main thread renews it, and may be late on a busy machine. */
const GRACE_MS = 4_000;
/** For systemd to kill a unit after its stop timeout. */
const KILL_MS = 1_000;

/** The agent's instruction for one worker. */
export interface WorkerAssignment extends Pick<WorkerView, "state" | "owner"> {
  worker: WorkerPolicy;
  /** `finish`: the unit must take no new work, but may take its time to stop. */
  role: "run" | "finish" | "standby" | "waiting" | "minority";
  /** For `run` and `finish`: the stop timeout begins after this long, unless a later assignment extends it. */
  leaseMs: number;
  /** When a timer last ran on any host, in epoch ms. */
  lastRunAt: number | null;
}

interface Quorum {
  electors: readonly number[];
  needed: number;
}

/** The elected host's ID, or 0. */
function ownerOf({ standing, tables }: WlbsState, { name }: WorkerPolicy): number {
  const table = standing.view && tables.distribution.slots[tables.distribution.rules.indexOf(name)];
  return (table && uniformOwner(table)) ?? 0;
}

function isElected(s: WlbsState, worker: WorkerPolicy): boolean {
  const isWilling = s.intent.run === "started" && getOwn(s.intent.ruleStates, worker.name) === undefined;
  if (!isWilling || s.standing.stage !== "member" || s.workers.unavailable.includes(worker.unit))
    return false;
  return ownerOf(s, worker) === self(s).hostId;
}

/** The host's lease, limited by the acknowledgments of enough electors, because silent peers don't limit the kernel's. */
function hostLeaseUntil(
  s: WlbsState,
  now: number,
  { electors, needed }: Quorum = { electors: s.workers.electors, needed: electorsNeeded(s) },
): number {
  const peers = [...s.others.peers.values()];
  const ackedAt = electors.map((hostId) => {
    if (hostId === self(s).hostId) return now;
    return Math.max(
      ...peers.flatMap((peer) => (peer.beat.hostId === hostId ? (peer.ackedSendAt ?? []) : [])),
    );
  });
  const confirmedAt = ackedAt.sort((a, b) => b - a)[needed - 1] ?? now;
  return Math.min(s.kernel.leaseUntil, confirmedAt + timing(s).leaseMs);
}

/** An absent host may still have an earlier policy. */
function longestStopMs({ policies }: WlbsState, { name, unit }: WorkerPolicy): number {
  const versions = [policies.newest, policies.active, ...policies.earlier]
    .flatMap((held) => held?.policy.workers ?? [])
    .filter((other) => other.name === name || other.unit === unit);
  return Math.max(...versions.map(({ stopTimeoutS }) => stopTimeoutS)) * 1_000;
}

function mayStart(s: WlbsState, now: number, worker: WorkerPolicy): boolean {
  const { view } = s.standing;
  // A member that has applied this epoch claims by its policy, and starts nothing that it isn't elected for.
  if (!view || !hasConverged(s.standing) || missing(s, "applied").length > 0) return false;
  const bit = 1 << workersInEffect(s).indexOf(worker);
  const claims = [
    ...[...s.others.peers.values()].flatMap(({ beat }) =>
      includes(view.members, beat) ? (beat.workers ?? 0) & bit : 0,
    ),
    ...livePeers(s, now).map(({ beat }) => (includes(view.members, beat) ? 0 : (beat.workers ?? 0))),
  ];
  if (claims.some((mask) => mask !== 0) || !s.workers.idle.includes(worker.unit)) return false;
  if (livePeers(s, now).some(({ beat }) => lacksRecordsOf(s, memberKey(beat)))) return false;
  return (
    hostLeaseUntil(s, now) > now && now >= absentSince(s) + GRACE_MS + longestStopMs(s, worker) + KILL_MS
  );
}

function mayRun(s: WlbsState, now: number, worker: WorkerPolicy): boolean {
  if (!isElected(s, worker) || isMinority(s)) return false;
  const { granted, grantedIn } = s.workers;
  const isHeld = granted.includes(worker.unit) && grantedIn === s.standing.stageSince;
  return isHeld ? hostLeaseUntil(s, now) + GRACE_MS > now : mayStart(s, now, worker);
}

/** Half of the electors is not enough here, because the other half may have the worker's next host. */
function finishLeaseUntil(s: WlbsState, now: number, electors: readonly number[]): number {
  const needed = electorsNeeded(s) === 0 ? 0 : Math.floor(electors.length / 2) + 1;
  return hostLeaseUntil(s, now, { electors, needed });
}

/** A member's claim holds the next host back, so its unit may stop slowly for as long as the others are known to hear that claim. */
function stillFinishing(s: WlbsState, now: number, granted: readonly string[]): WorkerState["finishing"] {
  const { standing, workers } = s;
  if (standing.stage !== "member" || workers.grantedIn !== standing.stageSince || isMinority(s))
    return new Map();
  const ungranted = workersInEffect(s).filter(
    ({ unit }) => !granted.includes(unit) && !workers.idle.includes(unit),
  );
  return new Map(
    ungranted.flatMap(({ unit }) => {
      const electors = workers.granted.includes(unit) ? workers.electors : workers.finishing.get(unit);
      return electors && finishLeaseUntil(s, now, electors) + GRACE_MS > now ? [[unit, electors]] : [];
    }),
  );
}

/** Grants change only here, so each report already accounts for all earlier grants. */
export function recordWorkerReport(draft: Draft, { idle, unavailable }: WorkerReport): void {
  const { s, now } = draft;
  const claims = ownClaims(s);
  if (unavailable.join() !== s.workers.unavailable.join()) {
    if (s.identity.me) s.journal.lastChange = { hostId: s.identity.me.hostId, cause: "rule-state" };
    draft.urgent = true;
  }
  Object.assign(s.workers, { idle, unavailable });
  const granted = workersInEffect(s).flatMap((worker) => (mayRun(s, now, worker) ? [worker.unit] : []));
  s.workers.finishing = stillFinishing(s, now, granted);
  s.workers.granted = granted;
  s.workers.grantedIn = s.standing.stageSince;
  if (ownClaims(s) !== claims) draft.urgent = true;
}

/** The answer to a `workers` event. Call it right after that step. */
export function workerAssignments(s: WlbsState, now: number): WorkerAssignment[] {
  return workersInEffect(s).map((worker) => {
    const owner = ownerOf(s, worker);
    const isGranted = s.workers.granted.includes(worker.unit);
    const otherRole = !isElected(s, worker) ? "standby" : isMinority(s) ? "minority" : "waiting";
    const electors = s.workers.finishing.get(worker.unit);
    const leaseUntil = electors ? finishLeaseUntil(s, now, electors) : hostLeaseUntil(s, now);
    return {
      worker,
      state: getOwn(s.intent.ruleStates, worker.name) ?? "enabled",
      owner: owner === 0 ? null : nodeOf(s, owner),
      role: isGranted ? "run" : electors ? "finish" : otherRole,
      leaseMs: isGranted || electors ? Math.max(0, leaseUntil + GRACE_MS - now) : 0,
      lastRunAt: recordOf(s, `run ${worker.unit}`)?.value ?? null,
    };
  });
}
