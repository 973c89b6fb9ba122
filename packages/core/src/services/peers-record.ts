/**
 * Completes a node's record of a failover from its peer's. A node learns of its peer's steps only from a later view, which can be
 * seconds late, and never of its peer's commands.
 */

import type { FailoverRecord } from "../mscs/history/failovers.ts";
import { isSameStep } from "../mscs/history/steps.ts";

/** A node that was down may reuse the ID of a failover that it missed. */
const sameFailoverMs = 30_000;

/** Dates `reporter`'s record from the first step that either node saw, to the last step of the new owner. All times share one clock. */
export function withPeersRecord(
  record: FailoverRecord,
  peerRecords: readonly FailoverRecord[],
  reporter: string,
): FailoverRecord {
  const peers = peerRecords.find(
    ({ id, startedAt }) => id === record.id && Math.abs(startedAt - record.startedAt) <= sameFailoverMs,
  );
  if (!peers) return record;
  const isPeerOwner = record.outcome === "online" && record.to !== reporter;
  const endedAt = (isPeerOwner ? ownersEnd(record, peers) : null) ?? record.endedAt;
  const { detail } = peers.by !== undefined && peers.cause === record.cause ? peers : record;
  return { ...record, detail, startedAt: Math.min(record.startedAt, peers.startedAt), endedAt };
}

/** Null if the owner has not reported all of its steps yet. */
function ownersEnd({ to, steps }: FailoverRecord, owners: FailoverRecord): number | null {
  if (owners.outcome === "online") return owners.endedAt;
  const starts = steps.filter(({ node }) => node === to);
  const hasAll = starts.every((step) => owners.steps.some((other) => isSameStep(other, step)));
  return starts.length > 0 && hasAll ? (owners.steps.at(-1)?.at ?? null) : null;
}
