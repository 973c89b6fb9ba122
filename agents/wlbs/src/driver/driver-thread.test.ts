/** Tests the driver thread's supervisor with real threads that run `testing/thread-stub.ts`. */

import type { DesiredState } from "@bulkhead/core/wlbs";
import { samplePolicy } from "@bulkhead/core/wlbs/testing/sample";
import { type Clock, type Logger, systemClock } from "@bulkhead/runtime";
import { ManualClock } from "@bulkhead/runtime/testing/manual-clock";
import { afterEach, expect, test } from "vitest";
import { DriverThread } from "./driver-thread.ts";
import type { DriverConfig } from "./driver-types.ts";

const stub = new URL("../testing/thread-stub.ts", import.meta.url);
const config: DriverConfig = { policy: samplePolicy(1), keys: [{ id: 1, key: "c2VjcmV0" }], resume: null };
const wanted: DesiredState = { run: "started", rules: { http: "disabled" } };

interface Fixture {
  driver: DriverThread;
  /** The configuration that each thread received, with its incarnation. */
  applied: { incarnation: number; config: DriverConfig }[];
  errors: string[];
  tids: number[];
  replaced(): number;
}

const fixtures: Fixture[] = [];
afterEach(async () => {
  for (const { driver } of fixtures.splice(0)) await driver.leave().catch(() => undefined);
});

function setUp(clock: Clock, program = stub): Fixture {
  let incarnations = 0;
  let replacements = 0;
  const [applied, errors, tids]: [Fixture["applied"], string[], number[]] = [[], [], []];
  const log: Logger = {
    debug() {},
    info: (fields) => void applied.push(fields as unknown as Fixture["applied"][number]),
    warn() {},
    error: (fields) => void errors.push(String(fields["why"] ?? fields["problem"])),
  };
  const driver = new DriverThread(
    {
      program,
      node: "web-1",
      clock,
      log,
      nextIncarnation: () => ++incarnations,
      wanted: () => wanted,
      onThread: (tid) => tids.push(tid),
      onReplaced: () => (replacements += 1),
    },
    { onStatus() {}, onPersist() {}, onFinalCounters() {}, onRequest() {} },
  );
  const made = { driver, applied, errors, tids, replaced: () => replacements };
  fixtures.push(made);
  return made;
}

const until = (holds: () => boolean) => expect.poll(holds, { timeout: 20_000, interval: 5 }).toBe(true);

test("the thread answers calls and reports its ID", async () => {
  const { driver, applied, tids } = setUp(systemClock);
  await driver.apply(config);
  expect(await driver.command("start", null)).toEqual({ code: "ok", message: "command" });
  expect(applied).toEqual([{ incarnation: 1, config }]);
  expect([tids, driver.problem]).toEqual([[1], null]);
});

test.each([
  { verb: "stop", why: "simulated bug" },
  { verb: "resume", why: "it quit unexpectedly" },
] as const)(
  "a thread that exits ($why) is replaced and resumes the last requested state",
  async ({ verb, why }) => {
    const { driver, applied, errors, replaced } = setUp(systemClock);
    await driver.apply(config);
    await expect(driver.command(verb, null)).rejects.toThrow(`The heartbeat thread exited: ${why}.`);
    expect(driver.problem).toContain("It is being restarted");
    await until(() => replaced() === 1);
    expect(applied.at(-1)).toEqual({
      incarnation: 2,
      config: { ...config, resume: wanted, isReturning: true },
    });
    expect(await driver.command("start", null)).toMatchObject({ code: "ok" });
    expect(errors).toEqual([why]);
  },
);

test("a thread that hangs for five seconds is terminated and replaced", async () => {
  const clock = new ManualClock();
  const { driver, errors, replaced } = setUp(clock);
  await driver.apply(config);
  const hung = expect(driver.command("suspend", null)).rejects.toThrow("did not respond for 5 s");
  await clock.pass(4_000);
  expect(driver.problem).toBeNull();
  await clock.pass(3_000);
  await hung;
  expect(errors).toEqual(["it did not respond for 5 s"]);
  await until(() => replaced() === 1);
});

const slowConfig: DriverConfig = {
  ...config,
  policy: samplePolicy(1, { heartbeat: { ...config.policy.heartbeat, periodMs: 1_000, tolerance: 5 } }),
};

test("slow heartbeats allow a thread to be unresponsive for longer", async () => {
  const clock = new ManualClock();
  const { driver, errors } = setUp(clock);
  await driver.apply(slowConfig);
  const hung = expect(driver.command("suspend", null)).rejects.toThrow("did not respond for 20 s");
  await clock.pass(19_000);
  expect(errors).toEqual([]);
  await clock.pass(3_000);
  await hung;
});

test.each([
  { given: config, limitS: 60 },
  { given: slowConfig, limitS: 240 },
])("a thread gets $limitS s to start", async ({ given, limitS }) => {
  const clock = new ManualClock();
  const { driver, errors } = setUp(clock, new URL("data:text/javascript,setInterval(() => {}, 1000)"));
  const applied = expect(driver.apply(given)).rejects.toThrow(`did not start within ${limitS} s`);
  await clock.pass((limitS - 1) * 1_000);
  expect(errors).toEqual([]);
  await clock.pass(1_050);
  await applied;
});

test("a pause of the whole process is not blamed on the thread", async () => {
  const clock = new ManualClock();
  const { driver, errors } = setUp(clock);
  await driver.apply(config);
  // Each hour passes in one step, so the loop pings once and the thread has time to respond.
  for (let pause = 0; pause < 8; pause += 1) {
    clock.turn(3_600_000);
    await driver.command("start", null);
  }
  expect(errors).toEqual([]);
});
