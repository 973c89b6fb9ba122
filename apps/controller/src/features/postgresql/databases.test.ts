/** A replicated database through the API, with fake agents: its settings, restarts, status, source and backup machine. */
import { X509Certificate } from "node:crypto";
import type { DatabaseSamples, DatabaseView, DeploymentView, JobView, PlanView } from "@bulkhead/api";
import type { Risk } from "@bulkhead/core/doctor";
import { beforeAll, beforeEach, describe, expect, it } from "vitest";
import { eventually, startStory } from "../../testing/story.ts";
import { passTime, skipWatchPeriods, useTimeTravel } from "../../testing/time-travel.ts";
import { FakePair } from "./testing/fake-pair.ts";

const travel = useTimeTravel();
const story = startStory();
skipWatchPeriods(story);
const sql = { cluster: "data", group: "sql" };
const verifying = "?sslmode=verify-full&sslrootcert=/etc/bulkhead-postgresql/root.crt";
let pair: FakePair;

const file = (database = "", group = ""): string => `version: 1
mscs:
  data:
    nodes: [db-1, db-2]
    tokenMs: 1000
    witness: witness-1
    fencing: { agent: fence_test, nodes: { db-1: { plug: db-1 }, db-2: { plug: db-2 } } }
    groups:
      sql:
        ${group}
        resources:
          db: { type: replicatedPostgresql, ${database} }
          ip: { type: ipAddress, address: 10.77.0.50/24, dependsOn: [db] }
`;
const withLimit = (limit: number): string => file(`settings: { max_connections: ${limit} }`);
const plan = async (yaml: string) => (await story.rig.mutate<PlanView>("plans.create", { yaml })).data;
const view = async () => (await story.rig.query<DatabaseView>("databases.get", sql)).data;
const problems = async () => (await story.snapshot()).problems;
const standby = (): string => (pair.primary === "db-1" ? "db-2" : "db-1");
const asked = (ask: string) => pair.requests.filter(({ request }) => request.ask === ask);

async function start(yaml: string): Promise<string> {
  const { id: planId, hash } = await plan(yaml);
  return (await story.rig.mutate<DeploymentView>("deployments.start", { planId, hash, confirm: true })).data
    .id;
}

const finished = (id: string): Promise<JobView> =>
  eventually(async () => {
    const { data } = await story.rig.query<JobView>("jobs.get", { id });
    expect(data.state).not.toBe("running");
    return data;
  });

async function untilActivity(id: string, text: string): Promise<void> {
  await eventually(async () => {
    await story.rig.whileDeploying?.(id);
    expect((await story.rig.query<DeploymentView>("deployments.get", { id })).data.why).toContain(text);
  });
}

beforeAll(async () => {
  await story.joinAll();
  pair = new FakePair([story.agent("db-1"), story.agent("db-2")]);
  await passTime(story, 500);
  expect(await story.rig.deploy(file())).toMatchObject({ state: "done" });
}, 120_000);

beforeEach(() => {
  pair.events.length = 0;
  pair.requests.length = 0;
});

