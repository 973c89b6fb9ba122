/** The times of a pause that several services share. */
import { expect, it } from "vitest";
import { type Pooler, withCommonTimes } from "./poolers.ts";

const pooler = (finishS: number, maxPauseS: number) => ({ settings: { finishS, maxPauseS } }) as Pooler;

it("gives no transaction so long that another service's pause expires", () => {
  const poolers = [pooler(8, 30), pooler(2, 4), pooler(3, 30)];
  expect(withCommonTimes(poolers).map(({ settings }) => settings.finishS)).toEqual([2, 2, 3]);
});
