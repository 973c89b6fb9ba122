/** What of a data plane is needed to sort connections into rules and buckets. */
import type { DataPlane } from "@bulkhead/core/wlbs";
import type { Sorting } from "./driver-types.ts";

/** Without the clients of extended affinity, of which there may be thousands. */
export function sortingOf({ generation, vips, rules, hashSeed }: DataPlane): Sorting {
  return {
    generation,
    vips: vips.map(({ address }) => address),
    rules: rules.map((rule) => ({ ...rule, sticky: null })),
    hashSeed,
  };
}
