/** Renames a cluster, pair, port rule, worker, group or resource in a fleet file, together with every reference to it. */

import {
  entriesAt,
  keysOfAll,
  listAt,
  mapAt,
  type Path,
  type PlainMap,
  plainAt,
  setAt,
  textAt,
} from "@bulkhead/core/draft/plain-data";
import { findName, isSameName } from "@bulkhead/core/fleet";
import { resourceTypes } from "@bulkhead/core/mscs";
import { type NameChange, readFleetData, withFleetData, withReplacedNames } from "@bulkhead/spec/document";

/** The fields of a group that name other groups of its pair. */
export const groupLinks = ["dependsOn", "startsAfter", "runsWith", "apartFrom"] as const;

type ObjectKind = "cluster" | "pair" | "port rule" | "worker" | "group" | "resource";

/** @param path For example `mscs.data.groups.sql`. */
export function kindAt(path: Path): ObjectKind {
  if (path[0] === "wlbs")
    return path.length === 2 ? "cluster" : path[2] === "workers" ? "worker" : "port rule";
  return path.length === 2 ? "pair" : path.length === 4 ? "group" : "resource";
}

/** The names that an object in the map at `parent` cannot have. Clusters and pairs share one namespace. */
export function namesTaken(file: PlainMap, parent: Path): string[] {
  return parent.length === 1 ? keysOfAll(file["wlbs"], file["mscs"]) : keysOfAll(plainAt(file, ...parent));
}

/** Comments and the order of keys are preserved. Throws if the object is gone or the name is taken. */
export function withRename(text: string, path: Path, name: string): string {
  const file = readFleetData(text);
  const [parent, old] = [path.slice(0, -1), path.at(-1) ?? ""];
  if (plainAt(file, ...path) === undefined) throw new Error(`Your draft no longer has ${old}.`);
  if (namesTaken(file, parent).some((other) => other !== old && isSameName(other, name)))
    throw new Error(`${name} already exists. Choose another name.`);
  const references = referencesTo(file, path, name);
  const updated = references.reduce(withReference, file);
  const entries = Object.entries(mapAt(updated, ...parent));
  const renamed = Object.fromEntries(entries.map(([key, value]) => [key === old ? name : key, value]));
  const replaced = withReplacedNames(text, [...references, { path: parent, from: old, to: name }]);
  // This spells out what the text shares with other objects through an anchor.
  return withFleetData(replaced, setAt(updated, parent, renamed));
}

function withReference(file: PlainMap, { path, from, to }: NameChange): PlainMap {
  const value = plainAt(file, ...path);
  return setAt(file, path, Array.isArray(value) ? value.map((item) => (item === from ? to : item)) : to);
}

export function referencesTo(file: PlainMap, path: Path, name: string): NameChange[] {
  const [parent, from] = [path.slice(0, -1), path.at(-1) ?? ""];
  const kind = kindAt(path);
  const amongSiblings = entriesAt(file, ...parent).flatMap(([sibling, values]) =>
    (kind === "group" ? groupLinks : kind === "resource" ? resourceLinks(values) : [])
      .filter((field) => listAt(values, field).includes(from))
      .map((field) => ({ path: [...parent, sibling, field], from, to: name })),
  );
  return kind === "resource" ? amongSiblings : [...amongSiblings, ...usesOf(file, path, name)];
}

function resourceLinks(resource: PlainMap): string[] {
  const fields = resourceTypes.find(({ type }) => type === textAt(resource, "type"))?.fields ?? [];
  return ["dependsOn", ...fields.filter(({ kind }) => kind === "resource").map(({ name }) => name)];
}

const serviceSections = [
  ["wlbs", "rules"],
  ["wlbs", "workers"],
  ["mscs", "groups"],
] as const;

/** `uses` names a service as CLUSTER/NAME, in any case. */
function usesOf(file: PlainMap, [tier, cluster, , service]: Path, name: string): NameChange[] {
  const services = serviceSections.flatMap(([section, key]) =>
    entriesAt(file, section).flatMap(([owner, values]) =>
      keysOfAll(values[key]).map((each) => ({ path: [section, owner, key, each], id: `${owner}/${each}` })),
    ),
  );
  const ids = services.map(({ id }) => id);
  return services.flatMap(({ path }) =>
    listAt(file, ...path, "uses").flatMap((from) => {
      const id = findName(ids, from);
      // A cluster's default rule is not written in the file.
      const [owner = "", used] = (id ?? from).split("/");
      const usedTier = services.find((each) => each.id === id)?.path[0] ?? tier;
      const isRenamed = id === null ? isSameName(owner, cluster ?? "") : owner === cluster;
      if (usedTier !== tier || !isRenamed || (service !== undefined && used !== service)) return [];
      const to = service === undefined ? `${name}/${used}` : `${owner}/${name}`;
      return [{ path: [...path, "uses"], from, to }];
    }),
  );
}
