/** Schema of the adoption report for a pair that was set up outside Bulkhead. */
import * as z from "zod";
import { count, longValue, name, rows, sentence } from "../../fleet/schema-parts.ts";
import { mscsPolicy } from "../types.ts";

/** A CIB object and the effect that adoption has on it. */
const adoptionItem = z.object({
  /** For example `group web`, `primitive vip`, `rsc_location loc-1`. */
  object: longValue,
  /** How the object changes, or why it is left unchanged. */
  text: sentence,
});
export type AdoptionItem = z.infer<typeof adoptionItem>;

const adoption = z.object({
  pair: name,
  /** Objects that can be managed without changes. */
  asIs: rows(adoptionItem),
  /** Objects that Bulkhead would rewrite, with the changes. */
  changes: rows(adoptionItem),
  /** Unsupported objects. They are left unchanged and shown as foreign. */
  kept: rows(adoptionItem),
  /** Reasons why the pair cannot be adopted. Empty if it can. */
  obstacles: rows(sentence),
  /** `resources` excludes fence devices. Absent for drift. */
  counts: z.object({ resources: count, adopted: count, fenceDevices: count }).exactOptional(),
});

export type ItemLists = Pick<z.infer<typeof adoption>, "asIs" | "changes" | "kept">;

/** Short enough for the text of an item. */
export function listed(items: readonly string[]): string {
  const shown = items.slice(0, 12).map((item) => item.slice(0, 150));
  return shown.join(", ") + (items.length > shown.length ? ` and ${items.length - shown.length} more` : "");
}

export interface AdoptionReport extends z.infer<typeof adoption> {
  /**
   * The `mscs` section of a fleet file that describes the pair, as YAML. Empty if there is nothing to adopt.
   */
  fleetFile: string;
}

/** The agent's response. */
export const adoptionAnswer = adoption.extend({ policy: mscsPolicy.nullable() });
export type AdoptionFindings = z.infer<typeof adoptionAnswer>;
