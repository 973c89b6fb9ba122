import { expect, it } from "vitest";
import { silentLogger } from "./logger.ts";
import { NextRead } from "./next-read.ts";
import { Observations } from "./observations.ts";
import { ManualClock } from "./testing/manual-clock.ts";

const settle = () => new Promise((resolve) => setImmediate(resolve));

function agent() {
  const clock = new ManualClock();
  const reads: PromiseWithResolvers<void>[] = [];
  const observations = new Observations({
    boot: "first",
    clock,
    log: silentLogger,
    generation: () => 3,
    read: () => reads[reads.push(Promise.withResolvers()) - 1]!.promise,
    epoch: () => null,
    onObserved: () => {},
  });
  const turn = async (ms = 0) => {
    await settle();
    clock.turn(ms);
    await settle();
  };
  return { observations, reads, turn };
}

it("does not let a read that has already begun cover a result", async () => {
  const { observations, reads, turn } = agent();
  await turn();
  const result = observations.next();
  reads[0]?.resolve();
  await turn();
  expect(observations.latest).toEqual({ boot: "first", sequence: 0, generation: 3, epoch: null });
  expect(result.sequence).toBe(1);
  reads[1]?.resolve();
  await turn();
  expect(observations.latest).toEqual(result);
  await turn(5_000);
  expect(reads).toHaveLength(2);
});

it("stamps nothing after a read that failed, and reads again", async () => {
  const { observations, reads, turn } = agent();
  await turn();
  reads[0]?.reject(new Error("crm_mon timed out"));
  await turn(1_000);
  expect(observations.latest).toBeNull();
  reads[1]?.resolve();
  await turn();
  expect(observations.latest).toMatchObject({ sequence: 0 });
});

it("keeps a caller waiting who came during a read", async () => {
  const next = new NextRead();
  const done: string[] = [];
  void next.wait().then(() => done.push("before"));
  const end = next.begin();
  void next.wait().then(() => done.push("during"));
  end();
  await settle();
  expect(done).toEqual(["before"]);
  next.begin()();
  await settle();
  expect(done).toEqual(["before", "during"]);
});
