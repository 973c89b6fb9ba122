import { expect, it, vi } from "vitest";
import { stringifyInTurns } from "./stringify.ts";

it("writes what JSON.stringify writes, and lets other work run meanwhile", async () => {
  const value = { a: undefined, rows: Array.from({ length: 10_001 }, (_, id) => ({ id })), b: null };
  const other = vi.fn();
  setTimeout(other, 0);
  expect(await stringifyInTurns(value)).toBe(JSON.stringify(value));
  expect(other).toHaveBeenCalled();
});
