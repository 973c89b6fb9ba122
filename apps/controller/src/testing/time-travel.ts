/** Advances time for an in-process controller without waiting. */
import { setTimeout as pause } from "node:timers/promises";
import type { JobView } from "@bulkhead/api";
import { afterAll, beforeAll } from "vitest";
import type { Story } from "./story.ts";
import { advanceMonotonicClock, testClock } from "./test-clock.ts";

/** Far too short for a report to count as missed, even if several waits advance the clocks at once. */
const stepMs = 500;
/** Limits one call, so that a watch that never ends still fails its test. */
const watchStepsMax = 60;

let travelMs: ((ms: number) => void) | null = null;

/** Call this at the top of the test file. The result moves only `Date.now`, and no timers. */
export function useTimeTravel(): (minutes: number) => void {
  const trueNow = Date.now;
  let aheadMs = 0;
  const travel = (ms: number): void => {
    aheadMs += ms;
  };
  Date.now = () => trueNow() + aheadMs;
  travelMs = travel;
  afterAll(() => {
    Date.now = trueNow;
    travelMs = null;
  });
  return (minutes) => travel(minutes * 60_000);
}

/** Advances both clocks and the controller's timers, while the agents keep reporting. Needs `useTimeTravel`. */
export async function passTime({ rig, agents }: Story, ms: number): Promise<void> {
  if (!travelMs) throw new Error("Call useTimeTravel at the top of the test file.");
  // Real time counts too, so a busy machine does not overshoot.
  const endMs = testClock.monotonicMs() + ms;
  for (let leftMs = ms; leftMs > 0; leftMs = endMs - testClock.monotonicMs()) {
    const skippedMs = Math.ceil(Math.min(leftMs, stepMs));
    travelMs(skippedMs);
    advanceMonotonicClock(skippedMs);
    for (const agent of agents.values()) agent.report();
    // The timers that are due fire first. The round trip then keeps the clocks from outrunning the reports and the database.
    await pause(1);
    await rig.query("audit.head");
  }
}

/**
 * Makes `rig.ended` and `rig.deploy` skip the periods in which a deployment only watches its services. Its deadlines for agents still pass
 * in real time, so a busy machine does not miss them. Needs `useTimeTravel`.
 */
export function skipWatchPeriods(story: Story): void {
  const isWatching = async (id: string): Promise<boolean> => {
    const { steps } = (await story.rig.query<JobView>("jobs.get", { id })).data;
    const lanes = steps.filter(({ state }) => state === "running");
    return lanes.length > 0 && lanes.every(({ message }) => message?.endsWith(" to be checked."));
  };
  beforeAll(() => {
    story.rig.whileDeploying = async (id) => {
      for (let step = 0; step < watchStepsMax && (await isWatching(id)); step++)
        await passTime(story, stepMs);
    };
  });
}
