/** Changes the shared records, exchanges them with the other hosts, and carries out what a newer one says. */
import { livePeers } from "../membership/peer-tracking.ts";
import { ownClaims } from "../membership/worker-claims.ts";
import { workersOf } from "../query/target.ts";
import type { WlbsEvent } from "../state/events.ts";
import { hasConverged } from "../state/membership.ts";
import { type Heartbeat, PAGE_RECORDS, type Records, type SharedRecord } from "../state/messages.ts";
import { type HeardRecords, type RecordName, recordKey, recordOf } from "../state/records.ts";
import { type Draft, includes, memberKey, self, type WlbsState } from "../state/state.ts";
import type { RuleState, WorkerPolicy } from "../types.ts";
import { isCredibleRun } from "../workers/timers.ts";
import { persistState } from "./commands.ts";
import { STATES, setState } from "./rule-commands.ts";

/** After a change, the records follow every heartbeat for this long. */
const FRESH_MS = 3_000;
const REPEAT_MS = 5_000;
/** The index is the value of a record, so only append. */
const RULE_STATES: readonly RuleState[] = ["enabled", "disabled", "draining"];

function knownWorkers({ policies }: WlbsState): WorkerPolicy[] {
  return [policies.newest, policies.active].flatMap((held) => held?.policy.workers ?? []);
}

/** The keys that mean something under this host's policies. */
function knownKeys(s: WlbsState): string[] {
  const names = knownWorkers(s).flatMap(({ name, unit }): RecordName[] => [`state ${name}`, `run ${unit}`]);
  return [...names, "behind" as const].map((name) => recordKey(s, name));
}

function adopt(draft: Draft, records: readonly SharedRecord[]): void {
  const { s, now } = draft;
  if (records.length === 0) return;
  const others = s.records.list.filter((old) => !records.some(({ key }) => key === old.key));
  s.records.list = [...others, ...records];
  s.records.changedAt = now;
  for (const { name } of knownWorkers(s)) {
    const key = recordKey(s, `state ${name}`);
    const state = RULE_STATES[records.find((record) => record.key === key)?.value ?? -1];
    if (state) setState(s, name, state);
  }
  if (s.identity.me && records.some(({ key }) => key === recordKey(s, "behind")))
    s.journal.lastChange = { hostId: s.identity.me.hostId, cause: "rule-state" };
  draft.urgent = true;
  draft.needsReevaluation = true;
  persistState(draft);
}

function nextVersion(
  s: WlbsState,
  name: RecordName,
  { at, value }: { at: number; value: number },
): SharedRecord {
  return { key: recordKey(s, name), stamp: Math.max(at, (recordOf(s, name)?.stamp ?? 0) + 1), value };
}

export function recordCommandForAll(
  draft: Draft,
  { verb, target, at }: WlbsEvent & { kind: "commandForAll" },
): void {
  const { s } = draft;
  const value = RULE_STATES.indexOf(STATES[verb]);
  const names = workersOf(s.policies.newest?.policy ?? {}, target).map(
    ({ name }): RecordName => `state ${name}`,
  );
  // A peer may have been quicker than the controller.
  const changed = names.filter(
    (name) => recordOf(s, name)?.stamp !== at || recordOf(s, name)?.value !== value,
  );
  adopt(
    draft,
    changed.map((name) => nextVersion(s, name, { at, value })),
  );
}

export function recordBehind(draft: Draft, { hostIds, at }: WlbsEvent & { kind: "behind" }): void {
  const value = hostIds.reduce((mask, hostId) => (mask | (1 << (hostId - 1))) >>> 0, 0);
  if (draft.s.policies.newest && value !== recordOf(draft.s, "behind")?.value)
    adopt(draft, [nextVersion(draft.s, "behind", { at, value })]);
}

export function recordLastRuns(draft: Draft, { timers }: WlbsEvent & { kind: "workers" }): void {
  const { s } = draft;
  const changed = timers?.lastRuns.filter(({ unit, at }) => {
    const known = recordOf(s, `run ${unit}`)?.value ?? 0;
    const correctsClock = !isCredibleRun(known, timers.wallMs) && s.workers.granted.includes(unit);
    return (at > known || correctsClock) && knownWorkers(s).some((worker) => worker.unit === unit);
  });
  adopt(
    draft,
    (changed ?? []).map(({ unit, at }) => nextVersion(s, `run ${unit}`, { at, value: at })),
  );
}

/** A later worker with the same name must not inherit the records of a removed one. */
export function dropStaleRecords(draft: Draft): void {
  const { s } = draft;
  const keys = knownKeys(s);
  const kept = s.records.list.filter(({ key }) => keys.includes(key));
  if (kept.length === s.records.list.length) return;
  s.records.list = kept;
  persistState(draft);
}

function noteHeard(s: WlbsState, peer: string, change: Partial<HeardRecords>): void {
  const present = [...s.records.heard].filter(([key]) => s.others.peers.has(key));
  const heard = { claimsSeq: 0, pageSeqs: [], ...s.records.heard.get(peer), ...change };
  s.records.heard = new Map(present).set(peer, heard);
}

/** Call before the heartbeat is recorded. */
export function noteClaims({ s }: Draft, beat: Heartbeat): void {
  const known = s.others.peers.get(memberKey(beat))?.beat;
  if (known && known.seq < beat.seq && known.workers !== beat.workers)
    noteHeard(s, memberKey(beat), { claimsSeq: beat.seq });
}

export function receiveRecords(draft: Draft, message: Records): void {
  const { s } = draft;
  const before = s.records.heard.get(memberKey(message))?.pageSeqs ?? [];
  const pageSeqs = Array.from({ length: message.pages }, (_, page) =>
    Math.max(before[page] ?? 0, page === message.page ? message.seq : 0),
  );
  noteHeard(s, memberKey(message), { pageSeqs });
  const newer = message.records.filter(({ key, stamp, value }) => {
    const own = s.records.list.find((record) => record.key === key);
    return own ? (stamp - own.stamp || value - own.value) > 0 : knownKeys(s).includes(key);
  });
  adopt(draft, newer);
}

/** Whether a host may be about to get clients or a worker. */
function areAwaited(s: WlbsState, now: number): boolean {
  const { view } = s.standing;
  if (!view || !hasConverged(s.standing) || now < s.records.changedAt + FRESH_MS) return true;
  return livePeers(s, now).some(({ beat }) => !includes(view.members, beat));
}

/** Call after each heartbeat. A cluster that has never had a record sends nothing. */
export function sendRecords({ s, now, effects }: Draft): void {
  const { list, sent } = s.records;
  const cluster = s.policies.newest?.policy.cluster;
  if (cluster === undefined || (list.length === 0 && !sent)) return;
  const claims = ownClaims(s);
  if (claims !== sent?.claims) s.records.changedAt = now;
  if (sent && now < sent.at + REPEAT_MS && !areAwaited(s, now)) return;
  s.records.sent = { at: now, claims };
  const pages = Math.max(1, Math.ceil(list.length / PAGE_RECORDS));
  for (let page = 0; page < pages; page += 1) {
    const records = list.slice(page * PAGE_RECORDS, (page + 1) * PAGE_RECORDS);
    s.beats.seq += 1;
    effects.push({
      kind: "send",
      message: { kind: "records", cluster, ...self(s), seq: s.beats.seq, page, pages, records },
    });
  }
}
