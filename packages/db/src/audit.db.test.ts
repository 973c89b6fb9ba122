/** The audit chain in a real Postgres: append-only, gapless under load, and tamper-evident. */
import {
  type AuditEvent,
  type AuditFilter,
  checkContinuation,
  hashInput,
  serializeEvent,
  verifyExport,
} from "@bulkhead/core/audit";
import * as fc from "fast-check";
import type pg from "pg";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { sha256 } from "./index.ts";
import { startTestServer, type TestDatabase, type TestServer } from "./testing/database.ts";
import { event } from "./testing/fleet.ts";

// Creating a database takes a second on an idle machine, and much longer on a busy one.
vi.setConfig({ testTimeout: 60_000, hookTimeout: 120_000 });

let server: TestServer;
let test: TestDatabase;
let sql: pg.Client;

const count = 20;
const awkward = {
  name: '=HYPERLINK("http://x")',
  nul: "a\0b",
  half: "\uD800",
  lines: "a\r\nb",
  nested: { b: 1, a: [1.5, null] },
};

beforeAll(async () => {
  const events = Array.from({ length: count }, (_, index) =>
    event(`test.event-${index + 1}`, { index, ...awkward }),
  );
  server = await startTestServer((db) => db.audit.append(...events));
  test = await server.fresh();
  sql = await test.connect();
});
afterAll(async () => {
  await test.close();
  await server.stop();
});

async function file(format: "csv" | "ndjson", from = test): Promise<string> {
  let text = "";
  for await (const chunk of from.db.audit.exportStream(format, { exportedAt: 1_795_000_000_000 }))
    text += chunk;
  return text;
}

describe("one connection", () => {
  beforeEach(() => sql.query("begin"));
  afterEach(() => sql.query("rollback"));

  it.each([
    `update "AuditEvent" set "body" = "body"`,
    `update "AuditEvent" set "action" = 'x' where "seq" = 3`,
    `delete from "AuditEvent" where "seq" = 20`,
    `truncate "AuditEvent"`,
    `update "AuditHead" set "seq" = 0`,
    `delete from "AuditHead"`,
    `truncate "AuditHead"`,
  ])("refuses %s", async (statement) => {
    await expect(sql.query(statement)).rejects.toMatchObject({
      code: "42501",
      message: expect.stringContaining("append-only"),
    });
  });

  it("refuses a record that leaves a gap, forks the chain, or has a wrong hash", async () => {
    const head = await test.db.audit.head();
    const body = serializeEvent(event("x"));
    const insert = async (seq: number, prev: string, hash: string) => {
      await sql.query("savepoint before");
      const result = await sql
        .query(`insert into "AuditEvent" ("seq", "prevHash", "hash", "body") values ($1, $2, $3, $4)`, [
          seq,
          prev,
          hash,
          body,
        ])
        .then(
          () => "accepted",
          (error: { code: string }) => error.code,
        );
      await sql.query("rollback to before");
      return result;
    };
    const hashOf = (seq: number, prevHash: string) => sha256(hashInput({ seq, prevHash, body }));
    expect(await insert(count + 2, head.hash, hashOf(count + 2, head.hash))).toBe("40001");
    expect(await insert(count + 1, "0".repeat(64), hashOf(count + 1, "0".repeat(64)))).toBe("40001");
    expect(await insert(count + 1, head.hash, hashOf(count + 1, `${head.hash}x`))).toBe("23514");
    expect(await insert(count + 1, head.hash, hashOf(count + 1, head.hash))).toBe("accepted");
  });
});

