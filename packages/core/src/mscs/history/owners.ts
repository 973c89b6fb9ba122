/** Where a group ran before. A group that had to wait, for example for quorum, has one record of its stop and another of its start. */
import type { FailoverRecord } from "./failovers.ts";

/** The record as one failover from the group's previous node. Other records are returned as they are. */
export function withItsStop(record: FailoverRecord, all: readonly FailoverRecord[]): FailoverRecord {
  if (record.from !== null) return record;
  const [stop] = all
    .filter(({ group, startedAt }) => group === record.group && startedAt < record.startedAt)
    .toSorted((a, b) => b.startedAt - a.startedAt);
  const hasWaited = stop?.to === null && ["quorum-lost", "node-lost", "node-fenced"].includes(stop.cause);
  if (!hasWaited) return record;
  const { from, cause, detail, startedAt } = stop;
  return { ...record, from, cause, detail, startedAt };
}