describe("status", () => {
  it("shows the servers and a connection string for each database of an application", async () => {
    expect(await view()).toMatchObject({
      servers: [
        { node: "db-1", role: "primary", status: { version: "17.2" } },
        { node: "db-2", role: "replica", error: null },
      ],
      connections: [{ uri: `postgresql://shop@10.77.0.50:5432/shop%27s${verifying}` }],
      following: null,
      backup: null,
    });
    expect((await story.rig.query("databases.get", { ...sql, group: "other" })).status).toBe(404);
  });

  it("stores a sample each minute", async () => {
    await eventually(async () => {
      travel(1);
      await passTime(story, 1_500);
      const { data } = await story.rig.query<DatabaseSamples>("databases.samples", {
        ...sql,
        from: Date.now() - 3e6,
      });
      const at = data.transactionsPerSecond.findLastIndex((value) => value !== null);
      expect([data.connections[at], data.bytes[at], data.disk[at], data.lagBytes[at]]).toEqual([
        5, 100, 25, 0,
      ]);
    });
  });

  it("reads the server's log", async () => {
    const unit = (await view()).logName;
    expect((await story.rig.query("nodes.logs", { name: "db-1", unit })).data).toMatchObject({
      units: [unit],
    });
  });

  it("asks the primary for the text of queries only for a role that may read logs", async () => {
    for (const role of ["viewer", "auditor", "operator"]) {
      const { data } = await story.rig.mutate<{ token: string }>("tokens.create", { name: role, role });
      const headers = { authorization: `Bearer ${data.token}` };
      const url = `${story.rig.controller.url}/trpc/databases.activity?input=${JSON.stringify({ json: sql })}`;
      expect((await fetch(url, { headers })).status).toBe(200);
    }
    expect(asked("activity")).toMatchObject(
      [false, false, true].map((hasText) => ({ node: "db-1", request: { hasText } })),
    );
  });

  it("audits a terminated session, and one that was gone", async () => {
    const terminate = (pid: number) =>
      story.rig.mutate("databases.terminate", { ...sql, pid, connectedAt: 1 });
    expect((await terminate(7)).data).toEqual({ node: "db-1", pid: 7, user: "app", database: "shop" });
    expect((await terminate(8)).message).toContain("no longer has the session 8");
    expect(await story.auditOf("database.terminate")).toEqual(
      expect.arrayContaining([
        expect.objectContaining({
          outcome: "done",
          detail: expect.objectContaining({ pid: 7, user: "app" }),
        }),
        expect.objectContaining({ outcome: "refused", detail: expect.objectContaining({ pid: 8 }) }),
      ]),
    );
  });

  it.each(["on", "true", "1", '"Yes"'])("refuses to make the database read-only with %s", async (value) => {
    const refused = await plan(file(`settings: { Default_Transaction_Read_Only: ${value} }`));
    expect([refused.report.plan, JSON.stringify(refused)]).toEqual([
      null,
      expect.stringContaining("would make every write fail"),
    ]);
  });

  it("writes nothing to a primary that is reported without quorum", async () => {
    pair.hasQuorum = false;
    pair.report();
    await passTime(story, 1_500);
    const { message } = await story.rig.mutate("databases.create", { ...sql, name: "app" });
    pair.hasQuorum = true;
    pair.report();
    await passTime(story, 1_500);
    expect([message, asked("create")]).toEqual([expect.stringContaining("has no primary"), []]);
  });

  it("creates a user, whose password only the caller and the primary get", async () => {
    const { data } = await story.rig.mutate<{ uri: string }>("databases.create", { ...sql, name: "app" });
    const [{ node, password = "" } = {}] = asked("create");
    expect([node, data.uri]).toEqual([
      "db-1",
      `postgresql://app:${password}@10.77.0.50:5432/app${verifying}`,
    ]);
    expect((await story.auditOf("database.create")).map(({ outcome }) => outcome).sort()).toEqual([
      "done",
      "refused",
    ]);
    const { data: log } = await story.rig.query("audit.list", { limit: 500 });
    expect(JSON.stringify([log, story.agent("db-1").commands])).not.toContain(password);
  });

  it("stores the connection string as a secret of the fleet, but not a replication user's", async () => {
    const create = async (input: object): Promise<string | undefined> =>
      (await story.rig.mutate<{ secret?: string }>("databases.create", { ...sql, ...input })).data.secret;
    expect(await create({ name: "shop" })).toBe("database.data.sql.shop");
    expect(await create({ name: "copier", isForReplication: true })).toBeUndefined();
    const { data } = await story.rig.query<{ name: string; cluster: string | null }[]>("secrets.list");
    expect(data.filter(({ name }) => /shop|copier/.test(name))).toMatchObject([
      { name: "database.data.sql.shop", cluster: null },
    ]);
  });

  it("changes a password at once if no cluster has its connection string, and stores the new one", async () => {
    const { data } = await story.rig.mutate<{ uri: string }>("databases.changePassword", {
      ...sql,
      name: "shop",
    });
    const [{ request, password = "" } = {}] = asked("setPassword");
    expect(request).toMatchObject({ login: "shop", inUse: null });
    expect(data).toMatchObject({ uri: `postgresql://shop:${password}@10.77.0.50:5432/shop`, job: null });
    expect((await story.rig.query("secrets.list")).data).toContainEqual(
      expect.objectContaining({ name: "database.data.sql.shop", version: 2 }),
    );
    expect(await story.auditOf("database.password")).toMatchObject([{ outcome: "done" }]);
    const { data: log } = await story.rig.query("audit.list", { limit: 500 });
    expect(JSON.stringify([log, story.agent("db-1").commands])).not.toContain(password);
  });

  it("has the doctor propose the settings that nobody has chosen", async () => {
    const { data } = await story.rig.query<{ risks: Risk[] }>("doctor.report", { fresh: true });
    expect(data.risks.find(({ code }) => code === "default-settings")?.fix).toBe(
      "Add to the database's settings: { shared_buffers: 2GB, effective_cache_size: 6GB, maintenance_work_mem: 256MB, log_min_duration_statement: 1s, log_parameter_max_length: 0 }. The deployment moves the database once.",
    );
  });

  it("prints no verifying string for a server with the admin's own certificate", async () => {
    pair.hasFleetCertificate = false;
    const { data } = await story.rig.mutate<{ uri: string }>("databases.create", { ...sql, name: "own" });
    pair.hasFleetCertificate = true;
    expect(data.uri).toMatch(/:5432\/own$/);
  });
});

