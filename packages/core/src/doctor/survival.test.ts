import { expect, test } from "vitest";
import { survivalOf } from "./survival.ts";

test.each([
  ["up", "works", undefined, "protected"],
  ["degraded", "lost", undefined, "unprotected"],
  ["up", "off", undefined, "unprotected"],
  ["up", "silent", undefined, "unknown"],
  ["down", "works", undefined, "not-serving"],
  ["up", "works", { isProtected: false }, "unprotected"],
  ["up", "works", { isProtected: false, isUnknown: true }, "unknown"],
] as const)("%s, with a second node that is %s, in pair %j: %s", (...[state, second, pair, expected]) => {
  const nodes = (["works", second] as const).map((health) => ({
    node: health,
    health,
    share: 0,
    detail: null,
  }));
  expect(survivalOf({ state, nodes }, [], pair)).toBe(expected);
});

test("a standby with a full disk is no protection", () => {
  const nodes = ["a", "b"].map((node) => ({ node, health: "works" as const, share: 0, detail: null }));
  expect(
    survivalOf({ state: "up", nodes }, [{ code: "disk-nearly-full", severity: "error", nodes: ["b"] }]),
  ).toBe("unprotected");
});
