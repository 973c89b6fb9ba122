/**
 * The CIB edits that commands make, as pure functions on the XML document. They use different IDs from the
 * compiled policy, so that neither overwrites the other.
 */
import { type CibModel, promotionScoreAttribute } from "@bulkhead/core/mscs";
import { child, element, type XmlElement } from "../xml.ts";
import { groupNameOf, groupParts, hasTwoPrimaries, isPromotable, isSameKind, metaOf } from "./group-parts.ts";
import { haltedMarker, runtimeSetId } from "./runtime-state.ts";
import { idOf, recordedObjects, sectionItems } from "./sections.ts";
import { cibSections } from "./write.ts";

/** Node attribute: "keep" while the node is paused and keeps its groups. */
export const pauseAttribute = "bulkhead-pause";
const pausePrefix = "bulkhead-run-pause-";
/** ID prefix of pin constraints. */
export const movePrefix = "bulkhead-run-move-";

/**
 * `by` is the node whose agent runs the move. Pacemaker ignores the pin after `untilMs` (epoch milliseconds).
 */
export interface Pin {
  by: string;
  group: string;
  to: string;
  untilMs: number;
}

/** Pins a group to a node. The pin expires, so it cannot stay in effect forever if its agent crashes. */
export function withPin(cib: XmlElement, { by, group, to, untilMs }: Pin): XmlElement {
  const pins = movableParts(cib, group).map((part) => {
    const id = `${movePrefix}${by}-${idOf(part)}`;
    const rule = element(
      "rule",
      { id: `${id}-rule`, score: "INFINITY", "boolean-op": "and", ...roleOf(cib, part) },
      [
        isNode(id, to),
        element("date_expression", { id: `${id}-end`, operation: "lt", end: cibTime(untilMs) }),
        ...(isPromotable(part) ? [hasPromotionScore(id, part)] : []),
      ],
    );
    return element("rsc_location", { id, rsc: idOf(part) }, [rule]);
  });
  return withConstraints(cib, pins);
}

/** The parts of a group that run on its owner. Of a replicated resource, that is only the primary. */
function movableParts(cib: XmlElement, group: string): XmlElement[] {
  return groupParts(cib, group).filter(
    (part) => part.name !== "clone" || (isPromotable(part) && !hasTwoPrimaries(part)),
  );
}

/** CIB schemas before 3.7, which an adopted pair may have, know only the old name of the role. */
function roleOf(cib: XmlElement, part: XmlElement): Record<string, string> {
  const isOld = /^pacemaker-([12]\.|3\.[0-6]$)/.test(cib.attributes["validate-with"] ?? "");
  return isPromotable(part) ? { role: isOld ? "Master" : "Promoted" } : {};
}

function isNode(id: string, node: string): XmlElement {
  return element("expression", { id: `${id}-node`, attribute: "#uname", operation: "eq", value: node });
}

/** Pacemaker adds a location score to the promotion score, so a pin alone would promote a stale replica. */
function hasPromotionScore(id: string, clone: XmlElement): XmlElement {
  const attribute = promotionScoreAttribute(primitiveIds(clone)[0] ?? "");
  return element("expression", { id: `${id}-score`, attribute, operation: "gt", value: "0", type: "number" });
}

function withConstraints(cib: XmlElement, added: readonly XmlElement[]): XmlElement {
  const ids = new Set(added.map(idOf));
  return withItems(cib, "constraints", (items) => [
    ...items.filter((item) => !ids.has(idOf(item))),
    ...added,
  ]);
}

/** Removes one agent's pins for a group, or for all groups if `group` is null. */
export function withoutPins(cib: XmlElement, by: string, group: string | null): XmlElement {
  const prefix = `${movePrefix}${by}-`;
  const own = group === null ? null : [group, ...groupParts(cib, group).map(idOf)];
  const isGone = (id: string) => id.startsWith(prefix) && (own?.includes(id.slice(prefix.length)) ?? true);
  return withItems(cib, "constraints", (items) => items.filter((item) => !isGone(idOf(item))));
}

/**
 * Removes the halted marker from a group, or from all groups if `group` is null, so that they can come online
 * again.
 */
export function withoutHalt(cib: XmlElement, group: string | null): XmlElement {
  return withItems(cib, "resources", (items) =>
    items.map((item) =>
      (group === null || groupNameOf(item) === group) && metaOf(item, haltedMarker) !== null
        ? withoutMeta(item, ["target-role", haltedMarker])
        : item,
    ),
  );
}

