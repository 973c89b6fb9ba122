/** `features/jobs/resume.test.ts` covers the unfinished jobs of version 0.2. */
import type { FailoverRecord } from "@bulkhead/core/mscs";
import { expect, it, onTestFinished } from "vitest";
import type { Outputs } from "../../testing/rig.ts";
import { startStory } from "../../testing/story.ts";
import { startWebhook } from "../../testing/webhook-receiver.ts";

const story = startStory();
const at = Date.now() - 86_400_000;

/** As version 0.4 stored it. */
const failover: FailoverRecord = {
  id: "sql 1000",
  group: "sql",
  cause: "node-lost",
  detail: "db-1 was lost",
  from: "db-1",
  to: "db-2",
  startedAt: at,
  endedAt: at + 900,
  outcome: "online",
  steps: [
    { at, node: "db-1", text: "Fenced by db-2" },
    { at: at + 900, node: "db-2", text: "ip is online" },
  ],
};

it("adds the events to stored failovers, once per database", async () => {
  await story.deployAll();
  const stored = async () => {
    await story.rig.restart();
    const { data } = await story.rig.query<Outputs["mscs"]["history"]>("mscs.history", { cluster: "data" });
    return data;
  };
  const outage = { ms: 900, isOngoing: false };
  await story.store((tx) => tx.mscs.endFailover("data", failover));
  expect(await stored()).toEqual([{ ...failover, outage }]);
  // A database of an earlier version has no mark.
  await story.store((tx) => tx.settings.set("migrated failovers", "false"));
  const [fenced, online] = failover.steps;
  const steps = [
    { ...fenced, event: { code: "fenced", subject: "db-2" } },
    { ...online, event: { code: "online", subject: "ip" } },
  ];
  expect(await stored()).toEqual([{ ...failover, outage, steps }]);
});

it("takes the state of each contact point from its last test", async () => {
  const pager = await startWebhook(story.rig, "error");
  onTestFinished(() => pager.close());
  const contacts = async () => (await story.rig.query<Outputs["alerts"]["contacts"]>("alerts.contacts")).data;
  for (const name of ["broken", "new"])
    await story.rig.mutate("alerts.setContact", {
      name,
      kind: "webhook",
      least: "error",
      settings: { to: `${story.rig.controller.url}/trpc/nothing` },
    });
  for (const { name } of await contacts())
    if (name !== "new") await story.rig.mutate("alerts.testContact", { name });
  await story.store(async (tx) => {
    await tx.settings.set("migrated contact tests", "false");
    await tx.settings.set("contact-deliveries", "[]");
  });
  await story.rig.restart();
  expect(await contacts()).toMatchObject([
    { name: "broken", state: "failing", failing: { why: expect.stringContaining("it answered") } },
    { name: "duty", state: "ready" },
    { name: "new", state: "untested" },
  ]);
});
