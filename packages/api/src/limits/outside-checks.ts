/** A limited role cannot make other machines connect or read files for its outside checks. What is deployed can stay. */
import { findName, type Refusal } from "@bulkhead/core/fleet";
import { outOfScope, type RoleScope } from "@bulkhead/core/people";
import { type Intent, observerFilesOf, observersOf, servicesIn } from "@bulkhead/core/plan";

export function foreignChecks(wanted: Intent, deployed: Intent, own: RoleScope): Refusal[] {
  const before = new Map(servicesIn(deployed).map((service) => [service.id, service]));
  return servicesIn(wanted).flatMap((service) => {
    const [old, observers] = [before.get(service.id) ?? {}, observersOf(service)];
    const others = observers.filter((node) => findName(own.nodes, node) === null);
    const added = others.find((node) => findName(observersOf(old), node) === null);
    if (added !== undefined) return outOfScope(own, `Observer ${added} is not in any of your clusters`);
    if (observers.length > 0 && others.length === 0) return [];
    // Without named observers, all nodes of the other tier read the files.
    const hasSameReaders = observers.length > 0 || observersOf(old).length === 0;
    const file = observerFilesOf(service).find(
      (each) => !(hasSameReaders && observerFilesOf(old).includes(each)),
    );
    return file === undefined
      ? []
      : outOfScope(own, `The outside check of ${service.id} would read ${file} on nodes outside your role`);
  });
}
