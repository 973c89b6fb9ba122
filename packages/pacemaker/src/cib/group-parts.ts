/**
 * The CIB elements that make up a group: the Pacemaker group, and one clone for each resource that runs on
 * both nodes. Either may be missing.
 */
import { cloneGroupMeta } from "@bulkhead/core/mscs";
import { child, childrenNamed, type XmlElement } from "../xml.ts";

export function groupParts(cib: XmlElement, group: string): XmlElement[] {
  const items = child(child(cib, "configuration"), "resources")?.children ?? [];
  return items.filter((item) => groupNameOf(item) === group);
}

/** The group of a top-level element. One that Bulkhead did not write is a group of its own. */
export function groupNameOf(item: XmlElement): string {
  return (item.name === "clone" ? metaOf(item, cloneGroupMeta) : null) ?? item.attributes["id"] ?? "";
}

export function isPromotable(item: XmlElement): boolean {
  return item.name === "clone" && /^(true|yes|y|on|1)$/i.test(metaOf(item, "promotable") ?? "");
}

/** Such a clone is active on both nodes, so it doesn't move with its group. */
export function hasTwoPrimaries(item: XmlElement): boolean {
  return Number(metaOf(item, "promoted-max") ?? metaOf(item, "master-max")) > 1;
}

/** True if both are parts of one group, and both are Pacemaker groups, plain clones or promotable clones. */
export function isSameKind(a: XmlElement, b: XmlElement | undefined): boolean {
  return a.name === b?.name && isPromotable(a) === isPromotable(b) && groupNameOf(a) === groupNameOf(b);
}

export const metaOf = (item: XmlElement, name: string): string | null =>
  valueOf(item, "meta_attributes", name);

/** Looks up `name` in all attribute sets of the given kind. */
export function valueOf(item: XmlElement, kind: string, name: string): string | null {
  const pairs = childrenNamed(item, kind).flatMap((set) => childrenNamed(set, "nvpair"));
  return pairs.find((pair) => pair.attributes["name"] === name)?.attributes["value"] ?? null;
}
