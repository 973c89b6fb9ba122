/** Reads the output of `ip -j` and `bridge -j`. Pure. */
import { isRecord } from "@bulkhead/core/fleet";

/** The objects of a JSON list; none when the tool has printed nothing. */
export function records(text: string): Record<string, unknown>[] {
  return text.trim() === "" ? [] : rows(JSON.parse(text));
}

export function rows(value: unknown): Record<string, unknown>[] {
  return Array.isArray(value) ? value.filter(isRecord) : [];
}

export function textOf(value: unknown): string {
  return typeof value === "string" ? value : "";
}
