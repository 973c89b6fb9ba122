/** Finds the resources and links that prevent a takeover without fencing. */
import type { MscsGroup } from "../types.ts";

type Group = Pick<MscsGroup, "name" | "resources" | "dependsOn" | "runsWith">;

/** `resource`: another resource of its group. `dependent`: a group that depends on it. `link`: a group that its own is tied to. */
export interface TermObstacle {
  kind: "resource" | "dependent" | "link";
  name: string;
}

/** Each of these could run on both nodes at once, or would make the database wait after all. */
export function termObstacles(database: string, group: Group, groups: readonly Group[]): TermObstacle[] {
  const { resources, dependsOn = [], runsWith = [] } = group;
  const others = resources.filter(({ name, type }) => name !== database && type !== "ipAddress");
  const dependents = groups.filter((other) => other.dependsOn?.includes(group.name));
  return [
    ...others.map(({ name }): TermObstacle => ({ kind: "resource", name })),
    ...dependents.map(({ name }): TermObstacle => ({ kind: "dependent", name })),
    ...[...dependsOn, ...runsWith].map((name): TermObstacle => ({ kind: "link", name })),
  ];
}