describe("settings", () => {
  it("refuses what the nodes' PostgreSQL rejects, once for both", async () => {
    pair.findings = [{ isError: true, message: "work_mem is invalid.", fix: "Correct it." }];
    const { id: planId, hash, report } = await plan(file("settings: { work_mem: lots }"));
    pair.findings = [];
    expect(report.plan).toBeNull();
    expect(report.refusals.filter(({ rule }) => rule === "B-database")).toMatchObject([
      {
        severity: "error",
        message: "data/sql: work_mem is invalid",
        reason: expect.stringContaining("db-1 and db-2"),
      },
    ]);
    expect((await story.rig.mutate("deployments.start", { planId, hash })).status).toBe(409);
  });

  it("only warns if a node cannot check", async () => {
    const agent = story.agent("db-2");
    const { answer } = agent;
    agent.answer = () => ({ code: "failed", message: "No space left" });
    const { report } = await plan(file("settings: { work_mem: 8MB }"));
    agent.answer = answer;
    expect(report.plan).not.toBeNull();
    expect(report.refusals).toContainEqual(expect.objectContaining({ rule: "B-database", severity: "warn" }));
  });

  it("restarts nothing for a setting that a reload applies", async () => {
    expect(await story.rig.deploy(file("settings: { work_mem: 8MB }"))).toMatchObject({ state: "done" });
    expect(pair.events).toEqual([]);
  });

  it("restarts the replica and moves once", async () => {
    const { state, why } = await story.rig.deploy(withLimit(200));
    expect([state, pair.events]).toEqual(["done", ["restart db-2", "move db-2"]]);
    expect(why).toContain("data/sql was restarted, and now runs on db-2.");
  });

  it("rolls back without a move if the replica does not start", async () => {
    pair.fatalLimit = "9999";
    const { state, services, rollbacks } = await story.rig.deploy(withLimit(9999));
    expect([state, services?.[0]?.result, rollbacks?.[0]?.state]).toEqual(["failed", "harmed", "done"]);
    expect(pair.events).toEqual([`restart ${standby()}`]);
    expect((await story.rig.query<{ yaml: string }>("intent.current")).data.yaml).toContain("200");
    expect(asked("check")).toHaveLength(2);
  });

  it("keeps a change for which the replica cannot take over, and restarts on request", async () => {
    pair.isReplicaReady = false;
    pair.report();
    const id = await start(withLimit(150));
    await untilActivity(id, "can take over");
    await passTime(story, 31_000);
    expect(await story.rig.ended(id)).toMatchObject({ state: "failed", rollbacks: [] });
    expect((await problems()).map(({ code }) => code)).toContain("restart-pending");
    expect((await story.rig.mutate("databases.restart", sql)).status).toBe(409);
    expect(pair.events).toEqual([]);

    pair.isReplicaReady = true;
    pair.report();
    await passTime(story, 500);
    const to = standby();
    const { data: job } = await story.rig.mutate<JobView>("databases.restart", sql);
    expect(await finished(job.id)).toMatchObject({ kind: "database", state: "done" });
    expect(pair.events).toEqual([`restart ${to}`, `move ${to}`]);
    expect((await problems()).map(({ code }) => code)).not.toContain("restart-pending");
  });

  it("sends a refused move again", async () => {
    const to = standby();
    pair.refusedMoves = 1;
    const { data: job } = await story.rig.mutate<JobView>("databases.restart", sql);
    expect(await finished(job.id)).toMatchObject({ state: "done" });
    expect(pair.events).toEqual([`restart ${to}`, "refused move", `move ${to}`]);
  });

  it("continues after the controller has restarted, without repeating a step", async () => {
    const to = standby();
    pair.isHeld = true;
    const id = await start(withLimit(300));
    await untilActivity(id, "Restarting the replica");
    await eventually(() => expect(asked("restartReplica")).toHaveLength(1));
    await Promise.all([...story.agents.values()].map((agent) => agent.disconnect()));
    await story.rig.restart(() => pair.release());
    for (const agent of story.agents.values())
      Object.assign(agent, { baseUrl: story.rig.controller.url }).connect();
    expect(await story.rig.ended(id)).toMatchObject({ state: "done" });
    expect(pair.events).toEqual([`restart ${to}`, `move ${to}`]);
  });

  it("names an override", async () => {
    pair.overrides = [
      { name: "max_connections", by: "ALTER SYSTEM", reset: "ALTER SYSTEM RESET max_connections;" },
    ];
    await passTime(story, 2_500);
    await view();
    await eventually(async () =>
      expect((await problems()).find(({ code }) => code === "setting-overridden")?.fix).toContain(
        `"ALTER SYSTEM RESET max_connections;" on ${pair.primary}`,
      ),
    );
    pair.overrides = [];
  });
});

