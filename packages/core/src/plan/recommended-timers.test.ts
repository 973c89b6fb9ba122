import { expect, it } from "vitest";
import { recommendedTimers } from "./recommended-timers.ts";

it.each([
  [["metal", "metal"], "metal", "metal"],
  [["metal", "virtual"], "virtual", "virtual"],
  [["container", "container"], "virtual", "virtual"],
  [["metal", undefined], "virtual", "virtual"],
  [[], "virtual", "virtual"],
])("%j get timing: %s and heartbeat: %s", (platforms, pair, front) => {
  expect(recommendedTimers(platforms)).toMatchObject({ pair: { preset: pair }, front: { preset: front } });
});
