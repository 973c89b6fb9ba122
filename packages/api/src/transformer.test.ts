/** Clients read the answers with plain superjson. */
import superjson from "superjson";
import { expect, it } from "vitest";
import { transformer } from "./transformer.ts";

it.each([
  [{ a: [1, "b", null, { c: true }] }],
  [{ a: undefined }],
  [[new Date(0)]],
  [{ a: Number.NaN }],
  [undefined],
])("sends %j unchanged", (value) =>
  expect(superjson.parse(JSON.stringify(transformer.serialize(value)))).toStrictEqual(value),
);

it("refuses a request with very many values before they are validated", () => {
  const input = (length: number) => ({ json: { only: Array.from({ length }, () => 1) } });
  expect(transformer.deserialize(input(500))).toEqual(input(500).json);
  expect(() => transformer.deserialize(input(100_000))).toThrow("more than 5000 values");
});
