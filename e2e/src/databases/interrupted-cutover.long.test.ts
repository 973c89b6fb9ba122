/** The controller, and then each node, is killed at each step of a cutover. */
import { expect, it } from "vitest";
import { trustShop } from "../replicated/admin.ts";
import { nodes } from "../replicated/pair.ts";
import { mutate, query } from "../system.ts";
import { whileMovingIn } from "./following.ts";
import { finished, type Job, killController, powerCycle, reach, withOneWriter } from "./jobs.ts";
import { init, useMachines } from "./site.ts";
import { singleServer, startSingleServer, stopSingleServer } from "./sources.ts";

useMachines();

it("init deploys a pair", async () => {
  await init();
  await trustShop(nodes);
});

const cases = ["the controller", "the chosen node", "the other node"].flatMap((victim) =>
  ["promote", "protect"].map((step, index) => [victim, step, index] as const),
);

it.each(cases)("continues after %s is killed in the step %s", async (victim, _, index) => {
  await startSingleServer();
  await whileMovingIn([singleServer], async () => {
    await stopSingleServer();
    await withOneWriter(async () => {
      const request = { cluster: "data", group: "sql", isSourceLost: false };
      const { id } = await mutate<{ id: string }>("databases.cutOver", request);
      const promotion = (await query<Job>("jobs.get", { id })).steps[0]?.name ?? "";
      const node = nodes.find((one) => promotion.endsWith(one) === (victim === "the chosen node")) ?? "";
      console.log(`Killing ${victim} in: ${await reach(id, index)}`);
      await (victim === "the controller" ? killController() : powerCycle(node));
      const job = await finished(id);
      expect(job.state, job.message ?? "").toBe("done");
    });
  });
});
