/** Computes when the state machine must run again if no event arrives. */
import { failbackAt } from "../membership/failback.ts";
import { votesFreeAt } from "../membership/majority.ts";
import { drainCountAt } from "../plane/drain.ts";
import { sessionUpdateAt } from "../plane/sticky.ts";
import { timing, type WlbsState } from "../state/state.ts";

export interface WakeTimes {
  /** The next deadline that requires a decision, or Infinity if there is none. */
  deadlineAt: number;
  /** The earlier of that deadline and the next heartbeat. Null if there is nothing to wait for. */
  dueAt: number | null;
}

/** When each peer was heard since the last step, by `memberKey`. */
type HeardSince = ReadonlyMap<string, number>;
const noPeers: HeardSince = new Map();

/** The next wake-up after `after`. The peers in `heard` do not count as silent yet. */
export function nextWakeTimes(s: WlbsState, after: number, heard: HeardSince = noPeers): WakeTimes {
  if (s.standing.stage === "stopped" || !s.policies.newest)
    return { deadlineAt: Number.POSITIVE_INFINITY, dueAt: null };
  const deadlineAt = Math.min(silenceAfter(s, after, heard), deadlineAfter(s, after));
  const at = s.beats.nextBeatAt > after ? Math.min(s.beats.nextBeatAt, deadlineAt) : deadlineAt;
  return { deadlineAt, dueAt: Number.isFinite(at) ? at : null };
}

/** The earliest time at which a peer will count as silent, lost or gone if it sends nothing more. */
function silenceAfter(s: WlbsState, after: number, heard: HeardSince): number {
  const { detectMs, goneMs, silenceMs } = timing(s);
  let next = Number.POSITIVE_INFINITY;
  for (const [key, peer] of s.others.peers) {
    const heardAt = Math.max(peer.heardAt, heard.get(key) ?? Number.NEGATIVE_INFINITY);
    const silentAt = heardAt + silenceMs;
    const lostAt = heardAt + detectMs;
    const at = silentAt > after ? silentAt : lostAt > after ? lostAt : heardAt + goneMs;
    if (at > after && at < next) next = at;
  }
  return next;
}

/** The next deadline that does not depend on incoming heartbeats. */
export function deadlineAfter(s: WlbsState, after: number): number {
  const { standing } = s;
  const { detectMs } = timing(s);
  const found: (number | null | undefined)[] = [
    standing.quietUntil,
    standing.stageSince + detectMs,
    s.tables.sending?.at,
    s.intent.drain?.deadline,
    drainCountAt(s),
    s.clients.stickyWaitUntil,
    s.clients.handover?.until,
    sessionUpdateAt(s),
    failbackAt(s),
    standing.phase === "released" && standing.takingSince !== null
      ? standing.takingSince + 2 * detectMs
      : null,
    standing.phase === "received" ? votesFreeAt(s) : null,
    s.seen.link?.up === false ? s.seen.link.since + detectMs : null,
  ];
  for (const departed of s.others.departed.values()) found.push(departed.until);
  let next = Number.POSITIVE_INFINITY;
  for (const at of found) if (typeof at === "number" && at > after && at < next) next = at;
  return next;
}
