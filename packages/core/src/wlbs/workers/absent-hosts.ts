/** Tracks the hosts that could run a worker without this host's knowledge, and whether this host is cut off from most others. */
import { livePeers } from "../membership/peer-tracking.ts";
import { hasConverged } from "../state/membership.ts";
import type { Heartbeat } from "../state/messages.ts";
import { type Draft, self, type WlbsState } from "../state/state.ts";

const memberIds = ({ standing }: WlbsState): number[] =>
  standing.view?.members.map(({ hostId }) => hostId) ?? [];

/** Outside an epoch, the sender cannot start a worker either. */
const runsNoWorker = (beat: Heartbeat): boolean => beat.view === null && beat.workers === undefined;

/** Under the partition policy `serve`, a cut-off host keeps its clients, but must not keep a worker that the others will start. */
export function isMinority(s: WlbsState): boolean {
  const members = memberIds(s);
  return (
    members.length > 0 && s.workers.electors.filter((id) => members.includes(id)).length < electorsNeeded(s)
  );
}

/** Half is enough, so that either of two hosts can take over. The policy `majority` has its own, stricter vote. */
export function electorsNeeded({ policies, workers }: WlbsState): number {
  return policies.active?.policy.partition === "majority" ? 0 : Math.ceil(workers.electors.length / 2);
}

export function trackAbsentHosts({ s, now }: Draft): void {
  const { workers, standing, policies } = s;
  if (!policies.newest?.policy.workers && !policies.active?.policy.workers) return;
  const members = memberIds(s);
  const beats = livePeers(s, now).map(({ beat }) => beat);
  const suspects = new Map(workers.suspects);
  // Outside an epoch, this host may miss that another one starts a worker and fails.
  const unknown = standing.view ? [] : (policies.newest?.policy.hosts ?? []).map(({ hostId }) => hostId);
  for (const hostId of [...unknown, ...members]) suspects.set(hostId, null);
  for (const beat of beats)
    if (runsNoWorker(beat) && !members.includes(beat.hostId)) suspects.delete(beat.hostId);
  for (const beat of beats) if (!runsNoWorker(beat)) suspects.set(beat.hostId, null);
  const stopped = beats.flatMap(({ stage, hostId }) => (stage === "leaving" ? [hostId] : []));
  const stays = (id: number): boolean => members.includes(id) || !stopped.includes(id);
  workers.electors = workers.electors.filter(stays);
  workers.finishing = new Map([...workers.finishing].map(([unit, ids]) => [unit, ids.filter(stays)]));
  if (hasConverged(standing)) {
    // An epoch converges only after the leases of all absent hosts have expired.
    for (const [hostId, since] of suspects) suspects.set(hostId, since ?? now);
    for (const hostId of members) suspects.set(hostId, null);
    if (!isMinority(s)) workers.electors = members;
  }
  workers.suspects = suspects;
}

/** When the lease of the last absent host that may run a worker had expired. Infinity while that is unknown. */
export function absentSince(s: WlbsState): number {
  const present = [self(s).hostId, ...memberIds(s)];
  const absent = [...s.workers.suspects].filter(([hostId]) => !present.includes(hostId));
  return Math.max(...absent.map(([, since]) => since ?? Number.POSITIVE_INFINITY));
}
