import { expect, it, vi } from "vitest";
import { readInBatches } from "./pages.ts";

const rows = Array.from({ length: 25 }, (_, index) => index);

it.each([
  [{ limit: 500 }, 25, [10, 10, 10]],
  [{ limit: 12 }, 12, [10, 2]],
  [{ limit: 500, sizeMax: 30 }, 20, [10, 10]],
])("reads the page %j in small queries", async (page, length, limits) => {
  const read = vi.fn(async (limit: number, last: number = -1) => rows.slice(last + 1, last + 1 + limit));
  expect(await readInBatches<number>({ ...page, perQuery: 10 }, read)).toEqual(rows.slice(0, length));
  expect(read.mock.calls.map(([limit]) => limit)).toEqual(limits);
});
