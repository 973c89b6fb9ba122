import { verbatim } from "@bulkhead/core/fleet";
import { expect, it } from "vitest";
import { ManualClock } from "../../testing/manual-clock.ts";
import { type PollCheck, poll } from "./poll.ts";

/** Resolves to the result, and the seconds that it took. */
async function run<Result>(check: (seconds: () => number) => PollCheck<Result>): Promise<[Result, number]> {
  const clock = new ManualClock();
  const began = clock.monotonicMs();
  const seconds = () => (clock.monotonicMs() - began) / 1_000;
  const loop = { clock, patienceMs: 10_000, show() {}, pause: async (ms: number) => clock.turn(ms) };
  return [await poll(check(seconds), loop), seconds()];
}

it("gives up only after its patience has passed since the last progress", async () => {
  expect(await run((seconds) => () => ({ isBusy: seconds() <= 25, ifOverdue: "gave up" }))).toEqual([
    "gave up",
    35,
  ]);
});

it("never gives up unless the check says how", async () => {
  expect(await run((seconds) => () => (seconds() < 60 ? { pauseMs: 1_000 } : { result: "done" }))).toEqual([
    "done",
    60,
  ]);
});

it("remembers when a command was sent, and why it was not accepted", async () => {
  const error = verbatim("Refused.");
  const outcome = await run(() => async (sender) => {
    if (!sender.hasSentWithin(4_000)) await sender.send(async () => ({ error }));
    return sender.attempts < 3 ? { pauseMs: 1_000 } : { result: sender.error };
  });
  expect(outcome).toEqual([error, 8]);
});
