/** A worker from the command line: its deployment, state, log, move, restart and rollback. */
import { setTimeout as delay } from "node:timers/promises";
import type { WorkerView } from "@bulkhead/core/wlbs";
import { beforeAll, expect, it } from "vitest";
import { commandLine } from "../../testing/command-line.ts";
import { fleetYaml } from "../../testing/fleet-file.ts";
import { giveJournal } from "../../testing/journal.ts";
import { memberView, wlbsStatus } from "../../testing/statuses.ts";
import { eventually, startStory } from "../../testing/story.ts";

const story = startStory();
const run = commandLine(story);
const hosts = ["web-1", "web-2", "web-3"];
const drained = new Set<string>();
/** The hosts on which the unit fails. */
const broken = new Set<string>();
/** Each host that has run the worker, in order. */
const owners = ["web-1"];

const withWorker = (settings: string): string =>
  fleetYaml().replace("mscs:", `    workers:\n      jobs: { ${settings} }\nmscs:`);
const worker = async () => (await story.snapshot()).services.find(({ id }) => id === "web/jobs");

function unitOn(node: string): string | undefined {
  const policy = story.agent(node).bundles.at(-1)?.policy;
  return policy?.service === "wlbs" ? policy.wlbs.workers?.[0]?.unit : undefined;
}

/** Elects as the hosts do without failback. A policy takes effect when all hosts have it. */
function report(): void {
  const [unit, ...others] = new Set(hosts.map(unitOn));
  if (unit === undefined || others.length > 0) return;
  const fails = (node: string): boolean => broken.has(node) || unit === "broken.service";
  const willing = hosts.filter((node) => !drained.has(node) && !fails(node));
  const owner = willing.find((node) => node === owners.at(-1)) ?? willing[0] ?? null;
  if (owner !== null && owner !== owners.at(-1)) owners.push(owner);
  for (const [index, node] of hosts.entries()) {
    const view: WorkerView = {
      name: "jobs",
      unit,
      owner,
      state: drained.has(node) ? "draining" : "enabled",
      phase: fails(node) ? "failed" : node === owner ? "running" : "standby",
      ...(fails(node) && { failure: { cause: "exited", text: `${unit} exited with status 1` } }),
    };
    const members = [1, 2, 3].map((id) => memberView(id));
    story.agent(node).status = wlbsStatus({ hostId: index + 1, members, workers: [view] });
  }
}

beforeAll(async () => {
  await story.joinAll();
  story.reportHealthy();
  for (const node of hosts) {
    const agent = story.agent(node);
    giveJournal(agent, { "jobs.service": [`job done on ${node}`] });
    const { answer } = agent;
    agent.answer = (command) => {
      if (command.verb === "wlbs.drain") drained.add(node);
      if (command.verb === "wlbs.enable") for (const set of [drained, broken]) set.delete(node);
      report();
      return command.verb === "node.logs" ? answer(command) : { code: "ok", message: "" };
    };
    const send = agent.send.bind(agent);
    agent.send = (frame) => {
      if (frame.type === "bundleResult") report();
      send(frame);
    };
  }
  expect(await story.rig.deploy(withWorker("unit: jobs, uses: [web/http]"))).toMatchObject({ state: "done" });
}, 90_000);

it("shows the worker and its log, without a port", async () => {
  expect(await run(["status", "jobs"])).toMatchObject({
    code: 0,
    out: expect.stringMatching(/web\/jobs \(worker\) +up .*running on web-1\n/),
  });
  const { out } = await run(["show", "web/jobs"]);
  expect(out).toMatch(/Unit: jobs.service\n.*\nweb-1 +running\s+web-2 +ready to take over/);
  expect(out).not.toMatch(/port|outside/i);
  expect((await worker())?.uses).toEqual(["web/http"]);
  expect((await run(["logs", "web/jobs"])).out).toContain("job done on web-1");
});

