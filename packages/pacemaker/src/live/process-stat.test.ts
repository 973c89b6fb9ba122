import { spawn } from "node:child_process";
import { once } from "node:events";
import { processStat } from "@bulkhead/runtime/machine";
import { expect, it, onTestFinished } from "vitest";

it("reads a process whose name looks like the fields after it", async () => {
  const script = '$0 = "a) Z 1 (b"; kill "STOP", $$';
  const child = spawn("perl", ["-e", script], { detached: true });
  onTestFinished(() => void child.kill("SIGKILL"));
  // Only a stopped process has a state that cannot change.
  await expect.poll(() => processStat(child.pid ?? 0)?.state).toBe("T");

  const stat = processStat(child.pid ?? 0);
  expect(stat).toMatchObject({ name: "a) Z 1 (b", state: "T", session: child.pid });
  expect(stat?.startTicks).toBeGreaterThanOrEqual(processStat(process.pid)?.startTicks ?? Number.NaN);

  child.kill("SIGKILL");
  await once(child, "exit");
  expect(processStat(child.pid ?? 0)).toBeNull();
});
