/** From a stopped web server to its repair: the alert, the log, the machines' states, the terminal and the restart. */
import type { CommandOutcome } from "@bulkhead/api";
import { machineState } from "@bulkhead/api/conditions";
import type { RoleId } from "@bulkhead/core/people";
import { byRootCause, worstFirst } from "@bulkhead/core/problems";
import { beforeAll, expect, it, onTestFinished } from "vitest";
import { commandLine, follow, terminal } from "../../testing/command-line.ts";
import { fleetYaml } from "../../testing/fleet-file.ts";
import { giveJournal } from "../../testing/journal.ts";
import { memberView, mscsStatus, ruleView, wlbsStatus } from "../../testing/statuses.ts";
import { eventually, startStory } from "../../testing/story.ts";

const story = startStory();
const run = commandLine(story);
const hosts = ["web-1", "web-2", "web-3"];
const nginx = { cluster: "web", unit: "nginx.service" };
const restart = (input: object = {}) =>
  story.rig.mutate<CommandOutcome[]>("nodes.restartUnit", { ...nginx, ...input });
const restarts = () =>
  hosts.map((node) => story.agent(node).commands.filter(({ verb }) => verb === "node.restartUnit").length);
const causes = async () => byRootCause(worstFirst((await story.snapshot()).problems));
/** The hosts that a restart does not repair. */
const broken = new Set<string>();

function report(node: string, isRunning: boolean): void {
  const rules = [
    ruleView(isRunning ? {} : { health: "failing", healthText: "connection refused" }),
    ruleView({ name: "admin", listener: isRunning ? "listening" : "none" }),
  ];
  const members = [1, 2, 3].map((id) => memberView(id));
  story.agent(node).status = wlbsStatus({ hostId: hosts.indexOf(node) + 1, members, rules });
}

async function states(...nodes: string[]): Promise<string[]> {
  const fleet = await story.snapshot();
  return nodes.map((node) => machineState(fleet, node).word);
}

/** A terminal without a size counts as 80 columns wide. */
async function screen(...args: string[]): Promise<string> {
  const out = (await terminal(story)(args)).out.replaceAll("\r", "");
  expect(out.split("\n").filter(({ length }) => length > 80)).toEqual([]);
  return out;
}

async function callAs(role: RoleId, clusters: string[] | null) {
  const { data } = await story.rig.mutate<{ token: string }>("tokens.create", { name: role, role, clusters });
  const headers = { authorization: `Bearer ${data.token}`, "content-type": "application/json" };
  return (path: string, body?: object) =>
    fetch(`${story.rig.controller.url}${path}`, {
      headers,
      ...(body && { method: "POST", body: JSON.stringify(body) }),
    });
}

beforeAll(async () => {
  await story.joinAll();
  story.reportHealthy();
  for (const node of hosts) {
    report(node, true);
    story.agent(node).answer = ({ verb }) => {
      if (verb === "node.restartUnit") report(node, !broken.has(node));
      return { code: "ok", message: "" };
    };
  }
  await story.rig.deploy(fleetYaml().replace("mscs:", "      admin: { ports: 8081, protocol: tcp }\nmscs:"));
}, 60_000);

it("adds the unit", async () => {
  const add = ["wlbs", "set-unit", "web", "nginx", "http", "web/admin"];
  expect((await restart()).status).toBe(404);
  for (const node of hosts)
    giveJournal(story.agent(node), { "nginx.service": [`bind() failed with bha_${"x".repeat(16)}`] });
  await screen(...add);
  expect((await story.snapshot()).services.map(({ units }) => units)).toEqual([
    [nginx.unit],
    [nginx.unit],
    undefined,
  ]);
  expect(await states("web-1", "db-1", "db-2", "witness-1")).toEqual([
    "Serving",
    "Serving",
    "Ready to take over",
    "Witness",
  ]);
  expect(await screen("show", "web")).toMatch(/web-1 +serving/);
});

it("refuses to restart a server that works, or another unit", async () => {
  expect((await restart()).status).toBe(409);
  expect(await run(["restart", "web-1"])).toMatchObject({ code: 1, err: expect.stringContaining("--yes") });
  for (const input of [{ unit: "ssh" }, { unit: "bulkhead-agent" }, { host: "db-1" }])
    expect((await restart({ host: "web-1", confirm: true, ...input })).status).toBe(404);
  expect(restarts()).toEqual([0, 0, 0]);
});

it("reports a server that has stopped everywhere once, with its unit, log and restart", async () => {
  const watch = follow(story, ["status", "--watch"]);
  onTestFinished(watch.stop);
  await eventually(() => expect(watch.output()).toMatch(/web\/http \(port 80\) +up/));
  for (const node of hosts) report(node, false);
  const message =
    "web/http is down: nginx.service fails the health check on every host (connection refused).";
  await eventually(() => expect(watch.output()).toContain(message));
  const actions = [
    { kind: "restartUnit", ...nginx, host: null },
    { kind: "unitLog", node: "web-1" },
  ];
  expect(await causes()).toMatchObject([
    { root: { message, repair: { actions } }, effects: [{ key: "service admin" }] },
  ]);
  await eventually(async () =>
    expect((await story.snapshot()).services[0]?.log).toEqual(["bind() failed with ********"]),
  );
  expect(await states(...hosts)).toEqual(["Failing", "Failing", "Failing"]);
});

