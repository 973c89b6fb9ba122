/** A field that is added at any depth is read, written, sent and gated without further code. */
import { expect, test } from "vitest";
import * as z from "zod";
import { type Field, optional, type Shape } from "./field.ts";
import { agentLevelFor, readFields, writeFields } from "./values.ts";
import { wireShape } from "./wire.ts";

const fields = [
  { name: "tags", title: "Tags", help: "", kind: "names", ...optional, isSparse: true, minAgentLevel: 2 },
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
        isSparse: true,
        minAgentLevel: 3,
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

test("sparse fields stay out of the policy while they have their default", () => {
  expect(plain).toStrictEqual({ limit: { rate: 5 } });
  expect(readFields(fields, { tags: [], limit: { burst: 1 } })).toStrictEqual(plain);
  expect(full).toStrictEqual({ tags: ["a"], limit: { rate: 5, burst: 9 } });
});

test("only what differs from the default is written", () => {
  expect(writeFields(fields, plain)).toEqual({});
  expect(writeFields(fields, full)).toEqual(written);
});

test("newer agents are needed only where a new field is used", () => {
  const values = [plain, readFields(fields, { tags: ["a"] }), full];
  expect(values.map((each) => agentLevelFor(shape, each))).toEqual([0, 2, 3]);
});

test("the wire format accepts policies with and without them, and no unknown field", () => {
  const wire = z.strictObject(wireShape(fields));
  const accepted = [plain, full, { limit: { rate: 5, other: 1 } }].map(
    (each) => wire.safeParse(each).success,
  );
  expect(accepted).toEqual([true, true, false]);
});
