/**
 * The few facts that belong to the whole cluster, and that a host must learn after an absence. Every host keeps all of them on disk
 * and repeats them to its peers. The newest version of each wins.
 */
import { digestText } from "../table/digest.ts";
import type { SharedRecord } from "./messages.ts";
import type { WlbsState } from "./state.ts";

/** What this host has heard of one peer's records, as sequence numbers of that peer. */
export interface HeardRecords {
  /** The heartbeat in which its claims on workers last changed. */
  claimsSeq: number;
  /** The newest copy of each page. Empty for a peer that sends no records. */
  pageSeqs: readonly number[];
}

export interface RecordsState {
  list: readonly SharedRecord[];
  /** When the records or this host's claims last changed. */
  changedAt: number;
  /** Null until this agent has had a record to send. */
  sent: { at: number; claims: number } | null;
  /** By `memberKey`. */
  heard: ReadonlyMap<string, HeardRecords>;
}

export function initialRecords(): RecordsState {
  return { list: [], changedAt: Number.NEGATIVE_INFINITY, sent: null, heard: new Map() };
}

/**
 * `state NAME`: the last command that a worker got on all hosts. `run UNIT`: when a timer last ran, in epoch ms. `behind`: the hosts that
 * have missed a release, with bit n - 1 for host ID n.
 */
export type RecordName = `state ${string}` | `run ${string}` | "behind";

export function recordKey({ policies }: WlbsState, name: RecordName): string {
  return digestText(`${policies.newest?.policy.cluster} ${name}`);
}

export function recordOf(s: WlbsState, name: RecordName): SharedRecord | undefined {
  if (s.records.list.length === 0) return undefined;
  const key = recordKey(s, name);
  return s.records.list.find((record) => record.key === key);
}

/** The IDs of the hosts that have missed a release, in ascending order. */
export function behindHosts(s: WlbsState): number[] {
  const mask = recordOf(s, "behind")?.value ?? 0;
  if (mask === 0) return [];
  return Array.from({ length: 32 }, (_, bit) => bit + 1).filter((hostId) => (mask >>> (hostId - 1)) & 1);
}

/** Whether this peer has records, and they have not arrived since its claims last changed. */
export function lacksRecordsOf({ records }: WlbsState, peer: string): boolean {
  const heard = records.heard.get(peer);
  return heard?.pageSeqs.some((seq) => seq < heard.claimsSeq) ?? false;
}
