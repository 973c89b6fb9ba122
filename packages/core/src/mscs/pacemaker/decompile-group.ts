/** Failback windows and anti-affinity classes, read back from a CIB. */
import type { CibLocation, CibModel } from "./cib-model.ts";
import { baseId } from "./compile-group.ts";

/**
 * Converts hourly date specifications to a failback window. Returns null if there are none or they do not
 * form a window.
 */
export function hourWindow(spans: readonly string[]): [number, number] | null {
  const [first, second] = spans.map((span) => span.split("-").map(Number));
  const [start, last = start] = first ?? [];
  if (start === undefined || last === undefined || spans.length > 2) return null;
  if (first?.length === 1) return spans.length === 1 ? [start, start] : null;
  if (second === undefined) return last === 23 ? [start, 0] : [start, last + 1];
  const [from, to] = second;
  return last === 23 && from === 0 && to !== undefined ? [start, to + 1] : null;
}

/** The group's node preferences, highest score first. Base scores are excluded. */
export function preferencesOf(locations: readonly CibLocation[], group: string): CibLocation[] {
  return locations
    .filter((item) => item.resource === group && item.id !== baseId(group, item.node))
    .filter((item) => item.score !== "-INFINITY" && item.score > 0)
    .sort((a, b) => Number(b.score) - Number(a.score));
}

/**
 * Assigns anti-affinity classes so that two groups share a class exactly when the CIB keeps them apart.
 * Groups that all avoid each other share a single class.
 */
export function classesOf(model: CibModel): Map<string, string[]> {
  const names = model.groups.map((group) => group.id);
  const isApart = (a: string, b: string) =>
    model.colocations.some(
      (item) =>
        typeof item.score === "number" &&
        item.score < 0 &&
        ((item.resource === a && item.with === b) || (item.resource === b && item.with === a)),
    );
  const classes: string[][] = [];
  for (const [index, name] of names.entries()) {
    for (const other of names.slice(0, index)) {
      if (!isApart(name, other)) continue;
      if (classes.some((members) => members.includes(name) && members.includes(other))) continue;
      const open = classes.find(
        (members) => members.includes(other) && members.every((item) => isApart(item, name)),
      );
      if (open === undefined) classes.push([other, name]);
      else open.push(name);
    }
  }
  const titled = classes.map((members, index) => ({ title: `apart-${index + 1}`, members }));
  return new Map(
    names.map((name) => [
      name,
      titled.filter(({ members }) => members.includes(name)).map(({ title }) => title),
    ]),
  );
}
