/**
 * Runtime state set by commands: offline, unmanaged, and halted by the failover limit. Pacemaker stores it in
 * the CIB as meta attributes. It is not part of the policy, so writing a policy preserves it and it does not
 * count as drift.
 */
import type { CibModel } from "@bulkhead/core/mscs";
import { element, type XmlElement } from "../xml.ts";
import { metaOf } from "./group-parts.ts";

/**
 * ID prefix of constraints created by commands, such as a pause. They are never reported as foreign or
 * removed by a policy.
 */
export const runtimePrefix = "bulkhead-run-";

/** Marks a group that exceeded its failover limit, with the time in epoch seconds. Bringing the group online removes it. */
export const haltedMarker = "bulkhead-halted";

const runtimeAttributes: readonly string[] = ["target-role", "is-managed", "maintenance", haltedMarker];

/** Strips the runtime state from an element and its members. */
export function withoutRuntimeState(item: XmlElement): XmlElement {
  const children = item.children.flatMap((part) => {
    if (part.name === "primitive") return [withoutRuntimeState(part)];
    if (part.name !== "meta_attributes") return [part];
    const pairs = part.children.filter((pair) => !isRuntimeAttribute(pair));
    // A set that contained only runtime state was created by a command.
    return pairs.length === 0 && part.children.length > 0 ? [] : [{ ...part, children: pairs }];
  });
  return { ...item, children };
}

/** Copies the runtime state of a live group or resource to its new definition. */
export function keepRuntimeState(live: XmlElement, item: XmlElement): XmlElement {
  const members = new Map(live.children.map((part) => [part.attributes["id"], part]));
  const children = item.children.map((part) => {
    const old = members.get(part.attributes["id"]);
    return part.name === "primitive" && old !== undefined ? keepRuntimeState(old, part) : part;
  });
  return withRuntimeSet({ ...item, children }, runtimePairsOf(live));
}

/** Gives a new part of a group the runtime state that all its other parts have, such as offline. */
export function withGroupState([first, ...others]: readonly XmlElement[], item: XmlElement): XmlElement {
  const set = runtimeSetId(item);
  const shared = (first ? runtimePairsOf(first) : [])
    .map(({ attributes: { name = "", value = "" } }) => ({ id: `${set}-${name}`, name, value }))
    .filter(({ name, value }) => others.every((other) => metaOf(other, name) === value));
  return withRuntimeSet(
    item,
    shared.map((pair) => element("nvpair", pair)),
  );
}

function runtimePairsOf(item: XmlElement): XmlElement[] {
  return item.children
    .filter(({ name }) => name === "meta_attributes")
    .flatMap(({ children }) => children.filter(isRuntimeAttribute));
}

/** Sets new groups and clones to offline if they do not start automatically. */
export function withInitialState(model: CibModel): (item: XmlElement) => XmlElement {
  const offline = new Set(
    [...model.groups, ...(model.clones ?? [])].filter((item) => item.startsOffline).map(({ id }) => id),
  );
  return (item) => {
    if (!offline.has(item.attributes["id"] ?? "")) return item;
    const pair = { id: `${runtimeSetId(item)}-target-role`, name: "target-role", value: "Stopped" };
    return withRuntimeSet(item, [element("nvpair", pair)]);
  };
}

/** ID of the attribute set that `crm_resource --meta` creates and reads. */
export function runtimeSetId(item: XmlElement): string {
  return `${item.attributes["id"] ?? ""}-meta_attributes`;
}

/** The set goes first, because the schema requires a group's attribute sets to precede its members. */
function withRuntimeSet(item: XmlElement, runtimePairs: XmlElement[]): XmlElement {
  if (runtimePairs.length === 0) return item;
  const set = element("meta_attributes", { id: runtimeSetId(item) }, runtimePairs);
  return { ...item, children: [set, ...item.children] };
}

function isRuntimeAttribute(pair: XmlElement): boolean {
  return pair.name === "nvpair" && runtimeAttributes.includes(pair.attributes["name"] ?? "");
}
