/** Migrations keep the same history as Prisma's CLI, and produce the schema in schema.prisma. */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { genesisHash, linkEvents, serializeEvent } from "@bulkhead/core/audit";
import pg from "pg";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { migrate, openDatabase, readCopy, sha256 } from "./index.ts";
import { startTestServer, type TestServer } from "./testing/database.ts";
import { event } from "./testing/fleet.ts";
import { schemaDrift } from "./testing/schema/drift.ts";

// Creating a database takes a second on an idle machine, and much longer on a busy one.
vi.setConfig({ testTimeout: 60_000, hookTimeout: 120_000 });

let server: TestServer;
let admin: pg.Client;

beforeAll(async () => {
  server = await startTestServer();
  const url = new URL(server.url);
  url.pathname = "/postgres";
  admin = new pg.Client({ connectionString: url.href });
  await admin.connect();
});
afterAll(async () => {
  await admin.end();
  await server.stop();
});

async function emptyDatabase(name: string): Promise<string> {
  await admin.query(`create database ${name}`);
  const url = new URL(server.url);
  url.pathname = `/${name}`;
  return url.href;
}

async function run(url: string, text: string): Promise<Record<string, unknown>[]> {
  const client = new pg.Client({ connectionString: url });
  await client.connect();
  try {
    return (await client.query<Record<string, unknown>>(text)).rows;
  } finally {
    await client.end();
  }
}

const migrations = new URL("../../../prisma/migrations/", import.meta.url);
const migrationNames = () =>
  readdirSync(migrations)
    .filter((name) => /^\d/.test(name))
    .sort();
const migrationText = (name: string) => readFileSync(new URL(`${name}/migration.sql`, migrations), "utf8");

it("has migrations that match schema.prisma, and drops its shadow database", async () => {
  expect(await schemaDrift(server.url)).toBeNull();
  const shadows = await admin.query("select 1 from pg_database where datname like 'shadow%'");
  expect(shadows.rowCount).toBe(0);
});

it("applies migrations once when three controllers start concurrently", async () => {
  const url = await emptyDatabase("three");
  const applied = await Promise.all([migrate(url), migrate(url), migrate(url)]);
  expect(applied.filter((names) => names.length > 0)).toHaveLength(1);
  expect(await migrate(url)).toEqual([]);
  const rows = await run(url, "select migration_name from _prisma_migrations where finished_at is not null");
  expect(rows).toHaveLength(applied.flat().length);
});

/** A deployed fleet in the 0.1 schema: a cluster with two virtual IPs, and two pairs with one witness. */
const releasedFleet = `
  insert into "Node" ("name", "machineId", "signingKey", "sealingKey", "enrolledAt", "agentVersion")
    select name, 'machine-' || name, 'key', 'key', now(), '0.1.0' from unnest(array['web-1', 'db-1', 'db-2', 'witness-1', 'free-1']) as name;
  insert into "WlbsVip" ("clusterName", "position", "vip", "prefixLength") values ('web', 1, '2001:db8::64', 64);
  insert into "WlbsHost" ("nodeName", "clusterName", "hostId", "dedicatedIp", "prefixLength", "interface", "initialState", "retainSuspended")
    values ('web-1', 'web', 1, '192.0.2.1', 24, 'eth0', 'started', true);
  insert into "MscsCluster" ("name", "engine", "witnessNode", "witnessAddress", "tokenMs", "settings")
    values ('data', 'made', 'witness-1', '192.0.2.20', 1000, '{}'), ('more', 'adopted', 'witness-1', '192.0.2.20', 1000, '{}');
  insert into "MscsNode" ("nodeName", "clusterName", "nodeId", "address", "secondAddress", "secondAddressUse")
    values ('db-1', 'data', 1, '192.0.2.11', '198.51.100.11', 'mscsSecond'), ('db-2', 'data', 2, '192.0.2.12', null, null);
  insert into "MscsGroup" values ('data', 'sql', '{}', false, '{}', 3, 6, 'medium', '{}', true);
  insert into "MscsResource" values ('data', 'sql', 'ip', 'ipAddress', '192.0.2.50', 'mscsFloating', '{}');
  insert into "User" ("id", "name", "email") values ('u1', 'Ada', 'ada@example.org');
  insert into "ApiToken" ("id", "name", "tokenHash", "createdBy", "createdAt") values ('t1', 'nightly', 'hash', 'Ada', now()), ('t2', 'local CLI', 'hash 2', 'controller', now())`;

