/** The controller, and then a node, is killed at each step of a restore. */
import { expect, it } from "vitest";
import { protectedPair } from "../replicated/pair.ts";
import { mutate } from "../system.ts";
import { finished, killController, powerCycle, reach, untilIdle, withOneWriter } from "./jobs.ts";
import { expectRestored, makeMistake } from "./restores.ts";
import { init, openShop, useMachines } from "./site.ts";

useMachines();

/** Each with the node that it concerns. */
const steps = [
  ["archive", "primary"],
  ["prepare", "primary"],
  ["offline", "primary"],
  ["finish", "primary"],
  ["set aside", "replica"],
  ["switch", "primary"],
  ["online", "primary"],
  ["protect", "replica"],
] as const;

async function restoreWith(interrupt: (id: string) => Promise<void>): Promise<void> {
  const mistake = await makeMistake();
  await withOneWriter(async () => {
    const request = { cluster: "data", group: "sql", at: mistake.at, confirm: "data/sql" };
    const { id } = await mutate<{ id: string }>("databases.restore", request);
    await interrupt(id);
    const job = await finished(id);
    expect(job, job.message ?? "").toMatchObject({ state: "done", steps: steps.map(() => ({})) });
  });
  await expectRestored(mistake);
  await untilIdle();
}

it("init sets up backups", async () => {
  await init("--backup");
  await openShop();
});

it("continues after the controller is killed at each step", () =>
  restoreWith(async (id) => {
    for (const index of steps.keys()) {
      console.log(`Killing the controller in: ${await reach(id, index)}`);
      await killController();
    }
  }));

it.each(steps.map((step, index) => [...step, index] as const))(
  "continues after the step %s has lost the %s",
  async (_, role, index) => {
    const node = (await protectedPair())[role];
    await restoreWith(async (id) => {
      console.log(`Killing ${node} in: ${await reach(id, index)}`);
      await powerCycle(node);
    });
  },
);