describe("reading", () => {
  it("lists newest first, by outcome, by text, page by page", async () => {
    const all = await test.db.audit.list({ limit: 100 });
    expect(all.map((record) => record.seq)).toEqual(
      Array.from({ length: count }, (_, index) => count - index),
    );
    expect(await test.db.audit.list({ limit: 2, beforeSeq: 5 })).toMatchObject([{ seq: 4 }, { seq: 3 }]);
    expect(await test.db.audit.list({ limit: 100, outcome: "refused" })).toEqual([]);
    expect(await test.db.audit.list({ limit: 100, text: "EVENT-7" })).toMatchObject([{ seq: 7 }]);
    expect(await test.db.audit.list({ limit: 100, text: "%" })).toEqual([]);
  });

  it("leaves out the given actions", async () => {
    const all = await test.db.audit.list({ limit: 100 });
    expect(await test.db.audit.list({ limit: 100, except: ["node.offline"] })).toEqual(all);
    expect(await test.db.audit.list({ limit: 100, except: all.map(({ action }) => action) })).toEqual([]);
  });

  it.each(["csv", "ndjson"] as const)(
    "exports %s that verifies, and one changed byte does not",
    async (format) => {
      const text = await file(format);
      const { hash } = await test.db.audit.head();
      const options = { sha256, expectHead: { seq: count, hash } };
      expect(await verifyExport([text], options)).toEqual({ ok: true, count, head: hash });
      const at = text.indexOf("test.event-13");
      const changed = `${text.slice(0, at)}T${text.slice(at + 1)}`;
      const line = text.slice(0, text.lastIndexOf("\n", at) + 1).split("\n").length;
      expect(await verifyExport([changed], options)).toMatchObject({ ok: false, seq: 13, line });
    },
  );
});

describe("questions", () => {
  let own: TestDatabase;
  const at = (hour: number) => Date.UTC(2026, 11, 15, hour);
  const exportEvent = (hour: number, name: string, [action, object]: [string, string]) => ({
    ...event(action, { cluster: "web" }),
    at: at(hour),
    actor: { kind: "user" as const, id: name === "ann@example.org" ? "u1" : `id of ${name}`, name },
    object: { kind: "wlbs-host", name: object },
  });

  beforeAll(async () => {
    own = await server.fresh();
    const admin = await own.connect();
    await admin.query(`insert into "User" ("id", "name", "email", "role", "updatedAt") values ('u2', 'Bob*', 'bob@example.org', 'admin', now());
      insert into "ApiToken" ("id", "name", "tokenHash", "createdBy", "createdAt", "role", "userId") values ('t2', 'nightly', 'hash', 'Bob', now(), 'admin', 'u2');
      insert into "Node" ("name", "machineId", "signingKey", "sealingKey", "enrolledAt", "inventory") values ('web-2', 'm', 'k', 'k', now(), '{"addresses": [{"interface": "eth0", "address": "192.0.2.2"}]}');
      insert into "AddressClaim" values ('192.0.2.50', 'the floating address of resource data/sql/ip')`);
    await own.db.audit.append(
      exportEvent(8, "ann@example.org", ["session.sign-in", "session"]),
      {
        ...exportEvent(9, "Ann", ["wlbs.drainstop", "web-2"]),
        actor: { kind: "user", id: "u1", name: "Ann" },
      },
      {
        ...exportEvent(10, "Bob*", ["wlbs.start", "web-2"]),
        actor: { kind: "user", id: "u2", name: "Bob*" },
      },
      {
        ...exportEvent(11, "x", ["wlbs.drain", "web-10"]),
        actor: { kind: "token", id: "t2", name: "nightly" },
      },
      { ...exportEvent(12, "x", ["mscs.move", "sql"]), outcome: "refused" },
    );
  });
  afterAll(() => own.close());

  it.each<[string, AuditFilter, number[]]>([
    ["a time", { from: at(9), until: at(10) }, [23, 22]],
    ["a name, case-insensitively", { person: "ANN" }, [22]],
    ["the email address of a deleted account", { person: "ann@example.org" }, [22, 21]],
    ["an email address, including the person's tokens", { person: "bob@example.org" }, [24, 23]],
    ["a name that contains an asterisk, by prefix", { person: "bo*" }, [24, 23]],
    ["an object", { object: "web-2" }, [23, 22]],
    ["an object by its address", { object: "192.0.2.2" }, [23, 22]],
    ["a group by its floating address", { object: "192.0.2.50" }, [25]],
    ["an object in CLUSTER:HOST form", { object: "web:web-2" }, [23, 22]],
    ["an object of another cluster", { object: "shop:web-2" }, []],
    ["objects", { object: "web-*" }, [24, 23, 22]],
    ["an action", { action: "wlbs.drain" }, [24]],
    ["one side of an action", { action: "WLBS" }, [24, 23, 22]],
    ["the other side", { action: "drainstop" }, [22]],
    ["an outcome", { outcome: "refused" }, [25]],
    ["all at once", { person: "ann", object: "web-2", action: "drainstop", outcome: "done" }, [22]],
    ["no SQL wildcards", { object: "web_2" }, []],
  ])("find %s", async (_, filter, seqs) => {
    const found = await own.db.audit.list({ from: at(0), ...filter, limit: 100 });
    expect(found.map(({ seq }) => seq)).toEqual(seqs);
  });

  it("suggest the people, objects and actions that occur", async () => {
    const summary = await own.db.audit.summary({ from: at(0), until: at(23), action: "wlbs" });
    expect(summary.object).toEqual([
      { value: "web-2", count: 2 },
      { value: "web-10", count: 1 },
    ]);
    expect(summary.person.map(({ value }) => value)).toEqual(["Ann", "Bob*", "nightly"]);
    expect(summary.action).toHaveLength(3);
  });
});

