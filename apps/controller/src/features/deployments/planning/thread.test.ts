/** The planning thread's limits. */
import { expect, it } from "vitest";
import { PlanningThread } from "./thread.ts";

it("stops a task that takes too long", async () => {
  const thread = new PlanningThread({ timeMs: 1, memoryMb: 1_024, resultMb: 1 });
  await expect(thread.run("parseFleet", "version: 1")).rejects.toMatchObject({
    code: "UNPROCESSABLE_CONTENT",
    message: expect.stringContaining("needs more than 0.001 s"),
  });
});

it("stops a task that needs too much memory, and runs the next one in a new thread", async () => {
  const thread = new PlanningThread({ timeMs: 60_000, memoryMb: 48, resultMb: 1 });
  const large = thread.run("parseFleet", `a: [${"[a],".repeat(240_000)}]`);
  const next = thread.run("parseFleet", "version: 1");
  await expect(large).rejects.toThrow("needs more than 48 MB of memory");
  expect(await next).toEqual({ ok: true, intent: { wlbs: {}, mscs: {} }, problems: [] });
}, 60_000);
