/**
 * Moves the resources of a hand-written CIB into the groups and clones that a policy has for them. Pacemaker tracks
 * a resource by the ID of its primitive, so none of this restarts anything.
 */
import { type CibModel, cloneGroupMeta, cloneId, isTrue, newGroupMeta } from "@bulkhead/core/mscs";
import { child, childrenNamed, element, type XmlElement } from "../xml.ts";
import { valuesIn, valuesOf, withValues } from "./attribute-sets.ts";
import { isClone, roleOf } from "./read-resources.ts";
import { descendants, idOf, recordedObjects, sectionItems, withSection } from "./sections.ts";
import { cloneProblem, primitivesIn, whyUnsupported } from "./unsupported-resources.ts";

/** Only changes resources that Bulkhead does not own yet. */
export function withLayoutOf(live: XmlElement, model: CibModel): XmlElement {
  const cloned = new Set(model.clones?.map(({ primitive }) => primitive.id));
  const isWanted = (clone: XmlElement) => primitivesIn(clone).every((item) => cloned.has(idOf(item)));
  const owned = recordedObjects(live);
  let cib = clonedGroups(live).filter(isWanted).reduce(withSplitGroup, live);
  for (const { id, members } of model.groups) {
    const resources = sectionItems(cib, "resources");
    const isMember = (item: XmlElement) =>
      item.name === "primitive" && members.some((one) => one.id === idOf(item));
    const isFree = (item: XmlElement) =>
      !owned.has(idOf(item)) && !model.groups.some((one) => one.id === idOf(item));
    const former = resources.find(
      (item) => item.name === "group" && isFree(item) && item.children.some(isMember),
    );
    if (former && !resources.some((item) => idOf(item) === id || isMember(item)))
      cib = withGroupRenamed(cib, idOf(former), id);
    cib = withMembers(cib, id, resources.filter(isMember));
  }
  return cib;
}

/** Moves single resources into a group, which is created if needed. */
function withMembers(cib: XmlElement, id: string, loose: readonly XmlElement[]): XmlElement {
  const [head] = loose;
  if (head === undefined) return cib;
  return withSection(cib, "resources", (items) => {
    const meta = newGroupMeta(valuesOf(head, "meta_attributes"));
    const group =
      items.find((item) => idOf(item) === id) ??
      withValues(element("group", { id }), "meta_attributes", meta);
    const place = items.includes(group) ? group : head;
    const joined = { ...group, children: [...group.children, ...loose] };
    return items.flatMap((item) => (item === place ? joined : loose.includes(item) ? [] : item));
  });
}

const referenceAttributes = ["rsc", "with-rsc", "first", "then", "reference"];
const isReference = ({ name }: XmlElement) => name === "resource_ref" || name === "obj_ref";

function referringSections(cib: XmlElement): XmlElement[] {
  return ["constraints", "tags", "acls"].flatMap((section) => sectionItems(cib, section));
}

function namesResource(item: XmlElement, id: string): boolean {
  return (isReference(item) ? ["id"] : referenceAttributes).some((name) => item.attributes[name] === id);
}

function withAttributes(
  item: XmlElement,
  names: readonly string[],
  [from, to]: [string, string],
): XmlElement {
  const entries = Object.entries(item.attributes).map(([name, value]) => [
    name,
    value === from && names.includes(name) ? to : value,
  ]);
  return { ...item, attributes: Object.fromEntries(entries) as Record<string, string> };
}

/** Constraints, tags and ACLs follow the group. */
export function withGroupRenamed(cib: XmlElement, from: string, to: string): XmlElement {
  const rename = (item: XmlElement): XmlElement => {
    const names = item.name === "group" || isReference(item) ? ["id"] : referenceAttributes;
    return { ...withAttributes(item, names, [from, to]), children: item.children.map(rename) };
  };
  return {
    ...cib,
    children: cib.children.map((item) => (item.name === "configuration" ? rename(item) : item)),
  };
}

