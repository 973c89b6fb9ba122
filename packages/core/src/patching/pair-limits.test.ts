/** A patch run's own limits outlast those of its pair, with every preset. */
import { expect, it } from "vitest";
import { watchdogOf } from "../mscs/fencing/watchdog.ts";
import { type MscsPolicy, pairTimeLimits, timingPresets } from "../mscs/index.ts";
import { defaultSettings } from "./request.ts";
import { graceMs } from "./turn.ts";

it.each(Object.entries(timingPresets))("waits long enough for a pair with timing: %s", (_, tokenMs) => {
  const { memberLoss, pacemakerStart } = pairTimeLimits(tokenMs);
  const { bootDelayS } = watchdogOf({ engine: "made", fencing: { watchdog: true }, tokenMs } as MscsPolicy)!;
  expect(graceMs).toBeGreaterThan(memberLoss);
  expect(defaultSettings.healthTimeoutS * 1000).toBeGreaterThan(bootDelayS * 1000 + pacemakerStart);
});
