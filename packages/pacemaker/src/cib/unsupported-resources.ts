/** Finds the resources of a CIB that Bulkhead cannot manage, and says why. */
import { isTrue, type UnsupportedObject } from "@bulkhead/core/mscs";
import { child, type XmlElement } from "../xml.ts";
import { valuesOf } from "./attribute-sets.ts";
import { isClone } from "./read-resources.ts";
import { descendants, idOf } from "./sections.ts";

export function primitivesIn(item: XmlElement): XmlElement[] {
  return descendants(item).filter(({ name }) => name === "primitive");
}

export function isFenceDevice({ name, attributes }: XmlElement): boolean {
  return name === "primitive" && attributes["class"] === "stonith";
}

/** True for a fence device, and for a clone or group of nothing else. */
export function isFencing(item: XmlElement): boolean {
  const primitives = primitivesIn(item);
  return primitives.length > 0 && primitives.every(isFenceDevice);
}

/** `resources` are the top-level ones, and so are the results. */
export function unsupportedResources(resources: readonly XmlElement[]): UnsupportedObject[] {
  const seen = new Set<string>();
  return resources.flatMap((item) => {
    const ids = primitivesIn(item).map(idOf);
    const repeated = ids.find((id, index) => seen.has(id) || ids.indexOf(id) < index);
    for (const id of ids) seen.add(id);
    if (isFencing(item)) return [];
    const why =
      repeated === undefined
        ? whyUnsupported(item)
        : `the ID ${repeated} is used twice, which Pacemaker rejects`;
    return why === null ? [] : [{ object: `${item.name} ${idOf(item)}`, why }];
  });
}

export function whyUnsupported(item: XmlElement): string | null {
  if (!isClone(item) && item.name !== "group" && item.name !== "primitive")
    return `Bulkhead does not support ${item.name}s`;
  const [inner] = primitivesIn(item).flatMap((primitive) => {
    const why = primitiveProblem(primitive);
    return why === null ? [] : [`${primitive === item ? "it" : idOf(primitive)} ${why}`];
  });
  if (inner !== undefined) return inner;
  if (item.name === "group")
    return isTrue(valuesOf(item, "meta_attributes")["collocated"] ?? "true")
      ? null
      : "its members can run on different nodes";
  if (!isClone(item)) return null;
  const why = cloneProblem(item);
  return why === null && child(item, "group")
    ? "it is a cloned group that cannot be split into single clones"
    : why;
}

function primitiveProblem(item: XmlElement): string | null {
  const { template, provider, type } = item.attributes;
  if (template !== undefined) return "is based on a template";
  if (isFenceDevice(item)) return "is a fence device";
  if (child(item, "operations")?.attributes["id-ref"]) return "shares the operations of another resource";
  const isRemote =
    (provider === "pacemaker" && type === "remote") || valuesOf(item, "meta_attributes")["remote-node"];
  return isRemote ? "is a Pacemaker Remote node" : null;
}

/** Why the instances of a clone are not one equal instance per node. */
export function cloneProblem(item: XmlElement): string | null {
  const meta = valuesOf(item, "meta_attributes");
  const count = (name: string, usual: number) => Number(meta[name] ?? usual);
  if (isTrue(meta["globally-unique"]) || count("clone-node-max", 1) !== 1)
    return "its instances differ from each other (globally-unique)";
  if (count("clone-max", 2) < 2) return "it has fewer than two instances";
  const isPromotable = item.name === "master" || isTrue(meta["promotable"]);
  return isPromotable && count("promoted-max", count("master-max", 1)) < 1 ? "it never gets a primary" : null;
}
