import { EventEmitter } from "node:events";
import { createProblem } from "@bulkhead/core/problems";
import { silentLogger } from "@bulkhead/runtime";
import { expect, it, vi } from "vitest";
import { ManualClock } from "../testing/manual-clock.ts";
import { ChangeFeed } from "./change-feed.ts";
import { Failures } from "./failures.ts";
import { Hook } from "./hook.ts";
import { RunningFeatures } from "./running-features.ts";

function fail(): never {
  throw new Error("password=swordfish");
}

function setUp(isDatabaseDown = false) {
  const [clock, error] = [new ManualClock(), vi.fn()];
  const failures = new Failures({
    clock,
    log: { ...silentLogger, error },
    isDatabaseDown: () => isDatabaseDown,
  });
  return { clock, error, failures, features: new RunningFeatures(failures) };
}

it("runs and stops the other features, and has one problem until the error stays away", async () => {
  const { clock, error, features } = setUp();
  features.add({ tick: fail, services: fail, stop: fail, flush: fail }, "broken");
  const other = features.add({ tick: vi.fn(), flush: vi.fn(async () => {}) });
  features.startTicking({ clock, feed: new ChangeFeed(clock) });
  for (let second = 0; second < 3; second++) clock.turn(1_000);
  expect(features.services("")).toEqual({});
  await features.stop();
  expect([other.tick, other.flush, error].map(({ mock }) => mock.calls.length)).toEqual([3, 1, 1]);
  expect(features.problems().map(({ message }) => message)).toEqual([
    "The controller failed to run the feature broken. Its other work continues.",
  ]);
  expect(JSON.stringify(features.problems())).not.toContain("swordfish");
  clock.turn(60_000);
  expect(features.problems()).toEqual([]);
});

it("keeps the problems of a feature that can no longer list them", () => {
  const { features } = setUp();
  const known = createProblem(
    "audit-log-altered",
    { kind: "audit", name: "audit" },
    { key: "", args: { why: "" } },
  );
  const feature = features.add({ problems: () => [known] });
  expect(features.problems()).toEqual([known]);
  feature.problems = fail;
  expect(features.problems()).toMatchObject([known, { code: "internal-error" }]);
});

it("calls the listeners after one that throws", () => {
  const [hook, later] = [new Hook<[]>(), vi.fn()];
  hook.add(fail);
  hook.add(later);
  expect(() => hook.emit()).toThrow("swordfish");
  expect(later).toHaveBeenCalledOnce();
});

it.each(["uncaughtException", "unhandledRejection"])("makes an %s a problem", (event) => {
  const [{ failures }, source] = [setUp(), new EventEmitter()];
  const stop = failures.catchUnhandled(source);
  source.emit(event, new Error("in a timer"));
  expect(failures.problems).toMatchObject([{ code: "internal-error" }]);
  stop();
  expect(source.eventNames()).toEqual([]);
});

it("starts without unreadable state, but not without the database", async () => {
  const { clock, failures } = setUp();
  await failures.load("the state", Promise.reject(new Error("not JSON")));
  clock.turn(3_600_000);
  expect(failures.problems).toHaveLength(1);
  await expect(setUp(true).failures.load("the state", Promise.reject(new Error("down")))).rejects.toThrow(
    "down",
  );
});