describe("data checksums", () => {
  const enable = () => story.rig.mutate<JobView>("databases.enableChecksums", sql);
  async function risk() {
    await passTime(story, 2_500);
    const { data } = await story.rig.query<{ risks: Risk[] }>("doctor.report", {});
    return data.risks.find(({ code }) => code === "no-checksums");
  }

  it("are named if they are missing, and a failure on the replica leaves the primary alone", async () => {
    expect(await risk()).toBeUndefined();
    pair.withoutChecksums.add("db-1").add("db-2");
    expect(await risk()).toMatchObject({
      repair: { actions: [{ kind: "database", verb: "enableChecksums", ...sql }] },
    });
    pair.checksumError = "could not read block 0";
    expect(await finished((await enable()).data.id)).toMatchObject({
      state: "failed",
      message: expect.stringContaining(`on ${standby()}: could not read block 0.`),
    });
    expect(pair.events).toEqual([`checksums ${standby()}`]);
    pair.checksumError = null;
  });

  it("take one move, through a power cut and a restart of the controller", async () => {
    const [from, to] = [pair.primary, standby()];
    pair.isHeld = true;
    const { id } = (await enable()).data;
    await eventually(() => expect(asked("enableChecksums")).toHaveLength(1));
    pair.interruptChecksums();
    await eventually(() => expect(asked("enableChecksums")).toHaveLength(2));
    await Promise.all([...story.agents.values()].map((agent) => agent.disconnect()));
    await story.rig.restart();
    for (const agent of story.agents.values())
      Object.assign(agent, { baseUrl: story.rig.controller.url }).connect();
    await eventually(async () =>
      expect(JSON.stringify(await story.rig.query("jobs.get", { id }))).toContain(`checksums on ${to}: 40 %`),
    );
    pair.release();
    expect(await finished(id)).toMatchObject({ state: "done" });
    expect(pair.events).toEqual([`checksums ${to}`, `checksums ${to}`, `move ${to}`, `checksums ${from}`]);
    expect(await risk()).toBeUndefined();
  });

  it("change nothing a second time, and are refused in strict mode", async () => {
    expect(await finished((await enable()).data.id)).toMatchObject({ state: "done" });
    expect(pair.events).toEqual([]);
    await story.rig.deploy(file("settings: { max_connections: 300 }, strict: true"));
    const refused = await enable();
    expect([refused.status, JSON.stringify(refused)]).toEqual([409, expect.stringContaining("strict mode")]);
    await story.rig.deploy(withLimit(300));
  });
});

