/** The addresses that move with groups. */
import type { MscsGroup } from "../types.ts";

export function groupAddresses(groups: readonly MscsGroup[]): string[] {
  return groups.flatMap(({ resources }) =>
    resources.flatMap((resource) => (resource.type === "ipAddress" ? [resource.address] : [])),
  );
}
