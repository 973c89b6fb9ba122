/** Every field of a node's messages that is declared as a sentence is masked, even if the secret is its only word. */
import * as schemas from "@bulkhead/core/schema";
import { literalRedactions, redact } from "@bulkhead/core/secrets";
import { expect, it } from "vitest";
import * as z from "zod";
import { keepalivedInspection } from "./keepalived.ts";
import { toController } from "./link.ts";

/** One message for each field that `fill` has a value for. */
function samples(schema: unknown, fill: (schema: unknown) => string[]): unknown[] {
  if (schema instanceof z.ZodObject)
    return Object.entries(schema.shape).flatMap(([key, field]) =>
      samples(field, fill).map((value) => ({ [key]: value })),
    );
  if (schema instanceof z.ZodArray) return samples(schema.element, fill).map((value) => [value]);
  if (schema instanceof z.ZodUnion) return schema.options.flatMap((option) => samples(option, fill));
  return schema instanceof z.ZodType && "innerType" in schema.def
    ? samples(schema.def.innerType, fill)
    : fill(schema);
}

const messages = [toController, keepalivedInspection, ...Object.values(schemas)].filter(
  (schema) => schema instanceof z.ZodObject || schema instanceof z.ZodUnion,
);

it.each(["hunter2", "--password=hunter2", "login failed: hunter2"])("masks %s", (text) => {
  const all = messages.flatMap((schema) =>
    samples(schema, (field) => (field === schemas.sentence ? [text] : [])),
  );
  expect(all.length).toBeGreaterThan(80);
  const masked = all.map((message) => JSON.stringify(redact(message, literalRedactions(["hunter2"]))));
  expect(masked.filter((message) => message.includes("hunter2"))).toEqual([]);
});

it("keeps a state or code that happens to equal a secret", () => {
  const codesOf = (field: unknown) => (field instanceof z.ZodEnum ? field.options.map(String) : []);
  const changed = samples(toController, codesOf).filter((message) => {
    const code = /"([^"]+)"[\]}]+$/.exec(JSON.stringify(message))![1]!;
    return redact(message, literalRedactions([code])) !== message;
  });
  expect(changed.map((message) => JSON.stringify(message))).toEqual([]);
});
