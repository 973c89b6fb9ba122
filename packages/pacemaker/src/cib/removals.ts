/** Finds what ties the resources that stay to those that a new policy removes. */
import { type CibModel, ownedIds, primitivesOf } from "@bulkhead/core/mscs";
import { childrenNamed, type XmlElement } from "../xml.ts";
import { recordedObjects, sectionItems } from "./merge.ts";

/**
 * Our constraints that would stop a remaining resource together with a removed one, such as a group that used
 * to run beside a removed clone. The new policy no longer has them.
 */
export function linksToRemoved(live: XmlElement, model: CibModel): XmlElement[] {
  const [before, after] = [recordedObjects(live), new Set(ownedIds(model))];
  const wanted = new Set([...after, ...primitivesOf(model).map(({ id }) => id)]);
  const stays = new Map<string | undefined, boolean>();
  for (const part of sectionItems(live, "resources")) {
    const members = childrenNamed(part, "primitive").map(({ attributes }) => attributes["id"] ?? "");
    for (const id of members) stays.set(id, wanted.has(id));
    const own = part.attributes["id"] ?? "";
    stays.set(own, (wanted.has(own) && members.length === 0) || members.some((id) => wanted.has(id)));
  }
  return sectionItems(live, "constraints").filter(({ attributes }) => {
    const { id = "", first, then: next, rsc, "with-rsc": other, kind } = attributes;
    return (
      kind !== "Optional" &&
      before.has(id) &&
      stays.get(first ?? other) === false &&
      stays.get(next ?? rsc) === true
    );
  });
}
