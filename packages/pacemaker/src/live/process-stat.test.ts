import { spawn } from "node:child_process";
import { once } from "node:events";
import { processStat } from "@bulkhead/runtime/machine";
import { expect, it, onTestFinished } from "vitest";

it("reads a process whose name looks like the fields after it", async () => {
  const script = '$| = 1; $0 = "a) Z 1 (b"; print "ready"; <STDIN>';
  const child = spawn("perl", ["-e", script], { detached: true });
  onTestFinished(() => void child.stdin.end());
  await once(child.stdout, "data");

  const stat = processStat(child.pid ?? 0);
  expect(stat).toMatchObject({
    name: "a) Z 1 (b",
    state: expect.stringMatching(/^[RS]$/),
    session: child.pid,
  });
  expect(stat?.startTicks).toBeGreaterThanOrEqual(processStat(process.pid)?.startTicks ?? Number.NaN);

  child.stdin.end();
  await once(child, "exit");
  expect(processStat(child.pid ?? 0)).toBeNull();
});
