import type { RunCommand } from "@bulkhead/runtime";
import { expect, it, vi } from "vitest";
import { platformReader } from "./platform.ts";

it.each([
  ["none", "none", { kind: "metal", technology: null }],
  ["none", "vmware", { kind: "virtual", technology: "vmware" }],
  ["lxc", "kvm", { kind: "container", technology: "lxc" }],
  ["", "", null],
])("reads container %j and hypervisor %j, and then spawns nothing", async (container, vm, expected) => {
  const run = vi.fn<RunCommand>(async (_file, [flag]) => ({
    code: 0,
    stdout: `${flag === "--vm" ? vm : container}\n`,
    stderr: "",
  }));
  const read = platformReader("/nonexistent", run);
  for (let round = 0; round < 10; round += 1)
    expect(await read()).toEqual(expected && { ...expected, hasWatchdog: false, hasSbd: false });
  expect(run.mock.calls.length).toBeLessThanOrEqual(3);
});