/** The cloned groups that behave the same as a chain of single clones. */
export function clonedGroups(cib: XmlElement): XmlElement[] {
  const references = referringSections(cib).flatMap(descendants);
  const isOptIn = !isTrue(valuesIn(sectionItems(cib, "crm_config"))["symmetric-cluster"] ?? "true");
  return sectionItems(cib, "resources").filter((clone) => {
    const group = isClone(clone) ? child(clone, "group") : undefined;
    if (group === undefined || (cloneProblem(clone) ?? whyUnsupported(group)) !== null) return false;
    const members = childrenNamed(group, "primitive");
    const isNamed = (part: XmlElement) => references.some((item) => namesResource(item, idOf(part)));
    if (members.length === 0 || isNamed(group)) return false;
    if (members.length === 1) return true;
    const isPromotable = clone.name === "master" || isTrue(valuesOf(clone, "meta_attributes")["promotable"]);
    const isOrdered = isTrue(valuesOf(group, "meta_attributes")["ordered"] ?? "true");
    const uses = references.filter((item) => namesResource(item, idOf(clone)));
    return !isPromotable && isOrdered && !isOptIn && !members.some(isNamed) && uses.every(canFollowSplit);
  });
}

function canFollowSplit({ name, attributes }: XmlElement): boolean {
  const actions = [attributes["first-action"], attributes["then-action"]];
  if (name === "rsc_order") return actions.every((action) => action !== "stop" && action !== "demote");
  if (name === "rsc_location") return attributes["resource-discovery"] === undefined;
  return name === "rsc_colocation" && roleOf(attributes["rsc-role"]) === "Started";
}

/**
 * The last clone keeps the ID, because others wait for the whole group. What the group itself needs moves to the
 * first clone.
 */
export function withSplitGroup(cib: XmlElement, clone: XmlElement): XmlElement {
  const group = child(clone, "group") ?? clone;
  const members = childrenNamed(group, "primitive");
  // The group's values override the clone's.
  const sets = [...group.children, ...clone.children].filter(
    ({ name }) => name !== "primitive" && name !== "group",
  );
  const clones = members.map((member, index) => {
    const isLast = index === members.length - 1;
    const id = isLast ? idOf(clone) : cloneId(idOf(member));
    const own = isLast ? sets : sets.map((set) => copied(set, id));
    return withValues(element(clone.name, { ...clone.attributes, id }, [...own, member]), "meta_attributes", {
      ...(members.length > 1 && { [cloneGroupMeta]: idOf(group) }),
      ...(index > 0 && { interleave: "true" }),
      ordered: valuesOf(clone, "meta_attributes")["ordered"] ?? null,
      collocated: null,
    });
  });
  const ids = clones.map(idOf);
  const links = ids.slice(1).flatMap((id, index) => chainLink(id, ids[index] ?? ""));
  const split = withSection(cib, "resources", (items) =>
    items.flatMap((item) => (idOf(item) === idOf(clone) ? clones : item)),
  );
  return withSection(split, "constraints", (items) => [
    ...items.map((item) => withAttributes(item, ["rsc", "then"], [idOf(clone), ids[0] ?? ""])),
    ...links,
  ]);
}

function copied(item: XmlElement, owner: string): XmlElement {
  const id = item.attributes["id"] === undefined ? {} : { id: `${owner}.${idOf(item)}` };
  const children = item.children.map((part) => copied(part, owner));
  return element(item.name, { ...item.attributes, ...id }, children);
}

function chainLink(user: string, used: string): XmlElement[] {
  // Built from entries, because an object literal with a `then` property looks like a thenable.
  const order = new Map([
    ["id", `${user}.split-order`],
    ["first", used],
    ["then", user],
  ]);
  return [
    element("rsc_order", Object.fromEntries(order)),
    element("rsc_colocation", { id: `${user}.split-with`, rsc: user, "with-rsc": used, score: "INFINITY" }),
  ];
}
