/** The history of failovers: every change of a group's owner, with cause, steps and times. */
import * as z from "zod";
import { count, name, rows, sentence } from "../../fleet/schema-parts.ts";

/** Causes that earlier controllers would reject in `cause`, each with the nearest one that they know. */
const laterCauses = { "node-shutdown": "pause", "power-loss": "pair-start" } as const;
const laterCause = z.enum(["node-shutdown", "power-loss"]);

export const failover = z.object({
  /** The same on both nodes for the same failover: group and start time of the coordinator, as text. */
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
  /** Who ordered it; absent = nobody did, or nobody knows. */
  by: z.string().max(256).exactOptional(),
  from: name.nullable(),
  /** Null = it runs nowhere. */
  to: name.nullable(),
  startedAt: count,
  /** Null = still going on. */
  endedAt: count.nullable(),
  outcome: z.enum(["running", "online", "offline", "failed"]),
  steps: rows(z.object({ at: count, node: name.nullable(), text: sentence })),
});
export type FailoverRecord = z.infer<typeof failover>;
export type FailoverCause = FailoverRecord["cause"];

/** The record as an agent stores and reports it, so that earlier versions can read it. */
export function toReported(record: FailoverRecord): FailoverRecord {
  const { data } = laterCause.safeParse(record.cause);
  return data === undefined ? record : { ...record, cause: laterCauses[data], laterCause: data };
}

export function fromReported({ laterCause, ...record }: FailoverRecord): FailoverRecord {
  return { ...record, cause: laterCause ?? record.cause };
}
