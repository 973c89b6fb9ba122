/** The readiness report through a whole controller and the command line. */
import type { ReadinessReport } from "@bulkhead/core/doctor";
import { beforeAll, expect, it } from "vitest";
import { commandLine } from "../../testing/command-line.ts";
import { eventually, startStory } from "../../testing/story.ts";
import { Visitor } from "../../testing/visitor.ts";

const story = startStory();
const run = commandLine(story);
const report = async (name: string): Promise<ReadinessReport> =>
  (await story.rig.query<ReadinessReport>("doctor.report", { name, fresh: true })).data;

beforeAll(() => story.deployAll(), 60_000);

it("lists agents that give no report as unchecked, and the deployed file's warnings", async () => {
  const { code, out } = await run(["doctor", "web-1", "--json"]);
  const { verdict, risks } = JSON.parse(out) as ReadinessReport;
  expect([code, verdict, risks[0]?.id]).toEqual([1, "incomplete", "web:not-checked:web-1:no-answer"]);
  expect((await report("data")).risks).toContainEqual(
    expect.objectContaining({ source: "plan", code: "R22" }),
  );
  expect(await story.auditOf("mscs.validate")).toEqual([]);
});

it("reports a full disk as a problem, which cannot be accepted", async () => {
  const agent = story.agent("web-2");
  agent.machine.lowDisks = [{ path: "/var", lacks: "space", usedPercent: 100, isFull: true }];
  agent.reportInventory();
  await eventually(async () =>
    expect((await story.snapshot()).problems).toContainEqual(
      expect.objectContaining({ code: "disk-nearly-full", severity: "error" }),
    ),
  );
  const [worst] = (await report("web")).risks;
  expect(worst?.message).toBe("The disk of /var on web-2 has no space left.");
  expect((await story.rig.mutate("doctor.accept", { id: worst?.id, reason: "Later." })).status).toBe(409);
});

it("stores and audits acceptances, and hides them from other roles", async () => {
  const { rig } = story;
  const id = "controller:no-recent-backup";
  expect((await rig.mutate("doctor.accept", { id, reason: " " })).status).toBe(400);
  await Promise.all(
    [id, "controller:no-alert-contact", "controller:no-dead-mans-switch"].map((each) =>
      rig.mutate("doctor.accept", { id: each, reason: "Other tools." }),
    ),
  );
  expect(await story.auditOf("risk.accept")).toMatchObject([{ detail: { reason: "Other tools." } }, {}, {}]);

  const { data } = await rig.mutate<{ token: string }>("tokens.create", {
    name: "web",
    role: "admin",
    clusters: ["web"],
  });
  const limited = new Visitor(story, data.token);
  expect((await limited.query("doctor.report", {})).text).not.toMatch(/Other tools|controller:|db-1/);
  expect((await limited.mutate("doctor.unaccept", { id })).status).toBe(404);

  await rig.restart();
  expect(await run(["doctor", "controller"])).toMatchObject({
    code: 0,
    out: expect.stringContaining("3 accepted"),
  });
  await rig.mutate("doctor.unaccept", { id });
  expect((await report("controller")).verdict).toBe("not-ready");
  expect(await story.auditOf("risk.unaccept")).toHaveLength(1);
});

it("keeps an acceptance of version 0.4, and its ID", async () => {
  const { rig } = story;
  const id = "data:R22:0a7ac6ce";
  const stored = {
    id,
    place: { kind: "mscs", name: "data" },
    severity: "warning",
    message: "Pair data has only one heartbeat path.",
    reason: "One switch.",
    by: "admin",
    at: 0,
  };
  await story.store((tx) => tx.settings.set("accepted-risks", JSON.stringify([stored])));
  const reason = async () => (await report("data")).risks.find((risk) => risk.id === id)?.acceptance?.reason;
  expect(await reason()).toBe("One switch.");
  expect(await story.auditOf("risk.migrate")).toHaveLength(1);
  await rig.mutate("doctor.unaccept", { id });
  expect((await report("data")).risks).toContainEqual(
    expect.objectContaining({ formerId: id, acceptance: null }),
  );
  await rig.mutate("doctor.accept", { id, reason: "Again." });
  expect(await reason()).toBe("Again.");
});