describe("a long log", () => {
  let own: TestDatabase;
  const rare = { cluster: "web", said: "İstanbul is away" };

  beforeAll(async () => {
    own = await server.fresh();
    const events = Array.from({ length: 3_000 }, (_, index) => ({
      ...event(index % 500 === 7 ? "test.seldom" : "test.often", index === 700 ? rare : { index }),
      object: { kind: "node", name: `web-${index}` },
    }));
    await own.db.audit.append(...events);
  });
  afterAll(() => own.close());

  const find = async (filter: AuditFilter) =>
    (await own.db.audit.list({ ...filter, limit: 100 })).map(({ seq }) => seq - count - 1);

  it("finds rare events", async () => {
    expect(await find({ text: "istanbul IS" })).toEqual([700]);
    expect(await find({ text: "istanbul was" })).toEqual([]);
    expect(await find({ object: "WEB-1700" })).toEqual([1700]);
    expect(await find({ object: "*-2999" })).toEqual([2999]);
    expect(await find({ action: "seldom" })).toEqual([2507, 2007, 1507, 1007, 507, 7]);
    expect(await find({ person: "user-1", text: "istanbul" })).toEqual([700]);
  });

  const exportEvent = (root: string) => event("audit.export", { root });
  const part = async (format: "csv" | "ndjson", filter: AuditFilter, after = 0) => {
    const request = { format, exportedAt: 1_795_000_000_000, filter, after, exportEvent };
    let text = "";
    for await (const chunk of await own.db.audit.exportPart(request)) text += chunk;
    return { text, verdict: await verifyExport([text], { sha256 }) };
  };

  it.each(["csv", "ndjson"] as const)("exports a self-verifying part as %s", async (format) => {
    const { text, verdict } = await part(format, { action: "seldom" });
    const { seq, hash } = await own.db.audit.head();
    expect(verdict).toMatchObject({ ok: true, count: 7, head: hash, part: { from: count + 8, to: seq } });
    expect(text.split("test.seldom")).toHaveLength(7);
  });

  it("gets a root for each new block", async () => {
    await own.db.audit.append(...Array.from({ length: 1_100 }, (_, index) => event("test.more", { index })));
    expect(await own.db.audit.prepareBlocks()).toBe(false);
    const admin = await own.connect();
    const { rows } = await admin.query('select "block" from "AuditBlock" order by 1');
    const { seq } = await own.db.audit.head();
    expect(rows.map(({ block }) => block)).toEqual(
      Array.from({ length: Math.floor(seq / 1_024) }, (_, block) => block),
    );
    expect((await part("ndjson", { text: "istanbul" })).verdict).toMatchObject({ ok: true, count: 2 });
  });

  it("exports new events in a file that continues the previous one", async () => {
    const { verdict: first } = await part("ndjson", { object: "nobody" });
    await own.db.audit.append(event("test.new"));
    if (!first.ok) throw new Error(first.reason);
    const { text, verdict } = await part("csv", {}, first.part?.to);
    expect(verdict.ok && checkContinuation(first, verdict)).toBeNull();
    expect(verdict).toMatchObject({ count: 2 });
    expect(text).toContain("test.new");
  });
});

