/** Flattens a CIB element into named values, so that two elements can be compared value by value. */
import type { XmlElement } from "../xml.ts";

export interface Difference {
  /** For example `primitive sql.ip: ip`. */
  object: string;
  wanted: string | null;
  found: string | null;
}

/** Element types whose name and ID prefix the values nested in them. */
const owners: readonly string[] = ["group", "clone", "primitive", "alert"];

/** Maps names to values. The order of a group's members is a separate entry. */
export function flattenElement(item: XmlElement, owner = titleOf(item)): Map<string, string> {
  const self = owners.includes(item.name) ? titleOf(item) : owner;
  const members = item.children.filter(({ name }) => name === "primitive");
  return new Map([
    ...ownValues(item, self),
    ...(members.length === 0 ? [] : [[`${self}: order`, members.map(idOf).join(", ")] as const]),
    ...item.children.flatMap((part) => [...flattenElement(part, self)]),
  ]);
}

function ownValues(item: XmlElement, owner: string): [string, string][] {
  const { id: _, name, ...others } = item.attributes;
  if (item.name === "nvpair") return [[`${owner}: ${name} (${idOf(item)})`, others["value"] ?? ""]];
  const attributes = Object.entries(others)
    .map(([key, value]) => `${key}=${value}`)
    .sort();
  if (attributes.length === 0) return [];
  const label = owner === titleOf(item) ? owner : `${owner}: ${name ?? item.name} (${idOf(item)})`;
  return [[label, attributes.join(" ")]];
}

function titleOf(item: XmlElement): string {
  return `${item.name} ${idOf(item)}`;
}

function idOf(item: XmlElement): string {
  return item.attributes["id"] ?? "without id";
}