/** Takes a group offline and marks it as halted by its failover limit. `atS` is in epoch seconds. */
export function withHalt(cib: XmlElement, group: string, atS: number): XmlElement {
  return withItems(cib, "resources", (items) =>
    items.map((item) => {
      if (groupNameOf(item) !== group) return item;
      const free = withoutMeta(item, ["target-role", haltedMarker]);
      return withRuntimeAttribute(
        withRuntimeAttribute(free, "target-role", "Stopped"),
        haltedMarker,
        String(atS),
      );
    }),
  );
}

/** Sets or clears the offline state of one group or resource. Other resources are not affected. */
export function withOffline(cib: XmlElement, id: string, isOffline: boolean): XmlElement {
  const change = (item: XmlElement): XmlElement => {
    const free = withoutMeta(item, ["target-role", haltedMarker]);
    if (idOf(item) !== id && groupNameOf(item) !== id) {
      // Other tools stop a cloned resource through its clone.
      const isItsClone = !isOffline && item.name === "clone" && primitiveIds(item).includes(id);
      const outer = isItsClone ? free : item;
      return { ...outer, children: outer.children.map(change) };
    }
    return isOffline ? withRuntimeAttribute(free, "target-role", "Stopped") : free;
  };
  return withItems(cib, "resources", (items) => items.map(change));
}

/** Bans a resource from both nodes and keeps Pacemaker from probing it, until it is deleted. */
export function withoutProbes(cib: XmlElement, rsc: string): XmlElement {
  const id = `bulkhead-run-remove-${rsc}`;
  const anyNode = element("expression", { id: `${id}-node`, attribute: "#uname", operation: "defined" });
  const rule = element("rule", { id: `${id}-rule`, score: "-INFINITY" }, [anyNode]);
  const ban = element("rsc_location", { id, rsc, "resource-discovery": "never" }, [rule]);
  return withConstraints(cib, [ban]);
}

/**
 * IDs of the Bulkhead-managed groups and resources that are no longer in the model. A resource whose `runs`
 * changes counts too, because its instances must not be mistaken for the new ones.
 */
export function removedIds(live: XmlElement, model: CibModel): string[] {
  const recorded = recordedObjects(live);
  const owned = sectionItems(live, "resources").filter(
    (item) => recorded.has(idOf(item)) && (item.name === "group" || groupNameOf(item) !== idOf(item)),
  );
  const parts = new Map(
    cibSections(model).resources.flatMap((part) => primitiveIds(part).map((id) => [id, part] as const)),
  );
  return [...new Set(owned.map(groupNameOf))].flatMap((group) => {
    if (![...parts.values()].some((part) => groupNameOf(part) === group)) return [group];
    return groupParts(live, group).flatMap((old) =>
      primitiveIds(old).filter((id) => !isSameKind(old, parts.get(id))),
    );
  });
}

/** True if the element itself is set to offline. Its group's setting is ignored. */
export function isSetOffline(cib: XmlElement, id: string): boolean {
  const found = sectionItems(cib, "resources")
    .flatMap((item) => [item, ...item.children])
    .filter((item) => idOf(item) === id || groupNameOf(item) === id);
  return found.length > 0 && found.every((item) => metaOf(item, "target-role") === "Stopped");
}

/** IDs of a group's resources, including those that run on both nodes. Empty if the group does not exist. */
export function memberIds(cib: XmlElement, group: string): string[] {
  return groupParts(cib, group).flatMap(primitiveIds);
}

function primitiveIds({ children }: XmlElement): string[] {
  return children.filter((item) => item.name === "primitive").map(idOf);
}

/**
 * Sets a permanent node attribute, or removes it if the value is null. Does nothing if the node is not in the
 * CIB.
 */
export function withNodeAttribute(
  cib: XmlElement,
  node: string,
  pair: { name: string; value: string | null },
): XmlElement {
  return withItems(cib, "nodes", (items) =>
    items.map((item) => {
      if (item.attributes["uname"] !== node) return item;
      const target = element("instance_attributes", { id: `nodes-${idOf(item)}` });
      return { ...item, children: withPair(item.children, target, pair) };
    }),
  );
}

