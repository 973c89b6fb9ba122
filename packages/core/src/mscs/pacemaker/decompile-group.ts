/** Preferences, failback windows and anti-affinity classes, read back from a CIB. */
import type { CibGroup, CibLocation, CibModel } from "./cib-model.ts";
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

/** A higher score is meant to hold the group on its node whatever else happens, which a preference doesn't. */
const preferenceMax = 9999;

/** The constraints that make a Pacemaker group or its members prefer a node. Base scores are excluded. */
export function preferenceConstraints({ locations }: CibModel, { id, members }: CibGroup): CibLocation[] {
  return locations
    .filter(({ resource }) => resource === id || members.some((member) => member.id === resource))
    .filter((item) => item.id !== baseId(id, item.node) && item.role === undefined)
    .filter(({ score }) => score !== "-INFINITY" && score > 0 && score <= preferenceMax);
}

/** The group's preferred nodes, highest score first. Equal scores on both nodes are no preference. */
export function preferencesOf(model: CibModel, group: CibGroup): { node: string; score: number }[] {
  const scores = new Map<string, number>();
  for (const { node, score } of preferenceConstraints(model, group))
    scores.set(node, (scores.get(node) ?? 0) + Number(score));
  const ranked = [...scores].map(([node, score]) => ({ node, score })).sort((a, b) => b.score - a.score);
  return ranked[0]?.score === ranked[1]?.score ? [] : ranked;
}

/**
 * Assigns anti-affinity classes so that two groups share a class exactly when the CIB keeps them apart.
 * Groups that all avoid each other share a single class.
 */
export function classesOf(
  names: readonly string[],
  isApart: (a: string, b: string) => boolean,
): Map<string, string[]> {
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
