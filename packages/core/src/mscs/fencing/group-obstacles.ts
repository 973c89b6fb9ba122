/** Finds what keeps a group from setting `waitForFencing: false`, and the groups whose failover depends on fencing. */
import { prerequisiteGroups } from "../commands/group-links.ts";
import { holdsSharedDisk, resourceType } from "../resources/types.ts";
import type { MscsGroup, MscsResource } from "../types.ts";
import { waitsForFencing } from "./needs.ts";
import type { TermObstacle } from "./term-obstacles.ts";

type Group = Pick<
  MscsGroup,
  "name" | "resources" | "dependsOn" | "runsWith" | "startsAfter" | "waitForFencing"
>;

/** Stock resource agents for storage and databases. */
const dataAgents =
  /:(disk|filesystem|Filesystem|LVM|LVM-activate|Raid1|mdraid|ZFS|drbd|crypt|iSCSI\w+|exportfs|nfsserver|pgsql|pgsqlms|mysql|mariadb|galera|oracle|db2|VirtualDomain)$/;

function hasLastingData(resource: MscsResource): boolean {
  const { needsFencing, requires } = resourceType(resource.type);
  if (needsFencing || resource.type === "postgresql" || holdsSharedDisk(resource)) return true;
  if (resource.type === "ocf") return dataAgents.test(resource.agent);
  return requires.some(({ anyOf }) => anyOf.includes("filesystem"));
}

/** Pacemaker stops and starts tied groups in order, so one that waits for fencing makes the other wait too. */
export function groupObstacles(group: Group, groups: readonly Group[]): TermObstacle[] {
  const { resources, dependsOn = [], runsWith = [] } = group;
  const waiting = groups.filter((other) => other.name !== group.name && waitsForFencing(other));
  const dependents = waiting.filter((other) => other.dependsOn?.includes(group.name));
  const links = waiting.filter(({ name }) => [...dependsOn, ...runsWith].includes(name));
  return [
    ...resources.filter(hasLastingData).map(({ name }): TermObstacle => ({ kind: "resource", name })),
    ...dependents.map(({ name }): TermObstacle => ({ kind: "dependent", name })),
    ...links.map(({ name }): TermObstacle => ({ kind: "link", name })),
  ];
}

/** The groups that wait for fencing, or start after one that does. */
export function groupsBehindFencing(groups: readonly Group[]): string[] {
  const waiting = groups.filter(waitsForFencing).map(({ name }) => name);
  return groups
    .map(({ name }) => name)
    .filter((name) => [name, ...prerequisiteGroups({ groups }, name)].some((each) => waiting.includes(each)));
}