/** Records migrations the way Prisma does. */
async function applyByHand(url: string, names: string[]): Promise<void> {
  await run(
    url,
    `create table if not exists _prisma_migrations (id varchar(36) primary key, checksum varchar(64) not null, finished_at timestamptz,
       migration_name varchar(255) not null, logs text, rolled_back_at timestamptz, started_at timestamptz not null default now(),
       applied_steps_count integer not null default 0)`,
  );
  for (const name of names) {
    const text = migrationText(name);
    await run(url, text);
    const checksum = createHash("sha256").update(text).digest("hex");
    await run(
      url,
      `insert into _prisma_migrations (id, checksum, finished_at, migration_name, applied_steps_count)
       values (gen_random_uuid(), '${checksum}', now(), '${name}', 1)`,
    );
  }
}

it("adds the cluster to the removals that versions 0.2 to 0.4 stored, and changes nothing else in a plan", async () => {
  const url = await emptyDatabase("removals");
  await applyByHand(
    url,
    migrationNames().filter((name) => name <= "20270104130000_response_times"),
  );
  const old = [
    "WLBS cluster pair is not in this file: web-1 stops serving 10.0.0.1",
    "pair pair is not in this file: its group sql stops on db-1 and db-2",
    "host cluster leaves WLBS cluster pair: its connections are closed",
    "virtual IP 10.0.0.1 leaves WLBS cluster pair: it becomes unreachable",
    "port rule my-cluster of pair no longer applies: port 80 is blocked",
    "port rule http of pair ends: port 80 is blocked",
    "node db-pair leaves pair pair: the groups that run on it stop there",
    "group pg-cluster of pair pair is not in this file: db stops",
    "resource cluster of group pg-cluster in pair is not in this file and stops",
  ].map((text) => ({ object: { kind: "fleet", name: "" }, what: "", text }));
  const plan = { parent: null, changes: [{ lines: ["weight changes from 1.5 to 2"] }] };
  const unchanged = [{ plan }, { endings: [] }, { endings: [{ ...old[0], cluster: "web" }] }, "damaged"];
  for (const [id, report] of [{ plan, endings: old }, ...unchanged].entries())
    await run(
      url,
      `insert into "Plan" ("id", "hash", "yaml", "report", "problems", "createdAt", "createdBy")
       values ('${id}', 'h', '', '${JSON.stringify(report)}', '[]', now(), 'Ann')`,
    );
  await migrate(url);
  expect((await run(url, 'select "report" from "Plan" order by "id"')).map(({ report }) => report)).toEqual([
    { plan, endings: old.map((removal) => ({ ...removal, cluster: "pair" })) },
    ...unchanged,
  ]);
});

it("creates the claims for a fleet that an earlier version deployed", async () => {
  const url = await emptyDatabase("released_one");
  const released = migrationNames().filter((name) => name <= "20261123031100_mscs_complete");
  await applyByHand(url, released.slice(0, 4));
  await run(
    url,
    `insert into "WlbsCluster" values ('web', '192.0.2.100', 'vip', 24, 'multicast', 200, 4);
     insert into "PortRule" values ('web', 'http', 80, 80, 'tcp', 'multiple', 'none')`,
  );
  await applyByHand(url, released.slice(4));
  await run(url, releasedFleet);
  expect(await migrate(url)).toEqual(migrationNames().slice(released.length));
  const claims = `select "node" as what, "place" as words from "NodeClaim"
    union all select host("address"), "use" from "AddressClaim" order by 1`;
  expect((await run(url, claims)).map(({ what, words }) => `${String(what)} is ${String(words)}`)).toEqual([
    "192.0.2.1 is the dedicated IP of wlbs-host web-1",
    "192.0.2.100 is the virtual IP of wlbs-cluster web",
    "192.0.2.11 is the heartbeat address of node db-1",
    "192.0.2.12 is the heartbeat address of node db-2",
    "192.0.2.20 is the witness address of mscs-cluster data",
    "192.0.2.50 is the floating address of resource data/sql/ip",
    "198.51.100.11 is the second heartbeat address of node db-1",
    "2001:db8::64 is the virtual IP of wlbs-cluster web",
    "db-1 is in MSCS pair data",
    "db-2 is in MSCS pair data",
    "web-1 is in WLBS cluster web",
    "witness-1 is the witness of MSCS pair data",
  ]);
  // Existing users keep full access.
  expect(await run(url, `select "role" from "User"`)).toEqual([{ role: "admin" }]);
  expect(await run(url, `select "role", "expiresAt", "userId" from "ApiToken" order by "id"`)).toEqual([
    { role: "admin", expiresAt: null, userId: "u1" },
    { role: "admin", expiresAt: null, userId: null },
  ]);
});

