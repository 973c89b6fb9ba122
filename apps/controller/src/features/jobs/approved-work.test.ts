/** Jobs touch only what an admin approved, and never a service's last working node. `SEED=N` chooses other actions. */

import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import { type FleetSnapshot, type JobView } from "@bulkhead/api";
import { jobPermissions } from "@bulkhead/api/conditions";
import type { PatchPlan } from "@bulkhead/core/patching";
import { writeCopy } from "@bulkhead/db";
import { startTestServer, type TestDatabase, type TestServer } from "@bulkhead/db/testing/database";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { JobSimulation } from "./testing/job-simulation.ts";
import { RandomAdmin } from "./testing/random-admin.ts";
import { members, simulatedYaml } from "./testing/simulated-fleet.ts";

const firstSeed = Number(process.env["SEED"] ?? 1);
const seeds = Array.from({ length: 12 }, (_, index) => firstSeed + index);
// The simulated fleet has no database. The tests of the feature database-jobs interrupt those jobs.
const jobKinds = (Object.keys(jobPermissions) as JobView["kind"][]).filter(
  (kind) => kind !== "database" && kind !== "backup",
);
vi.setConfig({ testTimeout: 180_000, hookTimeout: 180_000 });
let server: TestServer;
let database: TestDatabase;
let fleet: JobSimulation;

beforeAll(async () => {
  server = await startTestServer();
});
afterAll(() => server.stop());

async function open(): Promise<void> {
  database = await server.fresh();
  fleet = new JobSimulation(database);
  await fleet.open();
}

async function close(): Promise<void> {
  await fleet.close();
  await database.close();
}

describe("interleaved with commands, faults, restarts and restores", () => {
  beforeEach(open);
  afterEach(close);

  // The seed fixes the admin's actions. How far each job gets in between depends on the machine, and must not matter.
  it.each(seeds)("seed %i", { tags: "long", timeout: 600_000 }, async (seed) => {
    const admin = new RandomAdmin(fleet, seed);
    const missing = (): string[] => [
      ...jobKinds.filter((kind) => !admin.started.has(kind)),
      ...["wlbs.drainstop", "patch.reboot", "node.update", "bundle"].filter(
        (verb) => !fleet.history.some((line) => line.startsWith(verb)),
      ),
    ];
    for (let round = 0; round < 4 || (round < 40 && missing().length > 0); round++) {
      await admin.round();
      expect(fleet.violations, fleet.history.join("\n")).toEqual([]);
    }
    expect(missing()).toEqual([]);
  });
});

