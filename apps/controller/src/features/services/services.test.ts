/** The snapshot, the problems, `bulkhead status` and the metrics agree on a service's state. */
import type { RuleView } from "@bulkhead/core/wlbs";
import { expect, it } from "vitest";
import { commandLine } from "../../testing/command-line.ts";
import { fleetYaml } from "../../testing/fleet-file.ts";
import { memberView, ruleView, wlbsStatus } from "../../testing/statuses.ts";
import { eventually, startStory } from "../../testing/story.ts";
import { serviceMetrics } from "../metrics/service-readings.ts";

const story = startStory();

function reportOnAllHosts(change: Partial<RuleView>): void {
  const members = [1, 2, 3].map((id) => memberView(id));
  for (const { hostId, node } of members)
    story.agent(node).status = wlbsStatus({ hostId, members, rules: [ruleView(change)] });
}

async function expectStatus(code: number, line: RegExp): Promise<void> {
  const result = await commandLine(story)(["status"]);
  expect(result).toMatchObject({ code, out: expect.stringMatching(line) });
}

async function expectState(state: string): Promise<string[]> {
  await eventually(async () =>
    expect((await story.snapshot()).services.map((one) => one.state)).toEqual([state, "up"]),
  );
  const { problems } = await story.snapshot();
  return problems.map(({ severity, code, message }) => `${severity} ${code}: ${message}`);
}

it("a healthy fleet exits with 0, and an unknown name is an error", async () => {
  await story.deployAll();
  expect(await expectState("up")).toEqual([]);
  await expectStatus(0, /web\/http \(port 80\) +up/);
  expect((await commandLine(story)(["status", "nope"])).code).toBe(1);
});

it("a server that has stopped on all hosts is one error", async () => {
  reportOnAllHosts({ health: "failing", healthText: "connection refused" });
  expect(await expectState("down")).toEqual([
    "error service-down: web/http is down: no host passes the health check (connection refused).",
  ]);
  await expectStatus(6, /web\/http \(port 80\) +down .*connection refused/);
  const listed = await commandLine(story)(["status", "data", "--json"]);
  expect([listed.code, JSON.parse(listed.out)]).toMatchObject([0, [{ id: "data/sql", state: "up" }]]);
  const fleet = await story.snapshot();
  expect(serviceMetrics["service_state"]?.read({ fleet })).toContainEqual({
    labels: { cluster: "web", name: "http", state: "down" },
    value: 1,
  });
});

it("a disabled rule is off, which alerts nobody but is not a success", async () => {
  reportOnAllHosts({ state: "disabled", ownedCount: 0 });
  const problems = await expectState("off");
  expect(problems).toContain("note service-off: web/http is off: an admin disabled it on all hosts.");
  expect(problems.filter((problem) => !problem.startsWith("note"))).toEqual([]);
  await expectStatus(3, /off .*\n[^]*bulkhead wlbs enable web all:80/);
});

it("a restart remembers which services have never worked, so only the others are errors", async () => {
  const members = [1, 2, 3].map((id) => memberView(id));
  const rules = ["http", "api"].map((name) => ruleView({ name, listener: "none" }));
  for (const { hostId, node } of members) story.agent(node).status = wlbsStatus({ hostId, members, rules });
  await story.rig.deploy(fleetYaml().replace("mscs:", "      api: { ports: 81, protocol: tcp }\nmscs:"));
  await story.rig.restart();
  for (const agent of story.agents.values()) {
    await agent.disconnect();
    Object.assign(agent, { baseUrl: story.rig.controller.url }).connect();
  }
  await eventually(async () => {
    const { problems } = await story.snapshot();
    expect(problems.map(({ code, subject }) => `${code} ${subject?.name}`).sort()).toEqual([
      "service-down http",
      "service-never-up api",
    ]);
  });
});
