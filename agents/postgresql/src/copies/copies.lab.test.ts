/** A copy from a real repository, and what comes back from it. The lab tests its unit. The tests build on each other. */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Recovery, TaskState } from "@bulkhead/core/mscs";
import { execute } from "@bulkhead/runtime";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { answerBackupRequest } from "../backup-requests.ts";
import { asOwner } from "../backups/programs.ts";
import { readRecord, tasksDirectory } from "../tasks/task-records.ts";
import { canRunBackups, programs, Site, stanza, target } from "../testing/backup-site.ts";

const schema = `CREATE ROLE app LOGIN PASSWORD 'production'; CREATE ROLE reports;
CREATE DATABASE "my shop" OWNER app; REVOKE CONNECT ON DATABASE "my shop" FROM PUBLIC;
\\connect "my shop"
CREATE SUBSCRIPTION prices CONNECTION 'host=127.0.0.1 port=9 password=secret' PUBLICATION prices WITH (connect = false);
SET ROLE app;
CREATE TYPE size AS ENUM ('S', 'L');
CREATE TABLE customers (id int PRIMARY KEY); INSERT INTO customers VALUES (1);
CREATE TABLE orders (id serial PRIMARY KEY, customer int REFERENCES customers, size size DEFAULT 'S', note text UNIQUE);
INSERT INTO orders (customer, note) SELECT 1, n FROM generate_series(1, 500) n;
GRANT SELECT ON orders TO reports; ALTER TABLE orders ENABLE ROW LEVEL SECURITY; CREATE POLICY few ON orders USING (id < 4);
CREATE SCHEMA "Sales dept"; CREATE TABLE "Sales dept"."It's $$" (day int, id int GENERATED ALWAYS AS IDENTITY) PARTITION BY RANGE (day);
CREATE TABLE early PARTITION OF "Sales dept"."It's $$" FOR VALUES FROM (0) TO (100); CREATE INDEX ON "Sales dept"."It's $$" (day);
INSERT INTO "Sales dept"."It's $$" SELECT generate_series(1, 50);`;