describe("a superuser", () => {
  const tampering: [string, string, number][] = [
    [
      "changes one byte of a body",
      `update "AuditEvent" set "body" = replace("body", 'event-7"', 'event-6"') where "seq" = 7`,
      7,
    ],
    ["changes a hash", `update "AuditEvent" set "hash" = repeat('a', 64) where "seq" = 8`, 8],
    ["changes a searchable column", `update "AuditEvent" set "outcome" = 'failed' where "seq" = 9`, 9],
    [
      "reformats a body",
      `update "AuditEvent" set "body" = replace("body", '{"action"', '{ "action"') where "seq" = 10`,
      10,
    ],
    ["removes a record", `delete from "AuditEvent" where "seq" = 11`, 11],
    [
      "swaps two records",
      `update "AuditEvent" set "seq" = case "seq" when 12 then 130 else 12 end where "seq" in (12, 13)`,
      12,
    ],
    ["cuts the tail", `delete from "AuditEvent" where "seq" > 15`, 16],
    ["removes everything", `delete from "AuditEvent"`, 1],
  ];

  let own: TestDatabase;
  let admin: pg.Client;

  beforeAll(async () => {
    own = await server.fresh();
    admin = await own.connect();
    await admin.query("set session_replication_role = replica");
    await admin.query(`alter table "AuditEvent" drop constraint "B_audit_hash"`);
    await admin.query(`create table "Saved" as table "AuditEvent"`);
  });
  afterEach(() => admin.query(`truncate "AuditEvent"; insert into "AuditEvent" select * from "Saved"`));
  afterAll(() => own.close());

  it.each(tampering)("%s and is detected", async (_what, statement, seq) => {
    await admin.query(statement);
    expect(await own.db.audit.verifyAll()).toMatchObject({ ok: false, seq });
  });

  it.each(["csv", "ndjson"] as const)("overwrites a body, and the %s export shows it", async (format) => {
    await admin.query(`update "AuditEvent" set "body" = 'nonsense' where "seq" = 5`);
    const text = await file(format, own);
    expect(text).toMatch(/\nnonsense\r?\n/);
    expect(await verifyExport([text], { sha256 })).toMatchObject({ ok: false, seq: 5 });
  });

  it("changes any column of any record, and is detected at that record", async () => {
    const columns = [
      "prevHash",
      "hash",
      "body",
      "actorName",
      "action",
      "objectKind",
      "objectName",
      "outcome",
    ];
    const change = fc.record({
      seq: fc.integer({ min: 1, max: count }),
      column: fc.constantFrom(...columns),
      at: fc.nat(),
      text: fc.constantFrom("", "x", "7", '"', "é"),
    });
    const property = fc.property(change, async ({ seq, column, at, text }) => {
      const { rowCount } = await admin.query(
        `update "AuditEvent" set "${column}" = overlay("${column}" placing $2 from $3 % length("${column}") + 1 for 1)
         where "seq" = $1 and "${column}" <> overlay("${column}" placing $2 from $3 % length("${column}") + 1 for 1)`,
        [seq, text, at],
      );
      const verdict = await own.db.audit.verifyAll();
      expect(verdict).toMatchObject(rowCount === 0 ? { ok: true } : { ok: false, seq });
      await admin.query(`delete from "AuditEvent" where "seq" = ${seq}`);
      await admin.query(`insert into "AuditEvent" select * from "Saved" where "seq" = ${seq}`);
    });
    await fc.assert(property, { numRuns: 200 });
  });

  it("changes nothing, and verification passes", async () => {
    expect(await own.db.audit.verifyAll()).toMatchObject({ ok: true, count });
  });
});

it("numbers events without gaps under concurrent writes, some of which roll back", async () => {
  const own = await server.fresh();
  const writes = Array.from({ length: 40 }, (_, writer) =>
    own.db
      .change(async (tx) => {
        const events: AuditEvent[] = [event(`writer-${writer}.a`), event(`writer-${writer}.b`)];
        tx.audit.append(...events);
        await tx.settings.set(`key-${writer}`, "value");
        if (writer % 4 === 0) throw new Error("changed my mind");
      })
      .then(
        () => 2,
        () => 0,
      ),
  );
  const written = (await Promise.all(writes)).reduce<number>((sum, one) => sum + one, 0);
  expect(written).toBe(60);
  expect(await own.db.audit.verifyAll()).toMatchObject({ ok: true, count: count + written });
  expect(await own.db.settings.get("key-4")).toBeNull();
  expect(await own.db.settings.get("key-5")).toBe("value");
  await own.close();
});
