/** Schemas for commands to a pair and for the operations that run them. */
import * as z from "zod";
import { count, idText, name, objectName, rows, sentence } from "../../fleet/schema-parts.ts";
import { mscsVerbs } from "./table.ts";

export const pairCommandSchema = z.object({
  verb: z.enum(mscsVerbs),
  /** The name of a resource has the form `group/resource`. */
  object: z.object({ kind: z.enum(["group", "resource", "node", "pair"]), name: objectName }),
  /** The destination of a move, or the node to promote. Null means the other node, or the only candidate. */
  to: name.nullable(),
  /** One of the verb's modes. Null means the first one. */
  mode: z.string().max(32).nullable(),
  /**
   * Seconds until the command ends with `timeout`. If null, it is derived from the resources' pending
   * timeouts.
   */
  deadlineS: count.nullable(),
});
export type PairCommand = z.infer<typeof pairCommandSchema>;

/** A running or finished command. Times are epoch milliseconds on the node that runs it. */
export const pairOperationSchema = z.object({
  id: idText,
  order: pairCommandSchema,
  /** The requester: a user, `policy` or `local`. */
  by: z.string().max(256),
  state: z.enum(["running", "done", "refused", "failed", "timeout"]),
  startedAt: count,
  deadlineAt: count,
  endedAt: count.nullable(),
  steps: rows(z.object({ at: count, text: sentence })),
  /** The result, or the condition that the operation is waiting for, in one sentence. */
  message: sentence,
  /** With the state `timeout`: the node has finished it, but no report has shown the result. */
  isUnconfirmed: z.literal(true).exactOptional(),
});
export type PairOperation = z.infer<typeof pairOperationSchema>;