it("moves it once, and leaves no host drained", async () => {
  expect(await run(["move", "web/jobs", "--to", "web-3"])).toMatchObject({
    code: 0,
    out: expect.stringContaining("from web-1 to web-3"),
  });
  expect(await run(["move", "jobs", "--to", "web-3"])).toMatchObject({
    code: 0,
    out: expect.stringContaining("already"),
  });
  expect((await run(["move", "jobs"])).code).toBe(0);
  expect(owners).toEqual(["web-1", "web-3", "web-1"]);
  expect([...drained]).toEqual([]);
  expect(await story.auditOf("wlbs.move-worker")).toHaveLength(3);
});

it("waits for a handover in progress, and names the work that a limit cut off", async () => {
  const show = (...views: Partial<WorkerView>[]): void => {
    const members = [1, 2, 3].map((id) => memberView(id));
    const usual = {
      name: "jobs",
      unit: "jobs.service",
      owner: "web-2",
      state: "enabled",
      phase: "standby",
    } as const;
    for (const [index, node] of hosts.entries())
      story.agent(node).status = wlbsStatus({
        hostId: index + 1,
        members,
        workers: [{ ...usual, ...views[index] }],
      });
  };
  const cutOff = { at: 1, text: "jobs.service was killed" };
  show({ phase: "stopping", isFinishing: true }, { phase: "waiting" });
  await eventually(async () =>
    expect((await worker())?.reason).toContain("finishing its work on web-1, and moves to web-2"),
  );
  const moving = run(["move", "jobs", "--to", "web-2"]);
  await eventually(async () => expect(await story.auditOf("wlbs.move-worker")).toHaveLength(4));
  show({ phase: "stopping", isFinishing: true }, { phase: "running" });
  await eventually(async () => expect((await worker())?.reason).toContain("running on web-2"));
  expect(await Promise.race([moving, delay(1_000, "still waiting")])).toBe("still waiting");
  show({ cutOff }, { phase: "running" });
  expect(await moving).toMatchObject({
    code: 0,
    out: expect.stringContaining("On web-1, jobs.service was killed."),
  });
  report();
  await eventually(async () => expect((await worker())?.reason).toBe("running on web-1"));
});

it("refuses a move to a host that cannot run it", async () => {
  broken.add("web-2");
  report();
  await eventually(async () => expect((await worker())?.state).toBe("degraded"));
  expect(await run(["move", "jobs", "--to", "web-2"])).toMatchObject({
    code: 1,
    err: expect.stringContaining("exited with status 1"),
  });
  expect((await run(["move", "jobs", "--to", "db-1"])).code).toBe(1);
  expect((await run(["move", "jobs", "--no-wait"])).code).toBe(2);
  expect(owners).toHaveLength(3);
});

it("restarts it where it runs, and retries it if it fails everywhere", async () => {
  expect(await run(["restart", "web/jobs"])).toMatchObject({
    code: 0,
    out: expect.stringContaining("web-1: Restarted jobs.service"),
  });
  expect((await run(["restart", "web-3", "jobs"])).err).toContain("running on web-1, not on web-3");
  for (const node of hosts) broken.add(node);
  report();
  await eventually(async () => expect((await run(["status", "jobs"])).code).toBe(6));
  expect((await run(["restart", "web/jobs"])).code).toBe(0);
  await eventually(async () => expect((await worker())?.state).toBe("up"));
});

it("names a host on which it is drained, and protects the last host", async () => {
  for (const host of ["web-2", "web-3"])
    expect((await run(["wlbs", "drain", host, "jobs", "--wait"])).code).toBe(0);
  expect((await story.snapshot()).problems.filter(({ code }) => code === "worker-disabled")).toHaveLength(2);
  const order = { cluster: "web", host: "web-1", verb: "drainstop" };
  expect((await story.rig.query<string[]>("wlbs.warnings", order)).data.join()).toContain(
    "leaves web/jobs without",
  );
  expect(await run(["maintain", "web-1", "--yes"])).toMatchObject({
    code: 1,
    out: expect.stringContaining("last healthy host of web/jobs"),
  });
  expect((await run(["wlbs", "enable", "web", "jobs"])).code).toBe(0);
});

it("rolls back a deployment after which the worker fails", async () => {
  const { why } = await story.rig.deploy(withWorker("unit: broken"));
  expect(why).toContain("web/jobs stopped working");
  await eventually(async () =>
    expect(await worker()).toMatchObject({ state: "up", units: ["jobs.service"] }),
  );
});
