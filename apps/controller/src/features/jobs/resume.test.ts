/** A deployment, a key rotation and an agent update are interrupted halfway, and another controller process finishes all three. */
import { closeSync, openSync } from "node:fs";
import { cp, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { JobView } from "@bulkhead/api";
import { startTestServer, type TestDatabase, type TestServer } from "@bulkhead/db/testing/database";
import { silentLogger } from "@bulkhead/runtime";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { backUp } from "../../command/backup/backup.ts";
import { restore } from "../../command/backup/restore.ts";
import { type ControllerProcess, startProcess } from "../../testing/controller-process.ts";
import { withPowerWait } from "../../testing/fleet-file.ts";
import { type Rig, rigOn } from "../../testing/rig.ts";
import { eventually, storyOn } from "../../testing/story.ts";
import {
  finishedJob,
  getJob,
  joinSpareNodes,
  keyHistory,
  newestJob,
  newRelease,
  pausedDeployment,
  pausedRotation,
  pausedUpdate,
  spareNodes,
  updateCommands,
} from "./testing/paused-jobs.ts";

vi.setConfig({ testTimeout: 180_000, hookTimeout: 180_000 });

let server: TestServer;
let database: TestDatabase;
let root: string;
let rig: Rig;
let active: ControllerProcess;
let powerWaitS = 2;
const story = storyOn(() => rig);
const cleanups: (() => Promise<void>)[] = [];

async function start(dataDir: string): Promise<ControllerProcess> {
  const started = await startProcess(dataDir, database.url);
  cleanups.push(() => started.stop());
  return started;
}

async function switchTo(controller: ControllerProcess, dataDir: string): Promise<void> {
  await eventually(async () =>
    expect(await (await fetch(`${controller.url}/readyz`)).json()).toEqual({ ok: true, role: "active" }),
  );
  [active, rig] = [controller, await rigOn(controller, dataDir)];
  for (const agent of story.agents.values()) {
    await agent.disconnect();
    agent.baseUrl = controller.url;
    agent.connect();
  }
}

async function kill(): Promise<void> {
  active.child.kill("SIGKILL");
  await active.ended;
}

async function freshDatabase(): Promise<void> {
  const fresh = await server.fresh();
  cleanups.push(() => fresh.close());
  database = fresh;
}

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), "bulkhead-jobs-"));
  server = await startTestServer();
  await freshDatabase();
  await switchTo(await start(join(root, "first")), join(root, "first"));
  await joinSpareNodes(story);
  await story.deployAll();
});
afterAll(async () => {
  await Promise.all([...story.agents.values()].map((agent) => agent.disconnect()));
  for (const cleanUp of cleanups.toReversed()) await cleanUp();
  await server.stop();
  await rm(root, { recursive: true, force: true });
});

/** `replace` kills the active controller while all three jobs are paused, and switches to its successor. */
async function finishAfter(replace: (rotation: JobView) => Promise<void>): Promise<void> {
  powerWaitS += 1;
  const sent = story.agent("db-2").bundles.length;
  const update = await pausedUpdate(story);
  const deployment = await pausedDeployment(story, withPowerWait(powerWaitS), "db-1");
  const rotation = await pausedRotation(story, "sign");
  const keyId = (await story.snapshot()).wlbs[0]?.keyRotation?.keyId ?? 0;
  const hosts = ["web-1", "web-2", "web-3"].map((name) => story.agent(name));
  const [add, sign] = [`${keyId - 1}+${keyId}`, `${keyId}+${keyId - 1}`];
  expect(hosts.map((host) => keyHistory(host).at(-1))).toEqual([sign, add, add]);
  expect(story.agent("db-2").bundles).toHaveLength(sent);

  await replace(await getJob(story, rotation.id));
  for (const job of [update, deployment, rotation]) job.unpause();

  for (const kind of ["deployment", "key-rotation", "agent-update"] as const)
    expect(await finishedJob(story, (await newestJob(story, kind)).id)).toMatchObject({
      kind,
      state: "done",
    });
  expect(await rig.ended(deployment.id)).toMatchObject({ state: "done", why: null });
  expect(story.agent("db-2").bundles.slice(sent)).toMatchObject([
    { policy: { mscs: { fencing: { parameters: { power_wait: `${powerWaitS}` } } } } },
  ]);
  for (const host of hosts) expect(keyHistory(host).slice(-3)).toEqual([add, sign, `${keyId}`]);
  expect((await story.snapshot()).wlbs[0]?.keyRotation).toMatchObject({
    keyId,
    step: "done",
    by: "local CLI",
  });
  expect(updateCommands(story)).toEqual([1, 1]);
  expect(active.log()).not.toContain("job interrupted");
}

