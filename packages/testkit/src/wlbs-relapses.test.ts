/** A host whose probe keeps failing and recovering. */
import { statusOf } from "@bulkhead/core/wlbs";
import { beforeEach, expect, test } from "vitest";
import type { SimHost } from "./wlbs-host.ts";
import { WlbsLab } from "./wlbs-lab.ts";

let lab: WlbsLab;
let host: SimHost;
let rule: string;

const view = () => statusOf(host.state, host.clock.now()).rules[0]!;
const secondsToReturn = () =>
  Math.floor(lab.until(() => view().ownedCount > 0, "the return", 700_000) / 5000) * 5;

function failBriefly() {
  host.probe(rule, false);
  lab.run(1000);
  host.probe(rule, true);
}

function flap(times: number) {
  return Array.from({ length: times }, () => {
    failBriefly();
    return secondsToReturn();
  });
}

beforeEach(() => {
  lab = new WlbsLab({ seed: 1, hosts: 2, policy: { heartbeat: { periodMs: 500, tolerance: 4 } } });
  const probe = {
    check: { kind: "tcp", port: 80 },
    periodMs: 1000,
    timeoutMs: 500,
    rise: 2,
    fall: 3,
    whenAllFail: "stop",
  } as const;
  lab.usePolicy({ ...lab.policy, rules: [{ ...lab.policy.rules[0]!, probe }] });
  [host, rule] = [lab.host("web-2"), lab.policy.rules[0]!.name];
  lab.bootAll();
  lab.until(() => lab.isConverged(["web-1", "web-2"]) && view().ownedCount > 0, "first convergence");
});

test("it stays out for longer each time, and starts afresh after five quiet minutes", () => {
  expect(flap(5)).toEqual([0, 0, 15, 30, 60]);
  lab.run(300_000);
  expect(flap(1)).toEqual([0]);
});

test("it is reported as failing throughout, and each new failure restarts the wait", () => {
  flap(2);
  for (let round = 0; round < 4; round += 1) {
    failBriefly();
    lab.run(10_000);
    expect(view()).toMatchObject({ health: "failing", holdMs: 15_000, ownedCount: 0 });
  }
});

test.each([
  ["the other host dies", () => lab.host("web-1").crash()],
  ["the other host's probe fails", () => lab.host("web-1").probe(rule, false)],
  ["an admin has repaired it", () => host.feed({ kind: "repaired", now: 0 })],
])("it returns at once if %s", (_, happen) => {
  flap(3);
  failBriefly();
  lab.run(1000);
  happen();
  expect(secondsToReturn()).toBe(0);
  expect(view().health).toBe("healthy");
});
