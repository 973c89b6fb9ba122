import type { ServiceState } from "@bulkhead/core/services";
import type { ServicePeriodRow } from "@bulkhead/db";
import { silentLogger, systemClock } from "@bulkhead/runtime";
import { expect, it } from "vitest";
import { PeriodLog } from "./period-log.ts";

function setUp() {
  const rows = new Map<number, ServicePeriodRow>();
  const world = { now: 0, isDatabaseDown: false, writes: 0 };
  const serviceHistory = {
    async putPeriods(periods: readonly ServicePeriodRow[]) {
      if (world.isDatabaseDown) throw new Error("connection refused");
      world.writes += 1;
      for (const period of periods) rows.set(period.from, period);
    },
    periods: async () => [...rows.values()],
    firstWorked: async () => [...rows.values()].filter(({ state, isNew }) => state === "up" && !isNew),
  };
  const clock = { ...systemClock, nowMs: () => world.now, monotonicMs: () => world.now };
  const start = () => new PeriodLog({ db: { serviceHistory }, clock, log: silentLogger });
  const log = start();
  const read = async (from: PeriodLog) =>
    (await from.between("web/http", 0, world.now)).map(
      (one) => `${one.state} ${one.from / 1000}-${one.to / 1000}`,
    );
  return {
    world,
    set(state: ServiceState | null, agoMs = 0, rest: { isNew?: boolean; since?: number } = {}) {
      const service = state && {
        state,
        affectsClients: state === "down",
        reason: "",
        isNew: false,
        since: world.now - agoMs,
        ...rest,
      };
      log.changed({ id: "web/http", at: world.now - agoMs, service });
    },
    async run(seconds: number) {
      for (let count = 0; count < seconds; count++) {
        world.now += 1_000;
        log.check();
        await new Promise(setImmediate);
      }
    },
    current: () => read(log),
    /** What the next controller finds if this one is killed now. */
    stored: () => read(start()),
  };
}

it("backdates changes, also past a checkpoint, and keeps an outage shorter than a tick", async () => {
  const { set, run, current } = setUp();
  set("up");
  await run(62);
  set("down", 3_000);
  set("up", 2_500);
  await run(2);
  expect(await current()).toEqual(["up 0-59", "down 59-59.5", "up 59.5-64"]);
});

it("replaces the states that were reported after an outage had begun", async () => {
  const { set, run, stored } = setUp();
  set("up");
  await run(10);
  set("degraded");
  await run(1);
  set("down", 500, { since: 8_500 });
  await run(4);
  expect(await stored()).toEqual(["up 0-8.5", "down 8.5-15"]);
});

it("counts no downtime before a new service first works", async () => {
  const { set, run, current } = setUp();
  set("down", 0, { isNew: true });
  await run(8);
  set("up");
  await run(2);
  expect(await current()).toEqual(["up 8-10"]);
});

it("hides a first start that an earlier version stored as an outage, and a second one after a removal", async () => {
  const { set, run, current } = setUp();
  set("unknown");
  await run(2);
  set("down");
  await run(7);
  expect(await current()).toEqual([]);
  for (const [state, isNew] of [
    ["up", false],
    [null, false],
    ["down", true],
    ["up", false],
  ] as const) {
    set(state, 0, { isNew });
    await run(1);
  }
  expect(await current()).toEqual(["up 9-10", "unknown 10-12", "up 12-13"]);
});

it("writes once a minute while nothing changes", async () => {
  const { world, set, run, stored } = setUp();
  set("up");
  await run(150);
  expect([world.writes, await stored()]).toEqual([3, ["up 0-120", "unknown 120-150"]]);
});

it("loses at most 5 s of an outage if the controller is killed", async () => {
  const { set, run, stored } = setUp();
  set("up");
  await run(1);
  set("down");
  await run(23);
  expect(await stored()).toEqual(["up 0-1", "down 1-20", "unknown 20-24"]);
});

it("stores an outage that began and ended while the database was down", async () => {
  const { world, set, run, stored } = setUp();
  set("up");
  await run(10);
  world.isDatabaseDown = true;
  set("down");
  await run(90);
  set("up");
  await run(10);
  world.isDatabaseDown = false;
  await run(10);
  expect(await stored()).toEqual(["up 0-10", "down 10-100", "up 100-120"]);
});

it("counts as unknown the time in which the process was suspended, or the service was removed", async () => {
  const { world, set, run, current } = setUp();
  set("up");
  await run(5);
  world.now += 59_000;
  await run(6);
  set(null);
  await run(5);
  expect(await current()).toEqual(["up 0-5", "unknown 5-65", "up 65-70", "unknown 70-75"]);
});