async function resumeHeldJobs(): Promise<void> {
  const { data: jobs } = await rig.query<JobView[]>("jobs.list", { state: "running" });
  // Version 0.2 did not link a rotation to the deployment of its key, so that is a job of its own.
  const kinds = ["agent-update", "deployment", "deployment", "key-rotation"];
  expect(jobs.map(({ isHeld, kind }) => isHeld && kind).toSorted()).toEqual(kinds);
  expect((await story.snapshot()).problems.filter(({ code }) => code === "job-held")).toHaveLength(4);
  for (const { id } of jobs) {
    expect((await rig.mutate("jobs.resume", { id })).status).toBe(200);
    expect((await rig.mutate("jobs.resume", { id })).refusals).toMatchObject([{ rule: "B-job-resume" }]);
  }
}

it("a standby finishes the jobs of a killed controller, although the job tables contain no keys", {
  tags: "long",
}, async () => {
  const dataDir = join(root, "standby");
  await cp(join(rig.dataDir, "secrets"), join(dataDir, "secrets"), { recursive: true });
  const standby = await start(dataDir);
  await finishAfter(async () => {
    const admin = await database.connect();
    const { rows } = await admin.query('select * from "Job" join "JobStep" on "id" = "jobId"');
    const keys = story.agent("web-1").secrets.at(-1)?.heartbeatKeys ?? [];
    expect(keys.map(({ key }) => JSON.stringify(rows).includes(key))).toEqual([false, false]);
    await kill();
    await switchTo(standby, dataDir);
  });
});

/** Kills the controller. Returns the path of the file with the keys. */
async function storeAsVersion02({ by, startedAt }: JobView): Promise<string> {
  const admin = await database.connect();
  const step = await eventually(async () => {
    const { rows } = await admin.query(
      `select "data" from "JobStep" where "state" = 'running' and "data"->>'phase' = 'sign'`,
    );
    expect(rows[0].data.generations).not.toBeNull();
    return rows[0].data as { generations: object };
  });
  await kill();
  const nodes = spareNodes.map((node, index) => {
    return { node, state: index === 0 ? "updating" : "open", at: startedAt, why: null };
  });
  await admin.query(`
      drop table "JobOutput", "JobStep", "Job";
      alter table "Deployment" add column "halts" jsonb not null default '[]';
      delete from _prisma_migrations where migration_name like '%_jobs' or migration_name like '%_job_output';
      delete from "Setting" where "key" = 'last-restore' or "key" like 'migrated %';
      insert into "Setting" values ('agent-update', '${JSON.stringify({ release: newRelease(), nodes })}')
        on conflict ("key") do update set "value" = excluded."value"`);
  const file = join(rig.dataDir, "secrets/cluster-secrets.json");
  const secrets = JSON.parse(await readFile(file, "utf8"));
  const keyId = secrets.heartbeatKeys.web[0].id;
  const web = { keyId, step: "sign", startedAt, stepSince: startedAt, by, generations: step.generations };
  await writeFile(file, JSON.stringify({ ...secrets, revision: secrets.revision + 1, rotations: { web } }));
  return file;
}

it("an upgraded controller finishes the work that version 0.2 stored in a table, a file and a setting", async () => {
  await finishAfter(async (rotation) => {
    const file = await storeAsVersion02(rotation);
    await switchTo(await start(rig.dataDir), rig.dataDir);
    expect(await readFile(file, "utf8")).not.toContain("rotations");
    expect(await database.db.settings.get("agent-update")).toBe("null");
  });
});

it("a killed controller finishes its jobs when it restarts", async () => {
  await finishAfter(async () => {
    await kill();
    await switchTo(await start(rig.dataDir), rig.dataDir);
  });
});

it("a restored backup of version 0.2 holds its jobs until an admin resumes them", {
  tags: "long",
}, async () => {
  const optionsFor = (dataDir: string) => {
    const settings = { dataDir, databaseUrl: database.url, isDurable: false, publicUrl: null };
    return { ...settings, nowMs: Date.now, log: silentLogger, onDatabaseLost: () => {} };
  };
  await finishAfter(async (rotation) => {
    await storeAsVersion02(rotation);
    const file = { descriptor: openSync(join(root, "backup"), "w+"), passphrase: "correct horse battery" };
    await backUp(optionsFor(rig.dataDir), file);
    await freshDatabase();
    const dataDir = join(root, "restored");
    await restore(optionsFor(dataDir), file);
    closeSync(file.descriptor);
    await switchTo(await start(dataDir), dataDir);
    await resumeHeldJobs();
  });
});
