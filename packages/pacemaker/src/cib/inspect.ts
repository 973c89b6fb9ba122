/**
 * Compares a live CIB with the compiled policy to find a policy mismatch, manual changes and foreign objects.
 */
import type { CibModel } from "@bulkhead/core/mscs";
import type { XmlElement } from "../xml.ts";
import { type Difference, flattenElement } from "./differences.ts";
import { targetOf } from "./kept-settings.ts";
import { ownedElements, recordedObjects, recordedProperty, sectionItems } from "./merge.ts";
import { runtimePrefix, withoutRuntimeState } from "./runtime-state.ts";
import { bookkeepingProperties, digestProperty, modelDigest } from "./write.ts";

export type { Difference } from "./differences.ts";

export interface CibInspection {
  /** `admin_epoch.epoch.num_updates`. */
  epoch: string;
  /** True if this is the policy that Bulkhead wrote last. */
  isSamePolicy: boolean;
  /** Manual changes to Bulkhead's objects, one line each. Only set if `isSamePolicy`. */
  drift: string[];
  /** The same changes in detail, with the written and the current value (null if missing). */
  differences: Difference[];
  /** Resources and constraints that Bulkhead did not write. */
  foreign: string[];
}

export function inspectCib(live: XmlElement, model: CibModel): CibInspection {
  const isSamePolicy = recordedProperty(live, digestProperty) === modelDigest(model);
  return {
    epoch: epochOf(live),
    isSamePolicy,
    drift: isSamePolicy ? driftLines(live, model) : [],
    differences: isSamePolicy ? configurationDifferences(live, model) : [],
    foreign: foreignLines(live, model),
  };
}

/** `admin_epoch.epoch.num_updates` of a `<cib>` element. */
export function epochOf(cib: XmlElement): string {
  return ["admin_epoch", "epoch", "num_updates"].map((name) => cib.attributes[name] ?? "0").join(".");
}

function driftLines(live: XmlElement, model: CibModel): string[] {
  return ownedElements(targetOf(live, model).sections).flatMap(({ section, item }) => {
    const id = item.attributes["id"] ?? "";
    const found = sectionItems(live, section).find((other) => other.attributes["id"] === id);
    if (found === undefined) return [`${item.name} ${id} is missing`];
    return isAsWritten(found, item) ? [] : [`${item.name} ${id} was changed`];
  });
}

/** True if the element is unchanged since it was written, apart from changes made by commands. */
export function isAsWritten(found: XmlElement, written: XmlElement): boolean {
  return canonical(withoutRuntimeState(found)) === canonical(withoutRuntimeState(written));
}

/**
 * The differences between the live configuration and the model, regardless of which policy was written last.
 */
export function configurationDifferences(live: XmlElement, model: CibModel): Difference[] {
  return ownedElements(targetOf(live, model).sections).flatMap(({ section, item }) => {
    const found = sectionItems(live, section).find(
      ({ attributes }) => attributes["id"] === item.attributes["id"],
    );
    const wanted = flattenElement(withoutRuntimeState(item));
    const present =
      found === undefined ? new Map<string, string>() : flattenElement(withoutRuntimeState(found));
    return [...new Set([...wanted.keys(), ...present.keys()])]
      .map((object) => ({ object, wanted: wanted.get(object) ?? null, found: present.get(object) ?? null }))
      .filter(({ object, wanted: want, found: is }) => want !== is && !isBookkeeping(object));
  });
}

/** True for the bookkeeping properties that Bulkhead stores in its own property set. */
function isBookkeeping(object: string): boolean {
  return bookkeepingProperties.some((name) => object.includes(` ${name} (`));
}

function foreignLines(live: XmlElement, model: CibModel): string[] {
  const ours = new Set(
    ownedElements(targetOf(live, model).sections).map(({ item }) => item.attributes["id"]),
  );
  const before = recordedObjects(live);
  const isOurs = (id: string) => ours.has(id) || before.has(id) || id.startsWith(runtimePrefix);
  return ["resources", "constraints"].flatMap((section) =>
    sectionItems(live, section)
      .filter((item) => !isOurs(item.attributes["id"] ?? ""))
      .map((item) => `${item.name} ${item.attributes["id"] ?? "without id"}`),
  );
}

/** Attribute order is irrelevant in XML, but child order matters for the members of a group. */
function canonical(item: XmlElement): string {
  const attributes = Object.entries(item.attributes).sort(([a], [b]) => (a < b ? -1 : 1));
  const children = item.children.filter(
    (part) => !bookkeepingProperties.includes(part.attributes["name"] ?? ""),
  );
  return JSON.stringify([item.name, attributes, children.map(canonical)]);
}
