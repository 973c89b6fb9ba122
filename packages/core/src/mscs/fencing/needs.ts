/** Which groups wait for fencing before a takeover, and which need only the witness (docs/internals/decisions/0024). */
import type { MscsPolicy, MscsResource } from "../types.ts";

interface Group {
  resources: readonly MscsResource[];
  waitForFencing?: boolean | undefined;
}

export function usesWitnessTerm(resource: MscsResource): boolean {
  return resource.type === "replicatedPostgresql" && resource.waitForFencing === false;
}

/** In a split, the witness's vote goes to the node that runs the primary of such a group. */
export function hasReplicatedDatabase({ resources }: Group): boolean {
  return resources.some(({ type }) => type === "replicatedPostgresql");
}

/** The planner allows only addresses beside such a database. */
export function hasWitnessTerm({ resources }: Group): boolean {
  return resources.some(usesWitnessTerm);
}

export function waitsForFencing(group: Group): boolean {
  return group.waitForFencing !== false && !hasWitnessTerm(group);
}

/** A pair without groups needs fencing for those that it will get. */
export function needsFencing(groups: readonly Group[]): boolean {
  return groups.length === 0 || groups.some(waitsForFencing);
}

/** An adopted pair has its own devices. */
export function lacksFencing({ engine, fencing }: Pick<MscsPolicy, "engine" | "fencing">): boolean {
  return engine === "made" && fencing === null;
}
