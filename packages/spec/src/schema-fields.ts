/** Looks up the valid fields at a path in the JSON Schema, for "did you mean" hints. */
import { editDistance, getOwn } from "@bulkhead/core/fleet";
import type { Path } from "./positions.ts";
import { fleetJsonSchema } from "./schema.ts";

interface SchemaNode {
  properties?: Record<string, SchemaNode>;
  additionalProperties?: SchemaNode | boolean;
  items?: SchemaNode;
  anyOf?: SchemaNode[];
  oneOf?: SchemaNode[];
}

let cachedSchema: SchemaNode | null = null;

export function fieldsAt(path: Path): string[] {
  cachedSchema ??= fleetJsonSchema() as SchemaNode;
  let parts = choices(cachedSchema);
  for (const name of path) parts = parts.flatMap((part) => below(part, name)).flatMap(choices);
  return [...new Set(parts.flatMap(({ properties }) => Object.keys(properties ?? {})))];
}

/** The field that a misspelled key probably refers to, or null if none is close. */
export function suggestField(path: Path, written: string): string | null {
  const plain = (name: string) => name.toLowerCase().replace(/[-_ ]/g, "");
  const near = fieldsAt(path)
    .map((name) => ({ name, distance: editDistance(plain(written), plain(name)) }))
    .filter(({ name, distance }) => distance <= (name.length > 4 ? 2 : 1))
    .sort((a, b) => a.distance - b.distance);
  return near[0]?.name ?? null;
}

function choices(part: SchemaNode): SchemaNode[] {
  const others = [...(part.anyOf ?? []), ...(part.oneOf ?? [])];
  return [part, ...others.flatMap(choices)];
}

function below(part: SchemaNode, name: string | number): SchemaNode[] {
  if (typeof name === "number") return part.items ? [part.items] : [];
  const own = getOwn(part.properties, name);
  if (own) return [own];
  return typeof part.additionalProperties === "object" ? [part.additionalProperties] : [];
}
