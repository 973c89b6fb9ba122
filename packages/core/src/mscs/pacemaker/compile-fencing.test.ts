import { expect, it } from "vitest";
import { fenceOrder } from "../fencing/devices.ts";
import { watchdogOf } from "../fencing/watchdog.ts";
import { samplePair } from "../testing/sample.ts";
import { limitSeconds } from "../time-limits.ts";
import type { MscsPolicy } from "../types.ts";
import { fenceDevices, fenceLevels } from "./compile-fencing.ts";

const using = (parameters: Record<string, string>) => ({
  fencing: { agent: "fence_apc", parameters, nodes: {} },
});
const values = (name: string, change: Partial<MscsPolicy>) =>
  fenceDevices(samplePair(change)).map(({ attributes }) => attributes[name]);

it("never restarts or disables a failing device", () => {
  const [device] = fenceDevices(samplePair());
  expect(device?.operations.map(({ name, onFail }) => `${name} ${onFail}`)).toEqual([
    "start ignore",
    "monitor ignore",
  ]);
  expect(device?.meta).toEqual({});
});

it("keeps Pacemaker from adding the node's name to a configured port or plug", () => {
  expect(values("pcmk_host_argument", using({ port: "7" }))).toEqual(["port", "port"]);
  expect(values("pcmk_host_argument", using({ plug: "7" }))).toEqual(["plug", "plug"]);
  expect(values("pcmk_host_argument", using({ pcmk_host_map: "db-1:7" }))).toEqual([undefined, undefined]);
});

it("gives the first node a head start only if there is no witness and no configured delay", () => {
  expect(values("pcmk_delay_base", { witness: null })).toEqual(["15s", undefined]);
  expect(values("pcmk_delay_base", {})).toEqual([undefined, undefined]);
  expect(values("pcmk_delay_base", { witness: null, ...using({ delay: "5" }) })).toEqual([
    undefined,
    undefined,
  ]);
});

const chain = (count: number, watchdog: boolean, parameters: Record<string, string> = {}) => ({
  fencing: {
    ...using(parameters).fencing,
    fallbacks: Array.from({ length: count - 1 }, () => using(parameters).fencing),
    watchdog,
  },
});

it.each([
  { name: "no time limit", change: chain(2, true) },
  { name: "no watchdog", change: chain(2, false, { pcmk_reboot_timeout: "10s" }) },
])("repeats no fence level in a pair with $name", ({ change }) => {
  const policy = samplePair(change);
  const order = fenceLevels(policy).flatMap(({ target, device }) => (target === "db-1" ? device : []));
  expect(order).toEqual(fenceOrder(policy.fencing, "db-1"));
});

it.each([1000, 3000, 5000, 5001, 20_000, 30_000])(
  "leaves Pacemaker 2.1.5 the time to wait for the watchdog, at a token timeout of %i ms",
  (tokenMs) => {
    for (let count = 1; count <= 5; count += 1) {
      const limit = { pcmk_reboot_timeout: `${limitSeconds("fenceAttempt", tokenMs)}s` };
      const policy = samplePair({ ...chain(count, true, limit), tokenMs });
      const waitS = watchdogOf(policy)?.waitS ?? Number.NaN;
      const devices = fenceDevices(policy);
      const order = fenceLevels(policy).flatMap(({ target, device }) => (target === "db-1" ? device : []));
      const total = (ids: Iterable<string>) =>
        [...ids]
          .flatMap((id) => devices.filter((device) => device.id === id))
          .map(({ attributes }) => Number.parseInt(attributes["pcmk_reboot_timeout"] ?? `${6 * waitS}`, 10))
          .reduce((sum, seconds) => sum + seconds);
      expect([order.length <= 9, order.at(-1)]).toEqual([true, "watchdog"]);
      expect(1.2 * total(order)).toBeGreaterThan(total(new Set(order)) + waitS);
    }
  },
);
