import * as fc from "fast-check";
import { expect, it } from "vitest";
import { applyChange, diffJson } from "./change.ts";

it("tells what has changed and nothing else, and leaves the rest as it is", () => {
  const before = { at: 1, hosts: [{ name: "web-1" }, { name: "web-2", open: 3 }], why: "lost" };
  const after = { at: 1, hosts: [{ name: "web-1" }, { name: "web-2", open: 4 }, { name: "web-3" }] };
  const change = diffJson(before, after);
  expect(change).toEqual({ hosts: { 1: { open: [4] }, 2: [{ name: "web-3" }] }, why: [] });
  const made = applyChange(before, change);
  expect(made).toEqual(after);
  expect(made.hosts[0]).toBe(before.hosts[0]);
});

it("leaves out what is minor, until it is not", () => {
  const isMinor = (field: string, a: unknown, b: unknown) =>
    field === "age" && Math.abs(Number(a) - Number(b)) < 10;
  expect(diffJson({ age: 1 }, { age: 9 }, isMinor)).toBeNull();
  expect(diffJson({ age: 1 }, { age: 19 }, isMinor)).toEqual({ age: [19] });
});

it("leads from any JSON to any other, also after its way over the network", async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), fc.jsonValue(), (before, after) => {
      const change = JSON.parse(JSON.stringify(diffJson(before, after)));
      expect(JSON.parse(JSON.stringify(applyChange(before, change)))).toEqual(
        JSON.parse(JSON.stringify(after)),
      );
    }),
  );
});
