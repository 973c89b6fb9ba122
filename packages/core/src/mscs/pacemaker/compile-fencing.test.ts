/** Fence devices in the current revision, and unchanged in the revision of released agents. */
import { expect, it } from "vitest";
import { watchdogOf } from "../fencing/watchdog.ts";
import { samplePair } from "../testing/sample.ts";
import { limitSeconds } from "../time-limits.ts";
import type { MscsPolicy } from "../types.ts";
import { fenceDevices, fenceLevels } from "./compile-fencing.ts";

const using = (parameters: Record<string, string>) => ({
  fencing: { agent: "fence_apc", parameters, nodes: {} },
});
const values = (name: string, change: Partial<MscsPolicy>, revision = 1) =>
  fenceDevices(samplePair(change), revision).map(({ attributes }) => attributes[name]);

it("never restarts or disables a failing device", () => {
  const [device] = fenceDevices(samplePair(), 1);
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

it("compiles revision 0 as released agents do", () => {
  const [device] = fenceDevices(samplePair({ witness: null, ...using({ port: "7" }) }), 0);
  expect(JSON.stringify([device?.attributes, device?.operations])).toBe(
    '[{"pcmk_host_list":"db-1","pcmk_host_check":"static-list","port":"7"},[{"name":"monitor","intervalS":60,"timeoutS":30}]]',
  );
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
])("keeps the released fencing of a pair with $name", ({ change }) => {
  const policy = samplePair(change);
  expect(fenceDevices(policy, 3)).toEqual(fenceDevices(policy, 2));
  expect(fenceLevels(policy, 3)).toEqual(fenceLevels(policy, 2));
});

it.each([1000, 3000, 5000, 5001, 20_000, 30_000])(
  "leaves Pacemaker 2.1.5 the time to wait for the watchdog, at a token timeout of %i ms",
  (tokenMs) => {
    for (let count = 1; count <= 5; count += 1) {
      const limit = { pcmk_reboot_timeout: `${limitSeconds("fenceAttempt", tokenMs)}s` };
      const policy = samplePair({ ...chain(count, true, limit), tokenMs });
      const waitS = watchdogOf(policy)?.waitS ?? Number.NaN;
      const devices = fenceDevices(policy, 3);
      const order = fenceLevels(policy, 3).flatMap(({ target, device }) => (target === "db-1" ? device : []));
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
