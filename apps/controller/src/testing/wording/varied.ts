/** Turns a healthy report into a faulty one, by changing random fields within its schema. */
import { problemCodes } from "@bulkhead/core/problems";
import { programOutput, sentence } from "@bulkhead/core/schema";
import type { Random } from "@bulkhead/testkit/random";
import * as z from "zod";

export interface Variation {
  random: Random;
  /** For every field that is a sentence. */
  text: string;
  /** For the result of a port rule's probe, if it differs from `text`. */
  output?: string;
}

const names: Record<string, string[]> = {
  group: ["sql"],
  resource: ["db"],
  rule: ["http"],
  // A released agent identifies this one only by its sentence.
  kind: Object.keys(problemCodes).filter((code) => code !== "duplicate-vip"),
  advice: ["recopy", "promote"],
};

export function varied<T>(schema: z.ZodType<T>, healthy: T, { random, text, output = text }: Variation): T {
  const vary = (field: unknown, value: unknown, key: string): unknown => {
    const isChanged = random.chance(0.05);
    if (field instanceof z.ZodObject) {
      const entries = Object.entries(field.shape).map(([name, part]) => [
        name,
        vary(part, Reflect.get(Object(value) as object, name), name),
      ]);
      return Object.fromEntries(entries.filter(([, member]) => member !== undefined));
    }
    if (field instanceof z.ZodArray) {
      const items = (value ?? []) as unknown[];
      const isFilled = items.length === 0 && (value === undefined || random.chance(0.2));
      return (isFilled ? [undefined] : items).map((item) => vary(field.element, item, key));
    }
    if (field instanceof z.ZodType && "innerType" in field.def) {
      const isAbsent = (value ?? null) === null && !(field instanceof z.ZodDefault) && random.chance(0.85);
      return isAbsent
        ? field instanceof z.ZodNullable
          ? null
          : value
        : vary(field.def.innerType, value ?? undefined, key);
    }
    if (field === sentence || field === programOutput) return key === "healthText" ? output : text;
    if (field instanceof z.ZodString) return value ?? random.pick(names[key] ?? ["db-1", "db-2"]);
    if (value !== undefined && (!isChanged || /^(at|hostId|table)$/.test(key))) return value;
    if (field instanceof z.ZodEnum) return random.pick(field.options);
    if (field instanceof z.ZodLiteral) return field.value;
    if (field instanceof z.ZodUnion) return vary(random.pick(field.options), undefined, key);
    if (field instanceof z.ZodBoolean) return value === undefined ? random.chance(0.5) : !value;
    return field instanceof z.ZodNumber ? random.pick([0, 1, 30]) : (value ?? {});
  };
  return vary(schema, healthy, "") as T;
}