/** True if the node has this permanent attribute. */
export function hasNodeAttribute(
  cib: XmlElement,
  node: string,
  pair: { name: string; value: string },
): boolean {
  const found = sectionItems(cib, "nodes").find((item) => item.attributes["uname"] === node);
  const pairs = (found?.children ?? []).flatMap((set) => set.children);
  return pairs.some(
    ({ attributes }) => attributes["name"] === pair.name && attributes["value"] === pair.value,
  );
}

/** Bans groups from a node, in addition to the existing bans. Their replicas and copies keep running there. */
export function withBans(cib: XmlElement, node: string, groups: readonly string[]): XmlElement {
  const bans = groups
    .flatMap((group) => movableParts(cib, group))
    .map((part) => {
      const [id, rsc] = [`${pausePrefix}${node}-${idOf(part)}`, idOf(part)];
      return element("rsc_location", { id, rsc, node, score: "-INFINITY", ...roleOf(cib, part) });
    });
  return withConstraints(cib, bans);
}

/** True if a pause keeps the group from moving to the node. */
export function isBanned(cib: XmlElement, node: string, group: string): boolean {
  const bans = sectionItems(cib, "constraints").filter((item) => isBan(item, node));
  return movableParts(cib, group).every((part) =>
    bans.some(({ attributes }) => attributes["rsc"] === idOf(part)),
  );
}

/** Removes the bans that a pause added for a node. */
export function withoutBans(cib: XmlElement, node: string): XmlElement {
  return withItems(cib, "constraints", (items) => items.filter((item) => !isBan(item, node)));
}

/** Sets a cluster property, replacing it in any property set. A null value removes it. */
export function withProperty(cib: XmlElement, name: string, value: string | null): XmlElement {
  const target = element("cluster_property_set", { id: "cib-bootstrap-options" });
  return withItems(cib, "crm_config", (sets) => withPair(sets, target, { name, value }));
}

/** Removes the name from all sets. Unless the value is null, adds the pair to `target`, which is appended if it is missing. */
function withPair(
  sets: readonly XmlElement[],
  target: XmlElement,
  { name, value }: { name: string; value: string | null },
): XmlElement[] {
  const setId = idOf(target);
  const free = sets.map((set) => ({ ...set, children: set.children.filter(isNot(name)) }));
  if (value === null) return free;
  const pair = element("nvpair", { id: `${setId}-${name}`, name, value });
  const complete = free.some((set) => idOf(set) === setId) ? free : [...free, target];
  return complete.map((set) => (idOf(set) === setId ? { ...set, children: [...set.children, pair] } : set));
}

function withoutMeta(item: XmlElement, names: readonly string[]): XmlElement {
  const strip = (set: XmlElement) =>
    set.name === "meta_attributes"
      ? { ...set, children: set.children.filter((pair) => names.every((name) => isNot(name)(pair))) }
      : set;
  const isEmpty = (set: XmlElement) => idOf(set) === runtimeSetId(item) && set.children.length === 0;
  return { ...item, children: item.children.map(strip).filter((set) => !isEmpty(set)) };
}

/** A new set goes first, because the schema requires a group's attribute sets to precede its members. */
function withRuntimeAttribute(item: XmlElement, name: string, value: string): XmlElement {
  const setId = runtimeSetId(item);
  const pair = element("nvpair", { id: `${setId}-${name}`, name, value });
  const exists = item.children.some((set) => idOf(set) === setId);
  const children = exists
    ? item.children.map((set) => (idOf(set) === setId ? { ...set, children: [...set.children, pair] } : set))
    : [element("meta_attributes", { id: setId }, [pair]), ...item.children];
  return { ...item, children };
}

/** Changes the items of one section of the configuration. */
export function withItems(
  cib: XmlElement,
  section: string,
  change: (items: XmlElement[]) => XmlElement[],
): XmlElement {
  const configuration = child(cib, "configuration");
  if (configuration === undefined) return cib;
  const children = configuration.children.map((item) =>
    item.name === section ? { ...item, children: change(item.children) } : item,
  );
  const changed = { ...configuration, children };
  return { ...cib, children: cib.children.map((item) => (item === configuration ? changed : item)) };
}

function isBan(item: XmlElement, node: string): boolean {
  return idOf(item).startsWith(pausePrefix) && item.attributes["node"] === node;
}

function isNot(name: string): (pair: XmlElement) => boolean {
  return (pair) => pair.attributes["name"] !== name;
}

/** Formats a timestamp the way Pacemaker does, with one-second resolution. */
export function cibTime(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 19).replace("T", " ")}Z`;
}