it("continues the audit log of an earlier version", async () => {
  const url = await emptyDatabase("released_log");
  const released = migrationNames().filter((name) => name <= "20261123031100_mscs_complete");
  await applyByHand(url, released);
  const client = new pg.Client({ connectionString: url });
  await client.connect();
  const events = Array.from({ length: 5 }, (_, index) => event(`test.event-${index}`));
  const records = linkEvents(events, { seq: 0, hash: genesisHash }, sha256);
  for (const { seq, prevHash, hash, ...rest } of records)
    await client.query(
      'insert into "AuditEvent" ("seq", "prevHash", "hash", "body") values ($1, $2, $3, $4)',
      [seq, prevHash, hash, serializeEvent(rest)],
    );
  await client.end();
  await migrate(url);
  const db = openDatabase(url);
  await db.audit.append(event("test.later"));
  expect(await db.audit.verifyAll()).toMatchObject({ ok: true, count: 6 });
  expect((await db.audit.list({ limit: 10 })).slice(1)).toEqual(records.toReversed());
  await db.close();
});

it("encrypts the credentials that a release stored, and decrypts them only with that key", async () => {
  const url = await emptyDatabase("plain_credentials");
  await migrate(
    url,
    migrationNames().filter((name) => name < "20261226"),
  );
  const target = { url: "https://siem.example.org/in?key=Invented-1", token: "Invented-2", sentSeq: 7 };
  const settings = { to: "https://chat.example.org/Invented-3" };
  const provider = { name: "Example", clientSecret: "Invented-4" };
  await run(
    url,
    `insert into "AuditTarget" ("url", "token", "sentSeq") values ('${target.url}', '${target.token}', 7);
     insert into "ContactPoint" values ('chat', 'slack', 'warn', '${JSON.stringify(settings)}');
     insert into "Setting" values ('sign-in.provider', '${JSON.stringify(provider)}')`,
  );
  await migrate(url);
  const db = openDatabase(url, { key: Buffer.alloc(32, 1) });
  const dump = async () => {
    let text = "";
    for await (const { rows } of (await readCopy(url)).rows) text += rows;
    return text;
  };
  expect((await dump()).match(/Invented-\d/g)).toHaveLength(5);
  await db.encryptCredentials();
  await db.encryptCredentials();
  expect(await dump()).not.toContain("Invented");
  await db.audit.sent(target.url, 8);
  const defaults = {
    type: "generic",
    format: "ndjson",
    authority: null,
    clientCertificate: null,
    resendAfter: null,
  };
  expect(await db.audit.targets()).toEqual([{ ...target, sentSeq: 8, ...defaults }]);
  expect(await db.contacts.list()).toEqual([{ name: "chat", kind: "slack", least: "warn", settings }]);
  expect(await db.people.provider()).toEqual(provider);
  const [targets, contacts, stored] = [
    (await db.audit.targets()).map((row) => ({
      ...row,
      clientCertificate: { certificate: "c", key: "Invented-5" },
    })),
    await db.contacts.list(),
    await db.people.provider(),
  ];
  await db.change(async (tx) => {
    for (const row of targets) await tx.auditTargets.put(row);
    for (const contact of contacts) await tx.contacts.put(contact);
    await tx.people.setProvider(stored);
    tx.audit.append(event("test.rewrite"));
  });
  expect(await dump()).not.toContain("Invented");
  expect(await db.audit.targets()).toEqual(targets);
  await db.close();
  const stranger = openDatabase(url, { key: Buffer.alloc(32, 2) });
  await expect(stranger.encryptCredentials()).rejects.toThrow("cannot be decrypted");
  await stranger.close();
});

