import type { PortRule } from "@bulkhead/core/wlbs";
import { expect, it, vi } from "vitest";
import { restartUnit } from "./restart-unit.ts";

const policy = {
  rules: [{ unit: "nginx" }, { unit: "pacemaker" }, { unit: "reboot.target" }, {}] as PortRule[],
};

it("restarts a worker's timer", async () => {
  const worker = { name: "cleanup", unit: "cleanup.timer", failback: false, stopTimeoutS: 5, priorities: [] };
  const result = await restartUnit("cleanup.timer", { rules: [], workers: [worker] }, async () => "");
  expect(result.code).toBe("ok");
});

it("restarts a rule's unit, even one that has reached its start limit", async () => {
  const systemctl = vi.fn(async () => "");
  expect((await restartUnit("nginx.service", policy, systemctl)).code).toBe("ok");
  expect(systemctl.mock.calls).toEqual([
    ["reset-failed", "nginx.service"],
    ["restart", "nginx.service"],
  ]);
});

it.each(["ssh.service", "nginx*", "", "pacemaker.service", "reboot.target"])("refuses %j", async (unit) => {
  const systemctl = vi.fn(async () => "");
  expect((await restartUnit(unit, policy, systemctl)).code).toBe("refused");
  expect((await restartUnit(unit, null, systemctl)).code).toBe("refused");
  expect(systemctl).not.toHaveBeenCalled();
});

it("reports why the unit did not start", async () => {
  const error = Object.assign(new Error("Command failed"), { stderr: "Unit is masked.\nSee the log." });
  expect(await restartUnit("nginx.service", policy, () => Promise.reject(error))).toEqual({
    code: "failed",
    message: "nginx.service did not start: Unit is masked.",
  });
});
