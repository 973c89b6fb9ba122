/**
 * Merges the compiled sections into a live CIB. Objects that an admin or another tool added are preserved.
 */
import type { CibModel } from "@bulkhead/core/mscs";
import type { XmlElement } from "../xml.ts";
import { groupNameOf, groupParts, isPromotable } from "./group-parts.ts";
import { inLiveOrder, targetOf } from "./kept-settings.ts";
import { withRetiredFencing } from "./retired-fencing.ts";
import { keepRuntimeState, withGroupState, withInitialState } from "./runtime-state.ts";
import { descendants, recordedObjects, sectionItems, withSection } from "./sections.ts";
import type { CibSections } from "./write.ts";

export { recordedObjects, recordedProperty, sectionItems } from "./sections.ts";

/**
 * Returns the merged CIB. It keeps the epoch of `found`, so Pacemaker rejects it if the CIB has changed in the
 * meantime. State set by commands (`runtime-state.ts`) is preserved.
 */
export function mergeCib(found: XmlElement, model: CibModel): XmlElement {
  const { cib: live, sections: compiled } = targetOf(found, model);
  const sections = withRetiredFencing(compiled, live, model);
  const before = recordedObjects(live);
  const defaults = sections.defaultsSet === null ? [] : [sections.defaultsSet];
  const gone = removedResources(live, sections, before);
  // A constraint on a removed resource would make the whole configuration invalid.
  const kept = sectionItems(live, "constraints").flatMap((item) => withoutReferences(item, gone));
  const resources = withOwned(resourcesFor(live, model, sections), before)(sectionItems(live, "resources"));
  // Avoids creating an empty section, because an adopted pair may not have one.
  const optional = (section: string, owned: XmlElement[]) =>
    owned.length + sectionItems(live, section).length === 0
      ? []
      : [{ section, change: withOwned(owned, before) }];
  const merged = [
    { section: "crm_config", change: withOwned([sections.propertySet]) },
    { section: "rsc_defaults", change: withOwned(defaults) },
    { section: "resources", change: () => (model.keepsSettings ? inLiveOrder(resources, live) : resources) },
    { section: "constraints", change: () => withOwned(sections.constraints, before)(kept) },
    ...optional("fencing-topology", sections.fenceLevels),
    ...optional("alerts", sections.alerts),
  ].reduce((all, { section, change }) => withSection(all, section, change), live);
  return withSchema(merged);
}

/**
 * Bulkhead's resources. Existing ones keep their runtime state, a new part of a group gets that of its other
 * parts, and a new group gets its initial state.
 */
function resourcesFor(live: XmlElement, model: CibModel, sections: CibSections): XmlElement[] {
  const there = sectionItems(live, "resources");
  return sections.resources.map((item) => {
    const [id, primitive] = resourceIds(item);
    // Kept resources are edited in place, so they still have their state.
    if (model.keepsSettings && there.some((part) => part.attributes["id"] === id)) return item;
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
function withSchema(cib: XmlElement): XmlElement {
  const isOld = /^pacemaker-([12]\.|3\.[0-6]$)/.test(cib.attributes["validate-with"] ?? "");
  const isNew = ({ attributes }: XmlElement) =>
    "influence" in attributes ||
    ["role", "rsc-role", "with-rsc-role"].some((name) => /promoted$/i.test(attributes[name] ?? ""));
  return isOld && descendants(cib).some(isNew)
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

/** Removes resources from a constraint's sets. Returns nothing if it names one itself, or has no set left. */
function withoutReferences(item: XmlElement, gone: readonly string[]): XmlElement[] {
  const names = item.name === "resource_ref" ? ["id"] : ["rsc", "with-rsc", "first", "then"];
  if (names.some((name) => gone.includes(item.attributes[name] ?? ""))) return [];
  const children = item.children.flatMap((part) => withoutReferences(part, gone));
  return children.length === 0 && item.children.length > 0 ? [] : [{ ...item, children }];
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
