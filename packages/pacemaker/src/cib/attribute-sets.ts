/** Reads and changes the name-value sets of a CIB element, such as its parameters or meta attributes. */
import { parseScore } from "@bulkhead/core/mscs";
import { child, childrenNamed, element, type XmlElement } from "../xml.ts";
import { descendants, idOf } from "./sections.ts";

type SetKind = "instance_attributes" | "meta_attributes";

export const hasRule = (set: XmlElement): boolean => child(set, "rule") !== undefined;

/** The values of the sets without a rule. As in Pacemaker, the highest score wins, and then the first set. */
export function valuesIn(sets: readonly XmlElement[]): Record<string, string> {
  const scoreOf = ({ attributes }: XmlElement) => parseScore(attributes["score"]);
  const pairs = sets
    .filter((set) => !hasRule(set))
    .sort((a, b) => scoreOf(b) - scoreOf(a))
    .flatMap((set) => childrenNamed(set, "nvpair"));
  const values = new Map<string, string>();
  for (const { name, value } of pairs.map(({ attributes }) => attributes))
    if (name !== undefined && value !== undefined && !values.has(name)) values.set(name, value);
  return Object.fromEntries(values);
}

export function valuesOf(item: XmlElement, kind: SetKind): Record<string, string> {
  return valuesIn(childrenNamed(item, kind));
}

/** Sets values where they are defined, or else in a set of Bulkhead's. Null removes a value. */
export function withValues(
  item: XmlElement,
  kind: SetKind,
  changes: Readonly<Record<string, string | null>>,
): XmlElement {
  const missing = new Map(Object.entries(changes));
  if (missing.size === 0) return item;
  const changed = (pair: XmlElement): XmlElement[] => {
    const { name = "" } = pair.attributes;
    const value = Object.hasOwn(changes, name) ? changes[name] : undefined;
    if (value === undefined) return [pair];
    missing.delete(name);
    return value === null ? [] : [element("nvpair", { id: idOf(pair), name, value })];
  };
  const children = item.children.map((set) =>
    set.name === kind && !hasRule(set) ? { ...set, children: set.children.flatMap(changed) } : set,
  );
  const id = `${idOf(item)}.bulkhead-${kind === "meta_attributes" ? "meta" : "params"}`;
  const added = [...missing].flatMap(([name, value]) =>
    value === null ? [] : [element("nvpair", { id: `${id}-${name}`, name, value })],
  );
  if (added.length === 0) return { ...item, children };
  const own = children.find((set) => idOf(set) === id);
  // First, so that it overrides a set that is shared by reference.
  const first = element(kind, { id }, [...(own?.children ?? []), ...added]);
  return { ...item, children: [first, ...children.filter((set) => set !== own)] };
}

/** References can form a cycle. */
const referenceDepthMax = 3;

/** Replaces each `id-ref` with a copy of its target. The result is for reading only, because it repeats IDs. */
export function withReferencesResolved(configuration: XmlElement): XmlElement {
  const all = descendants(configuration);
  if (all.every(({ attributes }) => attributes["id-ref"] === undefined)) return configuration;
  const byId = new Map(all.map((item) => [`${item.name} ${idOf(item)}`, item]));
  const resolve = (item: XmlElement, depth: number): XmlElement => {
    const { "id-ref": reference, ...own } = item.attributes;
    const target = depth < referenceDepthMax ? byId.get(`${item.name} ${reference}`) : undefined;
    if (reference === undefined || target === undefined)
      return { ...item, children: item.children.map((part) => resolve(part, depth)) };
    const children = target.children.map((part) => resolve(part, depth + 1));
    return element(item.name, { ...target.attributes, ...own }, children);
  };
  return resolve(configuration, 0);
}
