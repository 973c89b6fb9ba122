/** Whatever waits for something else has the longer limit, with every timing. */
import { describe, expect, it } from "vitest";
import { watchdogOf } from "./fencing/watchdog.ts";
import { pairTimeLimits } from "./time-limits.ts";
import { timingPresets, tokenMsMin } from "./timing-fields.ts";
import type { MscsPolicy } from "./types.ts";

const presets = Object.entries({ "no preset": tokenMsMin, ...timingPresets });

function limitsOf(tokenMs: number) {
  const limits = pairTimeLimits(tokenMs);
  const watchdog = watchdogOf({ engine: "made", fencing: { watchdog: true }, tokenMs } as MscsPolicy)!;
  return {
    ...limits,
    token: tokenMs,
    watchdogTimeout: watchdog.timeoutS * 1000,
    watchdogWait: watchdog.waitS * 1000,
    bootDelay: watchdog.bootDelayS * 1000,
  };
}

type Name = keyof ReturnType<typeof limitsOf>;

function expectLonger(tokenMs: number, outer: Name, inner: Name[]) {
  const limits = limitsOf(tokenMs);
  expect(limits[outer]).toBeGreaterThan(inner.reduce((sum, name) => sum + limits[name], 0));
}

describe.each([...presets, ["the longest token", 30_000] as const])("with %s", (_, tokenMs) => {
  it.each<[Name, Name[]]>([
    ["resetNoticed", ["token"]],
    ["memberLoss", ["resetNoticed"]],
    ["witnessSync", ["resetNoticed"]],
    ["watchdogTimeout", ["witnessSync"]],
    ["watchdogWait", ["witnessSync", "watchdogTimeout"]],
    ["bootDelay", ["resetNoticed", "witnessSync", "watchdogWait"]],
    ["deviceCheck", ["fenceAttempt"]],
    ["deviceHandover", ["deviceCheck"]],
    ["query", ["tool"]],
    ["commandBegin", ["query"]],
    ["commandOverhead", ["memberLoss", "witnessSync"]],
    ["commandEnd", ["commandBegin", "commandOverhead"]],
    ["validation", ["portTest", "deviceCheck", "query"]],
    ["firstPeer", ["memberLoss", "witnessSync"]],
    ["nodeDeployment", ["firstPeer", "pacemakerStart", "deviceHandover"]],
    ["drillFailover", ["memberLoss", "witnessSync", "fenceAttempt", "watchdogWait"]],
  ])("%s outlasts %j", (outer, inner) => expectLonger(tokenMs, outer, inner));
});
