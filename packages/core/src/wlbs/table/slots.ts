/** The slots of a distribution: the port rules, and then the workers, which are elected like single-host rules. */
import type { PortRule, WlbsPolicy } from "../types.ts";

export type Slot = Pick<
  PortRule,
  "name" | "mode" | "affinity" | "weights" | "priorities" | "probe" | "failback"
>;

/** The kernel gets only the port rules, so a worker's slot affects no packet. */
export function slotsOf({ rules, workers }: WlbsPolicy): readonly Slot[] {
  if (!workers) return rules;
  const elected = workers.map(({ name, priorities, failback }): Slot => {
    return { name, mode: "single", affinity: "single", weights: [], priorities, probe: null, failback };
  });
  return [...rules, ...elected];
}
