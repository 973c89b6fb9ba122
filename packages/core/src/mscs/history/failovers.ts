/** The history of failovers: every change of a group's owner, with cause, steps and times. */
import * as z from "zod";
import { count, name, rows, sentence } from "../../fleet/schema-parts.ts";
import { withStepEvents } from "../../stored/failover-steps.ts";

/** Causes that older controllers would reject in `cause`, mapped to the closest one they support. */
const laterCauses = { "node-shutdown": "pause", "power-loss": "pair-start" } as const;
const laterCause = z.enum(["node-shutdown", "power-loss"]);

export const failover = z.object({
  /** Identical on both nodes for the same failover. Built from the group name and a timestamp in the CIB. */
  id: z.string().min(1).max(256),
  group: name,
  cause: z.enum([
    "node-lost",
    "node-fenced",
    "resource-failed",
    "move",
    "pause",
    "failback",
    "quorum-lost",
    "offline-ordered",
    "online-ordered",
    "limit",
    "pair-start",
    "policy",
    "unknown",
    ...laterCause.options,
  ]),
  /** Only in an agent's report: replaces `cause`. */
  laterCause: laterCause.exactOptional(),
  /** One sentence, for example "db-1 was lost at 03:12:07 and fenced by db-2". */
  detail: sentence,
  /** The user who requested it. Absent if it was automatic or the user is unknown. */
  by: z.string().max(256).exactOptional(),
  from: name.nullable(),
  /** Null if the group is not running anywhere. */
  to: name.nullable(),
  startedAt: count,
  /** Null while the failover is in progress. */
  endedAt: count.nullable(),
  outcome: z.enum(["running", "online", "offline", "failed"]),
  steps: rows(
    z.object({
      at: count,
      node: name.nullable(),
      text: sentence,
      /** What happened, and to which resource or by which node. Absent only in a node's record from version 0.4 or earlier. */
      event: z.object({ code: name, subject: name.nullable() }).exactOptional(),
    }),
  ),
});
export type FailoverRecord = z.infer<typeof failover>;
export type FailoverCause = FailoverRecord["cause"];

/** Converts a record to the format that agents store and report, which older versions can read. */
export function toReported(record: FailoverRecord): FailoverRecord {
  const { data } = laterCause.safeParse(record.cause);
  return data === undefined ? record : { ...record, cause: laterCauses[data], laterCause: data };
}

export function fromReported({ laterCause, ...record }: FailoverRecord): FailoverRecord {
  return withStepEvents({ ...record, cause: laterCause ?? record.cause });
}
