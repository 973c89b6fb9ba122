/** Orders a node's reports against its results. See docs/internals/evidence.md. */
import * as z from "zod";
import { count, idText } from "../fleet/schema-parts.ts";

export const stampSchema = z.object({
  /** Differs after every boot, and after every restart of the agent. */
  boot: idText,
  /** The number of results that the agent had given in this boot when it began to read. */
  sequence: count,
  /** The policy that was in effect then; 0 if none was. */
  generation: count,
  /** The CIB's or the cluster's epoch that it found. Null in a result, and outside a cluster. */
  epoch: z.string().max(64).nullable(),
});
export type Stamp = z.infer<typeof stampSchema>;

/** Whether a report with this stamp shows a result's effect. If their boots differ, the report must be the later one. */
export function covers(report: Stamp | null, result: Stamp): boolean {
  if (report === null) return false;
  return report.boot === result.boot
    ? report.sequence >= result.sequence
    : report.generation >= result.generation;
}

/**
 * `state` is what an agent can read at once. `health` also runs its probes, or checks a pair's prerequisites. The probes leave a server a
 * moment to finish a reload, except with `health-now`.
 */
export type Depth = "state" | "health" | "health-now";

export function unconfirmedText(node: string): string {
  return `Unconfirmed: ${node} has not reported the result. Check its state before you repeat the command.`;
}
