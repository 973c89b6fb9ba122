/** A fleet file as plain data. The readers accept any content, because a draft may be invalid. */
import { isRecord } from "../fleet/index.ts";

export type Plain = string | number | boolean | null | Plain[] | PlainMap;
/** A key whose value is undefined is omitted from the file. */
export type PlainMap = { [key: string]: Plain | undefined };
export type Path = readonly string[];

export function isPlainMap(value: Plain | undefined): value is PlainMap {
  return isRecord(value);
}

export function plainAt(data: Plain | undefined, ...path: Path): Plain | undefined {
  return path.reduce(
    (value, key) => (isPlainMap(value) && Object.hasOwn(value, key) ? value[key] : undefined),
    data,
  );
}

/** Returns an empty map if there is none. */
export function mapAt(data: Plain | undefined, ...path: Path): PlainMap {
  const value = plainAt(data, ...path);
  return isPlainMap(value) ? value : {};
}

/** The named objects at a path, such as a cluster's hosts. */
export function entriesAt(data: Plain | undefined, ...path: Path): [string, PlainMap][] {
  return Object.entries(mapAt(data, ...path)).map(([name, value]) => [name, mapAt(value)]);
}

/** Returns an empty string unless the value is a scalar. */
export function textAt(data: Plain | undefined, ...path: Path): string {
  const value = plainAt(data, ...path);
  return value === undefined || typeof value === "object" ? "" : String(value);
}

/** A scalar counts as a list of one. */
export function listAt(data: Plain | undefined, ...path: Path): string[] {
  const value = plainAt(data, ...path);
  return (Array.isArray(value) ? value : [value]).map((item) => textAt(item)).filter((item) => item !== "");
}

/** Returns a copy with one value set or, if it is undefined, removed. Missing parent maps are created. */
export function setAt(data: Plain | undefined, path: Path, value: Plain | undefined): PlainMap {
  const [key = "", ...rest] = path;
  const next = rest.length === 0 ? value : setAt(plainAt(data, key), rest, value);
  const { [key]: _removed, ...others } = mapAt(data);
  return next === undefined ? others : { ...mapAt(data), [key]: next };
}

/** Removes undefined fields recursively. */
export function omitUndefined(value: Plain): Plain {
  if (Array.isArray(value)) return value.map(omitUndefined);
  if (!isPlainMap(value)) return value;
  return Object.fromEntries(
    Object.entries(value).flatMap(([key, each]) => (each === undefined ? [] : [[key, omitUndefined(each)]])),
  );
}

/** Empty lists and maps are omitted from the file. */
export function unlessEmpty<Value extends Plain[] | PlainMap>(value: Value): Value | undefined {
  return Object.values(value).some((each) => each !== undefined) ? value : undefined;
}

export function keysOfAll(...values: (Plain | undefined)[]): string[] {
  return [...new Set(values.flatMap((value) => Object.keys(mapAt(value))))];
}
