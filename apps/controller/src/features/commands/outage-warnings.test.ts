/** A command that would leave a service without a node needs a confirmation. */
import { beforeAll, expect, it } from "vitest";
import { commandLine, terminal } from "../../testing/command-line.ts";
import type { Outputs } from "../../testing/rig.ts";
import { ruleView, wlbsStatus } from "../../testing/statuses.ts";
import { eventually, startStory } from "../../testing/story.ts";

const story = startStory();
beforeAll(() => story.deployAll(), 60_000);

const warning = "This leaves web/http without a working host.";
const drain = ["wlbs", "drain", "web", "all:80"];
const sent = (verb: string, node = "web-1") =>
  story.agent(node).commands.filter((one) => one.verb === verb).length;

it("asks on a terminal, and sends nothing without a yes", async () => {
  const declined = await terminal(story)(drain, "no\n");
  expect(declined).toMatchObject({ code: 1, out: expect.stringContaining(warning) });
  expect(sent("wlbs.drain")).toBe(0);
  expect((await terminal(story)(["wlbs", "stop", "web"], "yes\n")).code).toBe(0);
  expect(sent("wlbs.stop")).toBe(1);
  const offline = await terminal(story)(["mscs", "offline", "data:sql"], "\n");
  expect(offline).toMatchObject({
    code: 1,
    out: expect.stringMatching(/This stops data\/sql.*Nothing was changed/s),
  });
  expect(sent("mscs.order", "db-1") + sent("mscs.order", "db-2")).toBe(0);
});

it("refuses a script and the API without a confirmation", async () => {
  for (const words of [drain, [...drain, "--json"]])
    expect(await commandLine(story)(words)).toMatchObject({ code: 1, err: expect.stringContaining(warning) });
  const order = { cluster: "web", verb: "drain", target: "all:80" };
  expect(await story.rig.mutate("wlbs.command", order)).toMatchObject({
    status: 409,
    refusals: [{ rule: "B-confirm" }],
  });
  expect(sent("wlbs.drain")).toBe(0);
});

it("only warns once the command is confirmed", async () => {
  expect(await commandLine(story)([...drain, "--yes"])).toMatchObject({
    code: 0,
    err: `Warning: ${warning}`,
  });
  expect((await terminal(story)([...drain, "--yes"])).code).toBe(0);
  expect(sent("wlbs.drain")).toBe(2);
  const order = { cluster: "web", verb: "disable", target: "all:80", confirm: true };
  const { data } = await story.rig.mutate<Outputs["wlbs"]["command"]>("wlbs.command", order);
  expect(data[0]).toMatchObject({ code: "ok", warnings: [warning] });
});

it("warns about one host only if it is the last that works", async () => {
  const stop = { cluster: "web", host: "web-1", verb: "stop" };
  const warnings = async () => (await story.rig.query<string[]>("wlbs.warnings", stop)).data;
  expect(await warnings()).toEqual([]);
  const failing = ruleView({ health: "failing", healthText: "connection refused", ownedCount: 0 });
  story.agent("web-2").status = wlbsStatus({
    hostId: 2,
    state: "stopped",
    rules: [ruleView({ ownedCount: 0 })],
  });
  story.agent("web-3").status = wlbsStatus({ hostId: 3, rules: [failing] });
  await eventually(async () =>
    expect(await warnings()).toContain(
      "This leaves web/http without a working host (web-2: stopped; web-3: connection refused).",
    ),
  );
});