describe.skipIf(!canRunBackups)("a copy", { timeout: 300_000 }, () => {
  const site = new Site();
  const directory = join(site.directory, `copy-${stanza}.bulkhead-restore`);
  const copy = { port: 0, password: "" };
  let tasks = 0;
  const inShop = (statements: string, database = "my shop") =>
    site.sql(`\\connect "${database}"\n${statements}`);
  const control = (...words: string[]) =>
    asOwner(execute, [`${programs}/pg_ctl`, "-D", join(directory, "data"), ...words]);

  async function inCopy(
    statements: string,
    user = "bulkhead_copy",
    password = copy.password,
  ): Promise<string> {
    const login = `host=${site.keeper.address} port=${copy.port} user=${user} password=${password} dbname='my shop'`;
    const { stdout, stderr } = await execute(`${programs}/psql`, ["-XqAt", login], { stdin: statements });
    return `${stdout}${stderr}`.trim();
  }

  async function recover(table: string | null, as: string, database = "my shop"): Promise<string> {
    const recovery: Recovery = { database, table, as };
    const request = {
      ask: "task",
      id: `recover-${++tasks}`,
      task: { kind: "recover", ...target, ...recovery, port: copy.port },
    } as const;
    await answerBackupRequest(site.node.context, request, copy.password);
    const { state, message }: TaskState = await site.node.finish(request.task, request.id);
    return `${state}: ${message}`;
  }

  beforeAll(async () => {
    await site.start();
    await site.sql(schema);
    await site.keeper.finish({ kind: "back-up", stanza });
    await sleep(1_001 - (Date.now() % 1_000));
  }, 240_000);

  afterAll(async () => {
    await control("-m", "immediate", "stop").catch(() => {});
    await site.close();
  });

  it("has the commits of its time, and none of production's passwords or subscriptions", async () => {
    await inShop("INSERT INTO orders (note) VALUES ('after the backup')");
    const at = Date.now() + 1;
    await sleep(5);
    await inShop("DROP TABLE orders");
    const { locales } = await site.mark();
    const { major } = await site.keeper.ask({ ask: "planCopy", stanza, at });
    const prepared = await site.keeper.finish({ kind: "prepare-copy", stanza, at, major, locales }, "copy");
    expect(prepared).toMatchObject({ state: "done" });
    Object.assign(copy, (await readRecord(join(tasksDirectory(site.keeper.context.stateDir), "copy")))?.copy);
    await control(
      "-l",
      join(directory, "log"),
      "-o",
      `--config_file=${directory}/postgresql.conf -h ${site.keeper.address}`,
      "start",
    );
    expect(
      await inCopy("SELECT count(*) FROM orders; SELECT subenabled, subconninfo FROM pg_subscription"),
    ).toBe("501\nf|");
    expect(await inCopy("SELECT rolname FROM pg_authid WHERE rolpassword IS NOT NULL")).toBe("bulkhead_copy");
    expect(await inCopy("SELECT 1", "app", "production")).toContain("no pg_hba.conf entry");
  });

  it("returns a dropped table with its sequence, indexes, owner, privileges and policies", async () => {
    expect(await recover("orders", "orders")).toBe(
      "done: The table is in my shop as public.orders. It lacks these foreign keys: orders_customer_fkey.",
    );
    expect(
      await inShop(
        "SET ROLE app; INSERT INTO orders (note) VALUES ('new') RETURNING id > 501, size; SET ROLE reports; SELECT count(*) FROM orders",
      ),
    ).toBe("t|S\n3");
    await expect(inShop("INSERT INTO orders (note) VALUES ('new')")).rejects.toThrow("orders_note_key");
  });

  it("puts a table beside the one that production has, and never replaces one", async () => {
    expect(await recover("orders", "orders")).toMatch(/^failed: public.orders already exists/);
    await inShop("CREATE TABLE old_pkey ()");
    expect(await recover("ORDERS", "old")).toMatch(/^done/);
    expect(
      await inShop(
        "SELECT (SELECT count(*) FROM old), count(*) FROM orders; INSERT INTO old DEFAULT VALUES RETURNING id > 501",
      ),
    ).toBe("501|502\nt");
    const partitioned = `"Sales dept"."It's $$"`;
    expect(await recover(partitioned, `a "b"; --`)).toMatch(/^done/);
    expect(
      await inShop(`SELECT count(*) FROM "Sales dept"."a ""b""; --"; SELECT count(*) FROM ${partitioned}`),
    ).toBe("50\n50");
  });

  it("names what is wrong, and leaves nothing behind on either side", async () => {
    expect(await recover("order", "x")).toContain("The copy has no table order in my shop");
    expect(await recover("early", "x")).toContain("Recover that table instead");
    expect(await recover(null, "x", "shop")).toContain("The copy has no database shop");
    expect(await recover(null, "postgres")).toContain("The database postgres already exists");
    await inShop("ALTER TYPE size RENAME TO width");
    expect(await recover("orders", "x")).toMatch(/^failed: .*type "public.size" does not exist/);
    const left =
      "SELECT count(*) FROM pg_namespace WHERE nspname ~ 'bulkhead'; SELECT count(*) FROM public.early";
    expect([await inShop(left), await inCopy(left)]).toEqual(["0\n50", "0\n50"]);
  });

  it("returns a whole database with its owner and privileges, and without its subscriptions", async () => {
    expect(await recover(null, "Shop then")).toMatch(/^done/);
    const facts = `SELECT count(*) FROM orders; SELECT count(*) FROM pg_subscription;
      SELECT datdba::regrole, has_database_privilege('reports', oid, 'CONNECT') FROM pg_database WHERE datname = current_database()`;
    expect(await inShop(facts, "Shop then")).toBe("501\n1\napp|f");
  });
});