it("remembers where a release's syslog target began, until a batch has arrived", async () => {
  const url = await emptyDatabase("released_syslog");
  await migrate(
    url,
    migrationNames().filter((name) => name < "20261226"),
  );
  const target = "syslog+tls://log.example.org";
  const db = openDatabase(url, { key: Buffer.alloc(32, 1) });
  const object = { kind: "audit-target", name: target };
  for (const after of [3, 5])
    await db.audit.append({ ...event("audit.send-to"), object, detail: { after, from: {} } });
  await run(url, `insert into "AuditTarget" ("url", "sentSeq") values ('${target}', 7)`);
  await migrate(url);
  await db.encryptCredentials();
  expect(await db.audit.targets()).toMatchObject([{ sentSeq: 7, resendAfter: 3 }]);
  await db.audit.sent(target, 8);
  expect(await db.audit.targets()).toMatchObject([{ sentSeq: 8, resendAfter: null }]);
  await db.close();
});

it("finds the issuers of open links and enrollment tokens in the log, and revokes those of former admins", async () => {
  const url = await emptyDatabase("unknown_issuers");
  await migrate(
    url,
    migrationNames().filter((name) => name < "20261226"),
  );
  await run(
    url,
    `insert into "User" ("id", "name", "email", "role") values ('ada', 'Ada', 'ada@example.org', 'admin'), ('bob', 'Bob', 'bob@example.org', 'viewer');
     insert into "ApiToken" ("id", "name", "role", "tokenHash", "createdBy", "createdAt", "userId") values ('script', 'x', 'admin', 'h', 'Ada', now(), 'ada')`,
  );
  const at = Date.now();
  const expiresAt = new Date(at + 3_600_123);
  const events = ["ada", "bob", "gone", "script"].flatMap((id) => {
    const actor = { kind: id === "script" ? ("token" as const) : ("user" as const), id, name: id };
    const common = { at, actor, outcome: "done" as const, object: { kind: "thing", name: `by-${id}` } };
    return [
      { ...common, action: "people.invite", detail: { expiresAt: expiresAt.getTime() } },
      { ...common, action: "node.create-token", detail: { expiresAt: expiresAt.toISOString() } },
    ];
  });
  const before = openDatabase(url);
  await before.audit.append(...events);
  await before.close();
  const rows = `select distinct "objectName", "objectName", timestamptz '${expiresAt.toISOString()}' from "AuditEvent"`;
  await run(
    url,
    `insert into "PersonLink" ("email", "tokenHash", "expiresAt") ${rows};
     insert into "EnrolmentToken" ("node", "tokenHash", "expiresAt") ${rows}`,
  );
  await migrate(url);
  const db = openDatabase(url);
  const open = await db.oneTimeCredentials.open(Date.now());
  await db.close();
  expect(
    open.map((row) => `${row.kind} ${row.subject} ${row.issuerUserId} ${row.issuerTokenId}`).sort(),
  ).toEqual([
    "enrolment-token by-ada ada null",
    "enrolment-token by-script ada script",
    "password-reset by-ada ada null",
    "password-reset by-script ada script",
  ]);
});

it("refuses a database that is not empty and not ours", async () => {
  const url = await emptyDatabase("foreign_one");
  await run(url, "create table theirs (x int)");
  await expect(migrate(url)).rejects.toThrow(/do not belong to Bulkhead/);
});

it("refuses to continue after a failed migration", async () => {
  const url = await emptyDatabase("failed_one");
  await migrate(url);
  await run(url, "update _prisma_migrations set finished_at = null where migration_name like '%_audit'");
  await expect(migrate(url)).rejects.toThrow(/failed migration/i);
});

it("generates the client offline, and exits immediately if it is up to date", () => {
  const script = fileURLToPath(new URL("../generate.mjs", import.meta.url));
  const result = spawnSync(process.execPath, [script], { encoding: "utf8" });
  expect(result).toMatchObject({ status: 0, stdout: "", stderr: "" });
});

it("keeps the metrics that were stored without a response time", async () => {
  const url = await emptyDatabase("released_samples");
  await applyByHand(
    url,
    migrationNames().filter((name) => name < "20270104130000_response_times"),
  );
  await run(
    url,
    `insert into "ServiceSample" values (to_timestamp(60), 60, 'web/http', '{web-1}', '{3}', '{9}', '{1}')`,
  );
  await migrate(url);
  const db = openDatabase(url);
  const averages = await db.serviceHistory.averages("web/http", { from: 0, to: 120_000 }, 60_000);
  await db.close();
  expect(averages).toEqual([
    { at: 60_000, host: "web-1", connections: 3, bytesPerS: 9, share: 1, responseMs: null },
  ]);
});
