/** `JSON.stringify` that lets other work run while it writes a long list: the result itself, or one of its fields. */
import { isRecord } from "@bulkhead/core/fleet";

const itemsPerTurn = 5_000;

const isLong = (value: unknown): value is unknown[] => Array.isArray(value) && value.length > itemsPerTurn;

export async function stringifyInTurns(value: unknown): Promise<string> {
  const parts: string[] = [];
  if (isLong(value)) {
    for (let start = 0; start < value.length; start += itemsPerTurn) {
      parts.push(JSON.stringify(value.slice(start, start + itemsPerTurn)).slice(1, -1));
      await new Promise((resolve) => setTimeout(resolve, 0));
    }
    return `[${parts.join(",")}]`;
  }
  if (!isRecord(value) || !Object.values(value).some(isLong)) return JSON.stringify(value);
  for (const [key, field] of Object.entries(value))
    if (field !== undefined) parts.push(`${JSON.stringify(key)}:${await stringifyInTurns(field)}`);
  return `{${parts.join(",")}}`;
}
