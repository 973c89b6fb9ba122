/** Patch runs on a real controller with simulated agents. Core tests the decisions, and e2e/src/patch real machines. */

import type { JobView } from "@bulkhead/api";
import type { PatchPlan } from "@bulkhead/core/patching";
import type { PatchReport } from "@bulkhead/protocol";
import { beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { Health } from "../../base/health.ts";
import { commandLine } from "../../testing/command-line.ts";
import { fleetYaml } from "../../testing/fleet-file.ts";
import { ruleView, wlbsStatus } from "../../testing/statuses.ts";
import { eventually, startStory } from "../../testing/story.ts";
import { useTimeTravel } from "../../testing/time-travel.ts";
import { Visitor } from "../../testing/visitor.ts";
import { startDeployment } from "../jobs/testing/paused-jobs.ts";
import { Confirmations } from "../nodes/confirmations.ts";
import { plainOutput } from "./node-commands.ts";

const travel = useTimeTravel();
const story = startStory();
const hosts = ["web-1", "web-2", "web-3"];
let report: PatchReport;

const job = async (id: string) => (await story.rig.query<JobView>("jobs.get", { id })).data;
const plan = async (request: object) => (await story.rig.mutate<PatchPlan>("patch.plan", request)).data;
const sent = (node: string) => story.agent(node).commands.map(({ verb }) => verb);
const problems = async () => (await story.snapshot()).problems.filter(({ code }) => code === "patch-halted");

function setHost(name: string, state: "converged" | "stopped"): void {
  const rules = [ruleView({ ownedCount: state === "stopped" ? 0 : 4096 })];
  story.agent(name).status = wlbsStatus({ hostId: hosts.indexOf(name) + 1, state, rules });
}

/** Retries while a report is late, which makes the controller refuse. */
function start(request: object): Promise<string> {
  return eventually(async () => {
    const { status, message, data } = await story.rig.mutate<JobView>("patch.start", request);
    expect(status, message).toBe(200);
    return data.id;
  });
}

async function restart(): Promise<void> {
  await Promise.all([...story.agents.values()].map((agent) => agent.disconnect()));
  await story.rig.restart();
  for (const agent of story.agents.values()) {
    agent.baseUrl = story.rig.controller.url;
    agent.connect();
  }
}

async function userWith(role: string, clusters: string[] | null): Promise<Visitor> {
  const { data } = await story.rig.mutate<{ token: string }>("tokens.create", { name: role, role, clusters });
  return new Visitor(story, data.token);
}

beforeAll(async () => {
  await story.deployAll();
  for (const name of hosts) {
    const agent = story.agent(name);
    agent.reportInventory();
    agent.answer = ({ verb, args }) => {
      if (verb === "wlbs.drainstop" || verb === "wlbs.start")
        setHost(name, verb === "wlbs.start" ? "converged" : "stopped");
      if (verb === "patch.start") report = { ...report, state: "running" };
      if (args["script"] === "missing") return { code: "refused", message: "It does not exist.\n\u001b[2J" };
      return { code: "ok", message: "", ...(verb === "patch.status" && { data: report }) };
    };
  }
  await eventually(async () => expect((await plan({ targets: ["web"] })).refusals).toEqual([]));
});

it("refuses missing scripts in the plan, and starts nothing", async () => {
  const request = {
    targets: ["web-1"],
    update: "script",
    script: "missing",
    startAt: Date.now() + 3_600_000,
  };
  await eventually(async () =>
    expect((await story.rig.mutate("patch.start", request)).refusals).toMatchObject([
      { rule: "B-patch-node", reason: "web-1: It does not exist.\\n\\u001b[2J" },
    ]),
  );
  expect((await story.auditOf("patch.start"))[0]?.outcome).toBe("refused");
  expect((await story.rig.mutate("patch.plan", { update: "script", script: "a; reboot" })).status).toBe(400);
  expect((await story.rig.mutate("patch.start", { targets: ["web"], endAt: 1 })).status).toBe(422);
  expect((await story.rig.mutate("patch.plan", { targets: ["wbe"] })).status).toBe(404);
});

it("takes no machine while the controller cannot store its state", async () => {
  const fault = vi.spyOn(Health.prototype, "message", "get").mockReturnValue("The disk is full.");
  onTestFinished(() => fault.mockRestore());
  const id = await start({ targets: ["web-1"] });
  await eventually(async () => expect((await job(id)).steps[0]?.message).toBe("The disk is full."));
  await story.rig.mutate("jobs.cancel", { id });
  await eventually(async () => expect((await job(id)).state).toBe("canceled"));
  expect(sent("web-1")).not.toContain("wlbs.drainstop");
});

it("keeps a scheduled run for the roles that may operate its clusters", async () => {
  const [web, data] = [await userWith("operator", ["web"]), await userWith("operator", ["data"])];
  const request = { startAt: Date.now() + 3_600_000 };
  const { id, steps } = (await web.mutate<JobView>("patch.start", request)).data;
  expect(steps.map(({ name, message }) => `${name} ${message?.slice(0, 13)}`)).toEqual(
    hosts.map((name) => `${name} Scheduled for`),
  );
  expect((await web.mutate("patch.start", request)).rule).toBe("B-busy");
  expect((await data.mutate("patch.start", { targets: ["web-1"] })).status).toBe(404);
  expect((await data.mutate("patch.pause", { id })).status).toBe(404);
  expect((await data.query("patch.output", { id, node: "web-1" })).status).toBe(404);
  expect((await web.mutate("patch.finish", { id })).rule).toBe("B-patch-state");
  expect((await web.mutate("jobs.cancel", { id })).status).toBe(200);
  await eventually(async () => expect((await job(id)).state).toBe("canceled"));
  expect((await web.mutate("patch.resume", { id })).rule).toBe("B-patch-state");
});

it("takes no machine for a token that was revoked after it scheduled the run", async () => {
  const token = (await story.rig.mutate<{ id: string; token: string }>("tokens.create", { name: "ci" })).data;
  const request = { targets: ["web-3"], startAt: Date.now() + 3_600_000 };
  const { id } = (await new Visitor(story, token.token).mutate<JobView>("patch.start", request)).data;
  await story.rig.mutate("tokens.revoke", { id: token.id });
  travel(61);
  await eventually(async () =>
    expect((await job(id)).message).toContain("ci, who started this run, may no longer"),
  );
  expect(sent("web-3")).not.toContain("wlbs.drainstop");
});

it("never starts a run whose end time has passed in the meantime", async () => {
  const id = await start({
    targets: ["web-3"],
    startAt: Date.now() + 3_600_000,
    endAt: Date.now() + 7_200_000,
  });
  travel(121);
  await eventually(async () => expect((await job(id)).message).toContain("The run reached its end time"));
  expect(sent("web-3")).not.toContain("wlbs.drainstop");
});

it("continues an update after a restart, and halts when it fails", async () => {
  report = { bootId: "1", state: "absent", failure: null, reboot: { state: "none" }, output: "" };
  const id = await start({ targets: ["web"] });
  await eventually(async () => expect((await job(id)).steps[0]?.message).toBe("Updating."));
  await story.rig.mutate("patch.pause", { id });
  const deployment = await startDeployment(
    story,
    fleetYaml().replace("heartbeat: fast", "heartbeat: default"),
  );
  expect((await job(deployment)).steps[0]?.message).toMatch(/^Queued behind patch run/);
  await story.rig.mutate("jobs.cancel", { id: deployment });
  await restart();
  expect((await job(id)).patch?.pausedBy).toBe("local CLI");
  expect((await story.snapshot()).plannedWork).toMatchObject([{ name: "web-1", job: id }]);

  const output = "<b>E</b>: \u001b[31mhttps://ada:hunter22@mirror.example/\u001b[0m\u0000\n";
  report = { ...report, state: "failed", failure: "apt-get exited with code 100.", output };
  await eventually(async () => expect((await job(id)).state).toBe("failed"));
  expect((await job(id)).steps.map(({ state }) => state)).toEqual(["failed", "pending", "pending"]);
  expect(sent("web-1").filter((verb) => /start|reboot/.test(verb))).toEqual(["patch.start"]);
  expect(sent("web-2")).not.toContain("wlbs.drainstop");
  const shown = await commandLine(story)(["jobs", "output", id.slice(0, 8), "WEB-1"]);
  expect(shown.out).toMatch(/^<b>E<\/b>: https:\/\/ada:\W+@mirror\.example\/\\u0000$/);

  expect(await problems()).toMatchObject([
    { message: expect.stringContaining("bulkhead wlbs start web:web-1") },
  ]);
  setHost("web-1", "converged");
  await eventually(async () => expect(await problems()).toEqual([]));
});

it("stops although a run waits for a report that confirms its drain", async () => {
  const agent = story.agent("web-3");
  const { answer } = agent;
  const stamp = { boot: "unreported", sequence: 1, generation: 1, epoch: null };
  agent.answer = (command) =>
    command.verb === "wlbs.drainstop" ? { code: "ok", message: "", stamp } : answer(command);
  const confirm = vi.spyOn(Confirmations.prototype, "confirm");
  onTestFinished(() => confirm.mockRestore());
  const id = await start({ targets: ["web-3"] });
  await eventually(() => expect(confirm).toHaveBeenCalledWith(expect.objectContaining({ stamp })));
  await restart();
  expect((await job(id)).state).toBe("running");
});

it("keeps the last state of a progress line, and escapes other control characters", () => {
  expect(plainOutput("10%\r50%\r100%\r\n\u001b]0;title\u0007a\tb\b\u202e\ud800")).toBe(
    "100%\na\tb\\u0008\\u202e\ufffd",
  );
});
