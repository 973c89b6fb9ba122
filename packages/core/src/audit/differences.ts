/**
 * Describes what an event changed, in lines such as "viewer → operator". The detail has either `from` and `to` (two values, or two
 * objects with the same fields) or, for a deployment, the plan's changes.
 */
import { getOwn, isRecord } from "../fleet/records.ts";

/** Empty if the event changed nothing or records no changes. Accepts any detail and never throws. */
export function differences(detail: Record<string, unknown>): string[] {
  const { changes, from, to } = detail;
  if (Array.isArray(changes)) return changes.flatMap(nodeChangeLines);
  return from === undefined || to === undefined ? [] : diffValues(from, to);
}

function nodeChangeLines(change: unknown): string[] {
  if (!isRecord(change) || typeof change["node"] !== "string") return [];
  const { node, before, after, lines } = change;
  if (Array.isArray(lines)) return lines.map((line) => `${node}: ${valueText(line)}`);
  return [`${node}: ${formatChange(before, after)}`];
}

function diffValues(from: unknown, to: unknown): string[] {
  if (!isRecord(from) || !isRecord(to)) return [formatChange(from, to)];
  return Object.keys({ ...from, ...to })
    .filter((key) => valueText(getOwn(from, key)) !== valueText(getOwn(to, key)))
    .map((key) => `${key} ${formatChange(getOwn(from, key), getOwn(to, key))}`);
}

function formatChange(before: unknown, after: unknown): string {
  return `${valueText(before)} → ${valueText(after)}`;
}

function valueText(value: unknown): string {
  if (Array.isArray(value)) return value.length === 0 ? "none" : value.map(valueText).join(", ");
  if (value === null || value === undefined || value === "") return "none";
  return typeof value === "string" ? value : JSON.stringify(value);
}
