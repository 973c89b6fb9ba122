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

it.each(["constructor", "prototype"])("sends a map with the key %s", (name) => {
  const sent = JSON.stringify(transformer.serialize({ hosts: { [name]: { id: 1 } }, note: undefined }));
  expect(JSON.stringify(superjson.parse(sent))).toBe(`{"hosts":{"${name}":{"id":1}}}`);
});

it("does not copy a large result because one field is undefined", () => {
  const value = { rows: Array.from({ length: 20_000 }, (_, id) => ({ id })), note: undefined };
  expect((transformer.serialize(value) as { json: unknown }).json).toBe(value);
});
