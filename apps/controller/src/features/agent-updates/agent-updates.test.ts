import type { Actor } from "@bulkhead/api";
import type { AuditEvent } from "@bulkhead/core/audit";
import { samplePolicy } from "@bulkhead/core/wlbs/testing/sample";
import type { Db, JobRow, NodeRow, Tx } from "@bulkhead/db";
import { generateKey, type InventoryReport, releaseName, verifyUpdateCommand } from "@bulkhead/protocol";
import { sampleInventory } from "@bulkhead/protocol/testing/samples";
import { silentLogger } from "@bulkhead/runtime";
import { expect, it } from "vitest";
import { ChangeFeed } from "../../base/change-feed.ts";
import type { FleetCache } from "../../base/fleet-cache.ts";
import { LiveFleet } from "../../base/reports/live-fleet.ts";
import { ManualClock } from "../../testing/manual-clock.ts";
import { wlbsStatus } from "../../testing/statuses.ts";
import { type JobKind, newJob } from "../jobs/job-kind.ts";
import { JobRunner, type JobRunnerOptions } from "../jobs/job-runner.ts";
import type { AgentHub } from "../nodes/links/hub.ts";
import { AgentUpdates } from "./agent-updates.ts";

const release = { version: "0.2.0", sha256: "ab".repeat(32) };
const target = releaseName(release);
const former = "0.1.0-0123456789ab";
const names = ["web-1", "web-2", "web-3"];
const ada: Actor = { kind: "user", id: "1", name: "Ada" };

/** Stores jobs and audit events in memory. While `isFull` is set, every write fails. */
function memoryDb() {
  const store = { jobs: new Map<string, JobRow>(), log: [] as string[], isFull: false };
  const put: Db["jobs"]["put"] = async (changes) => {
    if (store.isFull) throw new Error("no space left on device");
    const { jobs, steps } = structuredClone(changes);
    for (const job of jobs) store.jobs.set(job.id, { ...job, steps: store.jobs.get(job.id)?.steps ?? [] });
    for (const step of steps) store.jobs.get(step.jobId)!.steps[step.position] = step;
  };
  const unfinished = async () =>
    structuredClone([...store.jobs.values()].filter(({ state }) => state === "running"));
  const append = (...events: AuditEvent[]) =>
    void store.log.push(...events.map(({ action, outcome }) => `${action} ${outcome}`));
  const change = (work: (tx: Tx) => Promise<void>) => work({ jobs: { put }, audit: { append } } as Tx);
  return { store, db: { jobs: { put, unfinished }, change } as unknown as JobRunnerOptions["db"] };
}

/** Three hosts in one cluster, and the job runner with stand-in deployments that only hold their lock. */
async function setUp() {
  const clock = new ManualClock();
  const feed = new ChangeFeed(clock);
  const live = new LiveFleet(clock, feed);
  const signingKey = generateKey("ed25519");
  const wlbs = { ...samplePolicy(3), cluster: "web" };
  const policy = { service: "wlbs" as const, wlbs, wall: { vips: [], mscsAddresses: [] } };
  const rows = names.map((name) => ({ name, inventory: null }) as unknown as NodeRow);
  const fleetCache = {
    applied: { plan: { policies: Object.fromEntries(names.map((name) => [name, policy])) } },
    node: (name: string) => rows.find((row) => row.name === name) ?? null,
    policyOf: () => policy,
  } as unknown as FleetCache;
  const online = new Set<string>();
  const ordered: string[] = [];
  /** If set, the next updates fail with this problem. */
  const outcome = { problem: null as string | null };
  const report = (node: string, change: Partial<InventoryReport>) => {
    online.add(node);
    live.online(node);
    const { release: _release, failedUpdate: _failed, ...inventory } = sampleInventory;
    live.inventory(node, { ...inventory, ...change });
  };
  const hub: Pick<AgentHub, "isOnline" | "instanceOf" | "command"> = {
    isOnline: (node) => online.has(node),
    instanceOf: (node) => (online.has(node) ? `life-of-${node}` : null),
    async command({ node, args }) {
      const order = verifyUpdateCommand(JSON.parse(args.order ?? ""), signingKey);
      expect(order).toMatchObject({ ok: true, value: { node, ...release, instance: `life-of-${node}` } });
      ordered.push(node);
      const { problem } = outcome;
      const result = problem
        ? { release: former, failedUpdate: { release: target, problem } }
        : { release: target };
      clock.after(5_000, () => report(node, result));
      return { code: "ok", message: "" };
    },
  };
  const { store, db } = memoryDb();
  const finished = new Set<string>();
  const deployments: JobKind = {
    name: "deployment",
    locking: "up-front",
    cancelEffect: "",
    run: (job) =>
      job.runSteps(job.row.steps, async () => {
        await job.until(() => finished.has(job.row.id));
        return { state: "done" };
      }),
    conclude: async () => ({ message: null }),
    status: () => null,
  };
  let runner: JobRunner | null = null;
  /** Starts a controller, after stopping the previous one. */
  const start = async (served = release) => {
    await runner?.stop();
    const base = { feed, clock, log: silentLogger };
    runner = new JobRunner({ ...base, db });
    const options = { ...base, runner, fleetCache, live, hub, signingKey, readRelease: () => served };
    const updates = new AgentUpdates({ ...options, safety: { refusal: () => null } }, null);
    runner.register(updates);
    runner.register(deployments);
    await runner.resume();
    return updates;
  };
  const deploy = async (id: string, cluster: string) => {
    const steps = [{ name: cluster, clusters: [cluster], nodes: [] }];
    await runner?.create(
      newJob({ id, kind: "deployment", subject: "", title: "", by: "Bob", startedAt: 0, steps }),
    );
  };
  const pass = async (seconds: number) => {
    for (let second = 0; second < seconds; second++) {
      for (const node of online) live.status(node, wlbsStatus());
      await clock.pass(1_000);
    }
  };
  const states = (updates: AgentUpdates) => rows.map((row) => updates.view(row)?.state ?? "current");
  const jobs = () => [...store.jobs.values()].filter(({ kind }) => kind === "agent-update");
  return { store, ordered, outcome, finished, report, start, deploy, pass, states, jobs };
}