it.each(["status", "show web", "show http", "show web-1", "problems"])(
  "%s fits a terminal, with one log and one fix",
  async (command) => {
    expect(
      (await screen(...command.split(" "))).match(/bind\(\)|bulkhead restart web nginx.service/g),
    ).toHaveLength(2);
  },
);

it("wraps an error on a terminal, but not in a pipe", async () => {
  expect(await screen("move", "web/http")).toContain("web/http cannot be moved");
  expect((await run(["move", "web/http"])).err).toMatch(/^web\/http cannot be moved.*maintain NODE$/m);
});

it("shows one state on a terminal, and keeps the released words in a pipe", async () => {
  expect(await screen("nodes")).toMatch(/web-2 +failing/);
  expect(await screen("doctor")).toMatch(/^Not ready: /);
  expect((await run(["doctor"])).out).toMatch(/\n\nNot ready: .*\nTo accept a risk: .*\n?$/);
  expect((await run(["nodes"])).out).toMatch(/web-2 +wlbs +web +online/);
  expect((await run(["show", "web"])).out).toMatch(/web-2 +converged .* fails on every host/);
});

it.each([
  ["viewer", null, false],
  ["operator", ["data"], false],
  ["operator", ["web"], true],
] as const)("lets a %s of %j read the log and restart: %s", async (role, clusters, isAllowed) => {
  const call = await callAs(role, clusters && [...clusters]);
  const snapshot = await (await call("/trpc/fleet.snapshot")).text();
  expect(snapshot).toContain("fleetName");
  expect(snapshot.includes("bind()")).toBe(isAllowed);
  let stream = "";
  for await (const chunk of (await call("/trpc/fleet.changes")).body ?? []) {
    stream += Buffer.from(chunk).toString();
    if (/fleetName.*\n/.test(stream)) break;
  }
  expect(stream.includes("bind()")).toBe(isAllowed);
  const { status } = await call("/trpc/nodes.restartUnit", { json: { ...nginx, unit: "other" } });
  expect(status).toBe(isAllowed ? 404 : 403);
});

it("is done only where the checks pass again, and restarts only failing hosts", async () => {
  broken.add("web-2");
  const { data } = await restart();
  expect(data.map(({ code }) => code)).toEqual(["ok", "failed", "ok"]);
  expect(data[1]?.message).toContain("Its log ends with: bind() failed with ********");
  const events = (await story.auditOf("node.restart-unit")).slice(0, 3);
  expect(events.map(({ object, outcome }) => `${object.name} ${outcome}`).sort()).toEqual([
    "web-1 done",
    "web-2 failed",
    "web-3 done",
  ]);
  expect(await causes()).toMatchObject([
    { root: { repair: { actions: [{ host: "web-2" }, { node: "web-2" }] } } },
  ]);
  broken.clear();
  expect(await run(["restart", "web/http"])).toMatchObject({
    code: 0,
    out: "web-2: Restarted nginx.service. Its checks pass.",
  });
  expect(restarts()).toEqual([1, 2, 1]);
  expect((await story.snapshot()).services[0]).not.toHaveProperty("log");
  expect(await states(...hosts)).toEqual(["Serving", "Serving", "Serving"]);
});

it("reports a lost database node once, with the outage of its group", async () => {
  await story.agent("db-1").disconnect();
  const status = mscsStatus("db-2");
  if (status.service !== "mscs") throw new Error("not a pair's status");
  const { view } = status.mscs;
  view.nodes = view.nodes.map((node) => (node.name === "db-1" ? { ...node, state: "unclean" } : node));
  view.groups = view.groups.map((group) => ({ ...group, state: "unknown" }));
  story.agent("db-2").status = status;
  await eventually(async () => expect((await story.snapshot()).services.at(-1)?.state).toBe("down"));
  expect(await screen("show", "data")).toMatch(/^data: db-1 unreachable, db-2 ready to take over/);
  expect((await causes()).map(({ root }) => root.code)).toEqual(["node-unclean"]);
});

it("a stopped host is in maintenance, and a silenced machine keeps its state", async () => {
  story.agent("web-3").status = wlbsStatus({ hostId: 3, state: "stopped" });
  expect(
    (await story.rig.mutate("work.begin", { name: "db-1", reason: "New disk", forMs: 600_000 })).status,
  ).toBe(200);
  await eventually(async () =>
    expect(await states("web-3", "db-1")).toEqual(["In maintenance", "Unreachable, silenced"]),
  );
});
