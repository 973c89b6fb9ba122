/** A field that is added at any depth is read, written, sent, compared and gated without further code. */
import { expect, test } from "vitest";
import * as z from "zod";
import { featuresOf, usedFeatures } from "./features.ts";
import { type Field, optional, type Shape } from "./field.ts";
import { fieldChanges } from "./formatting.ts";
import { readFields, writeFields } from "./values.ts";
import { wireShape } from "./wire.ts";

const fields = [
  { name: "tags", title: "Tags", help: "", kind: "names", ...optional, later: true },
  {
    name: "limit",
    title: "Limit",
    help: "",
    kind: "object",
    fields: [
      { name: "rate", title: "Rate", help: "", kind: "number", fallback: 5, isRequired: false },
      {
        name: "burst",
        title: "Burst",
        help: "",
        kind: "number",
        fallback: 1,
        isRequired: false,
        later: true,
      },
    ],
    text: ({ rate }: { rate: number }): string => `${rate} per second`,
    fallback: {},
    isRequired: false,
  },
] as const satisfies readonly Field[];
const shape: Shape = { kind: "object", plural: "rules", fields };

const plain = readFields(fields, {});
const written = { tags: ["a"], limit: { burst: 9 } };
const full = readFields(fields, written);
const features = (values: object): string[] => usedFeatures(shape, values).map(({ feature }) => feature);

test("later fields stay out of the policy while they have their default", () => {
  expect(plain).toStrictEqual({ limit: { rate: 5 } });
  expect(readFields(fields, { tags: [], limit: { burst: 1 } })).toStrictEqual(plain);
  expect(full).toStrictEqual({ tags: ["a"], limit: { rate: 5, burst: 9 } });
});

test("only what differs from the default is written", () => {
  expect(writeFields(fields, plain)).toEqual({});
  expect(writeFields(fields, full)).toEqual(written);
});

test("newer agents are needed only where a later field is used", () => {
  expect(featuresOf(shape)).toEqual(["the field tags of rules", "the field burst of limit of rules"]);
  expect(features(plain)).toEqual([]);
  expect(features(full)).toEqual(featuresOf(shape));
});

test("the wire format accepts policies with and without them, and no unknown field", () => {
  const wire = z.strictObject(wireShape(fields));
  const accepted = [plain, full, { limit: { rate: 5, other: 1 } }].map(
    (each) => wire.safeParse(each).success,
  );
  expect(accepted).toEqual([true, true, false]);
});

test("a plan names a later field that its parent's summary leaves out", () => {
  expect(fieldChanges(fields, { before: plain, after: full })).toEqual([
    { title: "tags", from: "none", to: "a" },
    { title: "burst of the limit", from: "1", to: "9" },
  ]);
});