it("updates one host at a time, takes turns with deployments, survives a restart, and waits for an offline host", async () => {
  const { store, ordered, finished, report, start, deploy, pass, states } = await setUp();
  for (const node of ["web-1", "web-2"]) report(node, { release: former });
  let updates = await start();
  await pass(2);
  expect(ordered).toEqual([]);
  await deploy("other", "data");
  await deploy("first", "web");
  await updates.begin(ada, names);
  await pass(3);
  expect([ordered, states(updates)]).toEqual([[], ["waiting", "waiting", "current"]]);
  expect(updates.view({ name: "web-1" } as NodeRow)?.text).toBe("Queued behind deployment first by Bob.");
  finished.add("first");
  await pass(3);
  expect([ordered, states(updates)]).toEqual([["web-1"], ["updating", "waiting", "current"]]);
  await deploy("second", "web");
  const second = () => store.jobs.get("second")?.steps[0]?.state;
  updates = await start();
  await pass(2);
  expect(second()).toBe("pending");
  await pass(20);
  expect([second(), ordered]).toEqual(["running", ["web-1"]]);
  finished.add("second");
  await pass(20);
  expect(ordered).toEqual(["web-1", "web-2"]);
  report("web-3", { release: former });
  await pass(20);
  expect([ordered, states(updates)]).toEqual([names, ["current", "current", "current"]]);
  expect(store.log).toEqual([
    "nodes.update done",
    ...names.flatMap(() => ["node.update done", "node.update done"]),
  ]);
});

it("stops when an agent rolls back, reports why, and retries on request", async () => {
  const { ordered, outcome, report, start, pass, states, jobs } = await setUp();
  for (const node of names) report(node, { release: former });
  const updates = await start();
  outcome.problem = "it did not answer";
  await updates.begin(ada, names);
  await pass(30);
  expect([ordered, states(updates)]).toEqual([["web-1"], ["failed", "outdated", "outdated"]]);
  expect(jobs()).toMatchObject([
    { state: "failed", message: expect.stringContaining("failed on web-1. Not started: web-2 and web-3.") },
  ]);
  outcome.problem = null;
  await updates.begin(ada, names);
  await pass(90);
  expect(states(updates)).toEqual(["current", "current", "current"]);
});

it("adds nodes to the running job, and skips one that was updated manually", async () => {
  const { ordered, report, start, pass, jobs } = await setUp();
  for (const node of names) report(node, { release: former });
  const updates = await start();
  await updates.begin(ada, ["web-1", "web-2"]);
  await pass(2);
  await updates.begin(ada, names);
  report("web-2", { release: target });
  await pass(40);
  expect(ordered).toEqual(["web-1", "web-3"]);
  expect(jobs().map(({ state, steps }) => [state, steps.map((step) => step.state)])).toEqual([
    ["done", ["done", "skipped", "done"]],
  ]);
});

it("sends no update that it cannot record in the audit log", async () => {
  const { store, ordered, report, start, pass } = await setUp();
  const updates = await start();
  await updates.begin(ada, names);
  store.isFull = true;
  for (const node of names) report(node, { release: former });
  await pass(5);
  expect(ordered).toEqual([]);
  store.isFull = false;
  await pass(6);
  expect(ordered).toEqual(["web-1"]);
});

it("finishes only the started node when the controller restarts with another release", async () => {
  const { ordered, report, start, pass, states, jobs } = await setUp();
  for (const node of names) report(node, { release: former });
  await (await start()).begin(ada, names);
  await pass(2);
  const updates = await start({ ...release, version: "0.3.0" });
  await pass(30);
  expect([ordered, states(updates)]).toEqual([["web-1"], ["outdated", "outdated", "outdated"]]);
  expect(jobs()[0]?.message).toContain(
    `no longer serves ${target}. Updated: web-1. Not started: web-2 and web-3.`,
  );
});

it("sends nothing to agents that cannot update themselves", async () => {
  const { ordered, report, start, pass, states } = await setUp();
  for (const node of names) report(node, {});
  const updates = await start();
  await pass(2);
  expect([ordered, states(updates)]).toEqual([[], ["manual", "manual", "manual"]]);
});