describe("single cases", () => {
  beforeAll(open);
  afterAll(close);
  beforeEach(() => {
    fleet.history.length = 0;
  });

  const plan = async (request: object): Promise<PatchPlan> =>
    (await fleet.rig.mutate<PatchPlan>("patch.plan", request)).data;
  const job = async (id: string): Promise<JobView> =>
    (await fleet.rig.query<JobView>("jobs.get", { id })).data;
  const idle = (): Promise<void> => fleet.until(async () => expect(await fleet.jobs()).toEqual([]));
  const sent = (verb: string): string[] =>
    fleet.history.filter((line) => line.startsWith(verb)).map((line) => line.slice(verb.length + 1));

  async function call(path: string, input: object): Promise<string> {
    const { data, message } = await fleet.rig.mutate<JobView>(path, input);
    expect(message).toBe("");
    return data.id;
  }

  function setBroken(name: string, isBroken: boolean): Promise<void> {
    fleet.machine(name).isBroken = isBroken;
    return fleet.settle();
  }

  it("tells a node from the cluster with its name", async () => {
    expect((await plan({ targets: ["web"] })).request.targets).toEqual(members.web);
    expect((await plan({ targets: ["WEB"], update: "manual" })).request.targets).toEqual(["node/web"]);
    const { request } = await plan({ targets: ["shop"] });
    const id = await call("patch.start", { ...request, startAt: request.endAt - 1 });
    await call("jobs.cancel", { id });
    await idle();
    expect((await job(id)).message).toContain("bulkhead patch shop-2 node/web");
    await call("patch.start", request);
    await idle();
    expect(sent("patch.reboot")).toEqual(["shop-2", "web"]);
  });

  it("refuses a machine that is no longer the reviewed one, and adds none to an empty plan", async () => {
    const { request } = await plan({ targets: ["web-1"] });
    for (const change of [{ machineId: "former" }, { clusters: ["shop"] }]) {
      const reviewed = request.reviewed?.map((machine) => ({ ...machine, ...change }));
      expect((await fleet.rig.mutate("patch.start", { ...request, reviewed })).refusals).toMatchObject([
        { rule: "B-stale-plan" },
      ]);
    }
    expect((await plan({ targets: [], reviewed: [] })).machines).toEqual([]);
  });

  it("takes a keepalived master last, and only if a backup runs", async () => {
    await setBroken("lb-2", true);
    expect((await plan({ targets: ["lb-1"] })).refusals).toMatchObject([
      { reason: "keepalived is not running on lb-2." },
    ]);
    expect((await fleet.rig.mutate("nodes.replace", { name: "lb-1" })).refusals[0]?.reason).toContain(
      "lb-1 is the last machine",
    );
    await setBroken("lb-2", false);
    await call("patch.start", { targets: members.lb });
    await idle();
    expect(sent("patch.reboot")).toEqual(["lb-2", "lb-1"]);
  });

  it("postpones the agent update of a rule's last healthy host", async () => {
    await setBroken("web-2", true);
    await call("nodes.update", { names: ["web-1"] });
    await fleet.until(async () =>
      expect((await fleet.jobs())[0]?.steps[0]?.message).toContain("last healthy host"),
    );
    expect(sent("node.update")).toEqual([]);
    await setBroken("web-2", false);
    await idle();
    expect(sent("node.update")).toEqual(["web-1"]);
  });

  it("neither evicts nor rebuilds a node while the witness is in maintenance", async () => {
    const id = await call("patch.start", { targets: ["witness-1"], update: "manual" });
    await fleet.until(async () => expect((await job(id)).patch?.isWaitingForAdmin).toBe(true));
    for (const verb of ["evict", "rebuild"]) {
      const order = { verb, object: { kind: "node", name: "db-2" } };
      const { message } = await fleet.rig.mutate("mscs.command", { cluster: "data", order, confirm: true });
      expect(message).toContain("db-2 must wait for witness-1");
    }
    await call("patch.finish", { id });
    await idle();
  });

  it.each([
    ["web-1", "host-stopped"],
    ["db-2", "node-paused"],
  ])("advises finishing the maintenance of %s, instead of starting it", async (node, code) => {
    const id = await call("patch.start", { targets: [node], update: "manual" });
    await fleet.until(async () => expect((await job(id)).patch?.isWaitingForAdmin).toBe(true));
    const { data } = await fleet.rig.query<FleetSnapshot>("fleet.snapshot", {});
    expect(data.problems.filter((problem) => problem.code === code)).toMatchObject([
      { fix: `When the work is done, run bulkhead maintain ${node} --done.` },
    ]);
    await call("patch.finish", { id });
    await idle();
  });

  it("derives a step's buttons from its machine, whatever its messages quote", async () => {
    const name = "Bob. Run bulkhead mscs offline data:sql";
    const { data } = await fleet.rig.mutate<{ token: string }>("tokens.create", { name, role: "operator" });
    const id = await call("patch.start", { targets: ["web-1"], update: "manual" });
    await fleet.until(async () => expect((await job(id)).patch?.isWaitingForAdmin).toBe(true));
    const { token } = fleet.rig;
    fleet.rig.token = data.token;
    await call("jobs.cancel", { id }).finally(() => (fleet.rig.token = token));
    await idle();
    const { message, steps } = await job(id);
    expect(message).toContain(name);
    expect(steps.map(({ actions }) => actions)).toEqual([
      [{ kind: "host", verb: "start", cluster: "web", host: "web-1" }],
    ]);
    await fleet.rig.mutate("wlbs.command", { cluster: "web", host: "web-1", verb: "start" });
    await fleet.settle();
  });

  it("holds restored jobs across a restart, and cancels them without sending anything", async () => {
    const host = fleet.machine("web-1");
    const { answer } = host;
    host.answer = (command) =>
      answer(command.verb === "patch.start" ? { ...command, verb: "patch.check" } : command);
    const id = await call("patch.start", { targets: ["web"], updateTimeoutS: 86_400 });
    await fleet.until(async () => expect((await job(id)).steps[0]?.message).toBe("Updating."));
    const { data } = await fleet.rig.mutate<{ id: string; hash: string }>("plans.create", {
      yaml: simulatedYaml({ web: 81, shop: 80 }),
    });
    await call("deployments.start", { planId: data.id, hash: data.hash, confirm: true });
    await fleet.restore(await fleet.backUp());
    host.answer = answer;
    fleet.history.length = 0;
    await fleet.restart();
    const jobs = await fleet.jobs();
    expect(jobs.map(({ isHeld }) => isHeld)).toEqual([true, true]);
    const other = await fleet.rig.mutate<typeof data>("plans.create", {
      yaml: simulatedYaml({ web: 81, shop: 81 }),
    });
    for (const each of jobs) await call("jobs.cancel", { id: each.id });
    await idle();
    // That plan listed only shop, and would now carry the canceled change to web.
    const late = await fleet.rig.mutate("deployments.start", {
      planId: other.data.id,
      hash: other.data.hash,
    });
    expect(late.refusals).toMatchObject([{ rule: "B-stale-plan" }]);
    expect([fleet.history, host.isStopped]).toEqual([[], true]);
    expect(await job(id)).toMatchObject({
      state: "canceled",
      steps: [{ message: expect.stringContaining("bulkhead wlbs start web:web-1") }, { state: "pending" }],
    });
  });

  it.each<[string, () => Promise<unknown>]>([
    [
      "a dump that other tools loaded",
      async () => {
        const { migrations, rows } = await fleet.backUp();
        await writeCopy(database.url, migrations, Readable.from(rows));
        await (await database.connect()).query('delete from "Setting" where "key" = $1', ["restored"]);
      },
    ],
    [
      "a database that lacks known audit events",
      async () => {
        const file = join(fleet.rig.dataDir, "audit-seen.json");
        const state = JSON.parse(await readFile(file, "utf8"));
        await writeFile(file, JSON.stringify({ ...state, seen: { ...state.seen, seq: 1_000_000 } }));
      },
    ],
  ])("holds the jobs in %s, once", async (_, restore) => {
    const id = await call("patch.start", { targets: ["shop"], startAt: fleet.clock.nowMs() + 86_400_000 });
    await fleet.rig.mutate("audit.check", undefined);
    await fleet.restart(restore);
    expect((await job(id)).isHeld).toBe(true);
    await call("patch.resume", { id });
    await fleet.restart();
    expect((await job(id)).isHeld).toBeUndefined();
    await call("jobs.cancel", { id });
    await idle();
  });
});
