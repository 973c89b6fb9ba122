/**
 * Merges the compiled sections into a live CIB. Objects that an admin or another tool added are preserved.
 */
import type { CibModel } from "@bulkhead/core/mscs";
import { child, element, type XmlElement } from "../xml.ts";
import { groupNameOf, groupParts, isPromotable } from "./group-parts.ts";
import { keepRuntimeState, withGroupState, withInitialState } from "./runtime-state.ts";
import { type CibSections, cibSections, objectsProperty, propertySetId } from "./write.ts";

/**
 * Returns the merged CIB. It keeps the epoch of `live`, so Pacemaker rejects it if the CIB has changed in the
 * meantime. State set by commands (`runtime-state.ts`) is preserved.
 */
export function mergeCib(live: XmlElement, model: CibModel): XmlElement {
  const sections = cibSections(model);
  const before = recordedObjects(live);
  const defaults = sections.defaultsSet === null ? [] : [sections.defaultsSet];
  const gone = removedResources(live, sections, before);
  const configuration = child(live, "configuration") ?? element("configuration", {});
  const kept = sectionItems(live, "constraints").filter(
    // A constraint on a removed resource would make the whole configuration invalid.
    (item) => !gone.some((id) => refersTo(item, id)),
  );
  // Avoids creating an empty section, because an adopted pair may not have one.
  const optional = (section: string, owned: XmlElement[]) =>
    owned.length + sectionItems(live, section).length === 0
      ? []
      : [{ section, change: withOwned(owned, before) }];
  const complete = [
    { section: "crm_config", change: withOwned([sections.propertySet]) },
    { section: "rsc_defaults", change: withOwned(defaults) },
    { section: "resources", change: withOwned(resourcesFor(live, model, sections), before) },
    { section: "constraints", change: () => withOwned(sections.constraints, before)(kept) },
    ...optional("fencing-topology", sections.fenceLevels),
    ...optional("alerts", sections.alerts),
  ].reduce((all, { section, change }) => withSection(all, section, change), configuration);
  return {
    ...withSchema(live, model),
    children: live.children.map((item) => (item.name === "configuration" ? complete : item)),
  };
}

/**
 * Bulkhead's resources. Existing ones keep their runtime state, a new part of a group gets that of its other
 * parts, and a new group gets its initial state.
 */
function resourcesFor(live: XmlElement, model: CibModel, sections: CibSections): XmlElement[] {
  const there = sectionItems(live, "resources");
  return sections.resources.map((item) => {
    const [id, primitive] = resourceIds(item);
    const siblings = groupParts(live, groupNameOf(item));
    // A clone keeps its state under a new ID. One whose `runs` changes was stopped only for this write.
    const old =
      item.name === "clone"
        ? there.find(
            (part) =>
              part.name === "clone" &&
              resourceIds(part)[1] === primitive &&
              isPromotable(part) === isPromotable(item),
          )
        : there.find((part) => part.attributes["id"] === id);
    if (old !== undefined) return keepRuntimeState(old, item);
    return siblings.length === 0 ? withInitialState(model)(item) : withGroupState(siblings, item);
  });
}

/**
 * The roles `Promoted` and `Unpromoted` and the attribute `influence` need schema 3.7, which an adopted pair may
 * not use yet. Its Pacemaker knows that schema, and accepts the older configuration under it.
 */
function withSchema(cib: XmlElement, { clones, colocations, gates = [] }: CibModel): XmlElement {
  const isOld = /^pacemaker-([12]\.|3\.[0-6]$)/.test(cib.attributes["validate-with"] ?? "");
  const isNeeded = clones !== undefined || colocations.length + gates.length > 0;
  return isOld && isNeeded
    ? { ...cib, attributes: { ...cib.attributes, "validate-with": "pacemaker-3.7" } }
    : cib;
}

/** Groups, members and fence devices that Bulkhead wrote earlier but that are no longer in the model. */
function removedResources(live: XmlElement, sections: CibSections, before: ReadonlySet<string>): string[] {
  const stays = new Set(sections.resources.flatMap(resourceIds));
  return sectionItems(live, "resources")
    .filter((item) => before.has(item.attributes["id"] ?? ""))
    .flatMap(resourceIds)
    .filter((id) => !stays.has(id));
}

function resourceIds(item: XmlElement): string[] {
  const members = item.children.filter(({ name }) => name === "primitive");
  return [item, ...members].flatMap(({ attributes }) => attributes["id"] ?? []);
}

function refersTo({ attributes }: XmlElement, id: string): boolean {
  return ["rsc", "with-rsc", "first", "then"].some((name) => attributes[name] === id);
}

/** The IDs that Bulkhead wrote earlier, as recorded in the CIB itself. */
export function recordedObjects(live: XmlElement): Set<string> {
  return new Set((recordedProperty(live, objectsProperty) ?? "").split(" ").filter((id) => id !== ""));
}

/** Reads a property from Bulkhead's own property set. Null if it is missing. */
export function recordedProperty(live: XmlElement, name: string): string | null {
  const set = sectionItems(live, "crm_config").find((item) => item.attributes["id"] === propertySetId);
  const pair = set?.children.find((item) => item.attributes["name"] === name);
  return pair?.attributes["value"] ?? null;
}

/** The elements of a configuration section. Empty if the section does not exist. */
export function sectionItems(live: XmlElement, section: string): XmlElement[] {
  return child(child(live, "configuration"), section)?.children ?? [];
}

/** All elements that Bulkhead owns, as a flat list for comparison. */
export function ownedElements(sections: CibSections): { section: string; item: XmlElement }[] {
  return [
    { section: "crm_config", item: sections.propertySet },
    ...(sections.defaultsSet === null ? [] : [{ section: "rsc_defaults", item: sections.defaultsSet }]),
    ...sections.resources.map((item) => ({ section: "resources", item })),
    ...sections.constraints.map((item) => ({ section: "constraints", item })),
    ...sections.fenceLevels.map((item) => ({ section: "fencing-topology", item })),
    ...sections.alerts.map((item) => ({ section: "alerts", item })),
  ];
}

function withSection(
  configuration: XmlElement,
  section: string,
  change: (items: XmlElement[]) => XmlElement[],
): XmlElement {
  const changed = element(section, {}, change(child(configuration, section)?.children ?? []));
  const exists = configuration.children.some((item) => item.name === section);
  const children = exists
    ? configuration.children.map((item) =>
        item.name === section ? { ...item, children: changed.children } : item,
      )
    : [...configuration.children, changed];
  return { ...configuration, children };
}

/**
 * Puts Bulkhead's elements first, in compiled order, followed by foreign ones in their existing order.
 * `before` holds the IDs that Bulkhead owned until now.
 */
function withOwned(
  owned: XmlElement[],
  before: ReadonlySet<string> = new Set(),
): (items: XmlElement[]) => XmlElement[] {
  const ids = new Set([...before, ...owned.map((item) => item.attributes["id"] ?? "")]);
  return (items) => [...owned, ...items.filter((item) => !ids.has(item.attributes["id"] ?? ""))];
}
