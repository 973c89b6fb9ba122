/** A limited role cannot choose where backups go: that machine and its repositories may serve other pairs. What is deployed can stay. */
import { getOwn, isSameJson, type Refusal, serviceId } from "@bulkhead/core/fleet";
import { outOfScope, type RoleScope } from "@bulkhead/core/people";
import type { Intent, MscsIntent } from "@bulkhead/core/plan";

function placeOf(group: MscsIntent["groups"][string] | undefined): unknown[] | null {
  const { machine, directory, stanza, s3 } = group?.backup ?? {};
  return machine ? [machine, directory ?? null, stanza ?? null, s3 ?? null] : null;
}

export function foreignBackups(wanted: Intent, deployed: Intent, own: RoleScope): Refusal[] {
  return Object.entries(wanted.mscs).flatMap(([pair, { groups }]) =>
    Object.entries(groups).flatMap(([name, group]) => {
      const [place, old] = [placeOf(group), placeOf(getOwn(getOwn(deployed.mscs, pair)?.groups, name))];
      return place === null || isSameJson(place, old)
        ? []
        : outOfScope(
            own,
            `Choosing where ${serviceId(pair, name)} is backed up takes an admin of the whole fleet`,
          );
    }),
  );
}
