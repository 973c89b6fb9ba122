/** The role that prepares a new machine for a pair with these groups. */
import type { MachineRole } from "../fleet/index.ts";

export function roleOfNodes(groups: readonly { resources: readonly { type: string }[] }[]): MachineRole {
  const types = groups.flatMap(({ resources }) => resources.map(({ type }) => type));
  return types.includes("replicatedPostgresql") ? "postgresql" : "pair";
}