describe("a source", () => {
  const follow = 'follow: { hosts: [10.77.0.9], user: copier, password: "${secret:source}" }';
  const settings = "settings: { max_connections: 300 }";

  it("is checked with its password, and following it is no failure", async () => {
    await story.rig.mutate("secrets.set", { cluster: "data", name: "source", value: "invented-1" });
    pair.primary = null;
    pair.report();
    await passTime(story, 2_500);
    expect(await story.rig.deploy(file(`${settings}, ${follow}`))).toMatchObject({ state: "done" });
    expect(asked("check").map(({ password }) => password)).toEqual(["invented-1", "invented-1"]);
    expect(await view()).toMatchObject({
      servers: [{ role: "follower" }, { role: "follower" }],
      following: { source: "10.77.0.9", state: "streaming", lagBytes: 7 },
    });
    const { services, problems: found } = await story.snapshot();
    expect(services[0]).toMatchObject({ cause: "following", affectsClients: false });
    expect(found.filter(({ severity, subject }) => severity !== "note" && subject?.name === "sql")).toEqual(
      [],
    );
  });

  it("is a problem while it sends no WAL", async () => {
    pair.following = "interrupted";
    pair.report();
    await eventually(async () =>
      expect((await problems()).map(({ code }) => code)).toContain("following-interrupted"),
    );
  });

  it("needs newer agents for leaveBehind, and a node that returns with an older one waits for its update", async () => {
    const yaml = file(`${settings}, ${follow.replace("user:", 'leaveBehind: ["slot:old"], user:')}`);
    const agent = story.agent("db-2");
    const setLevel = async (level: number | null | "offline"): Promise<void> => {
      await agent.disconnect();
      await eventually(async () => expect((await node()).online).toBe(false));
      if (level === "offline") return;
      Object.assign(agent, { level }).connect();
      await eventually(async () => expect((await node()).online).toBe(true));
    };
    const node = async () =>
      (await story.snapshot()).nodes.find(({ name }) => name === "db-2") ?? expect.fail();
    const refusals = async () => (await plan(yaml)).report.refusals.filter(({ rule }) => rule === "B-agent");
    await setLevel(null);
    expect(await refusals()).toMatchObject([{ cure: expect.stringContaining("bulkhead nodes update db-2") }]);
    await setLevel("offline");
    expect(await refusals()).toEqual([]);
    await story.rig.deploy(yaml);
    const { desired, applied } = (await node()).generation;
    expect(desired).toBeGreaterThan(applied);

    await setLevel(null);
    await passTime(story, 1_000);
    expect(agent.generation).toBe(applied);
    await setLevel(2);
    await eventually(() => expect(agent.generation).toBe(desired));
    await story.rig.deploy(file(`${settings}, ${follow}`));
    pair.requests.length = 0;
  });

  it("is not checked again for another change", async () => {
    await plan(file(`settings: { max_connections: 301 }, ${follow}`));
    expect(JSON.stringify(asked("check"))).not.toContain("copier");
    pair.primary = "db-1";
    pair.report();
    await passTime(story, 1_000);
  });
});

it("warns of each machine that a new repository's check could not ask", async () => {
  await story.rig.mutate("secrets.set", { cluster: "data", name: "key", value: "invented-2" });
  const unchecked = async (backup: string) => {
    const { report } = await plan(file("settings: { max_connections: 300 }", backup));
    expect(report.plan).not.toBeNull();
    return report.refusals.filter(({ rule }) => rule === "B-backup").map(({ message }) => message);
  };
  expect(await unchecked('backup: { machine: web-3, encryptionKey: "${secret:key}" }')).toEqual(
    ["web-3", "db-1", "db-2"].map((node) => `${node} could not be checked for the backups of data/sql`),
  );
  expect(await unchecked("")).toEqual([]);
});

it("gives a spare backup machine the key and a certificate, in the pair's lane", async () => {
  await story.rig.mutate("secrets.set", { cluster: "data", name: "key", value: "invented-2" });
  const backup = 'backup: { machine: web-3, encryptionKey: "${secret:key}" }';
  const { id, state } = await story.rig.deploy(file("settings: { max_connections: 300 }", backup));
  expect([state, (await finished(id)).steps.map(({ name }) => name)]).toEqual(["done", ["MSCS pair data"]]);
  const [machine, node, witness] = ["web-3", "db-1", "witness-1"].map((name) =>
    story.agent(name).secrets.at(-1),
  );
  expect(Object.values(machine?.named ?? {})).toEqual(["invented-2"]);
  expect([witness?.backupTls, witness?.named]).toEqual([undefined, undefined]);
  const certificate = new X509Certificate(machine?.backupTls?.cert ?? "");
  expect([certificate.subject, certificate.checkIP("10.77.0.3")]).toEqual(["CN=web-3", "10.77.0.3"]);
  expect(certificate.verify(new X509Certificate(node?.backupTls?.caCert ?? "").publicKey)).toBe(true);
  expect(node?.backupTls?.caCert).not.toBe(node?.witnessTls?.caCert);
});
