/** A database is shown as one, and its settings and clients are declared once. */
import { expect, it } from "vitest";
import { sh } from "../machines/first-site.ts";
import { nodes, patience, problems, protectedPair, sql, whileWriting } from "../replicated/pair.ts";
import { trustDatabases } from "../replicated/tls.ts";
import { inNode } from "../system.ts";
import { declare } from "./declare.ts";
import { applyEdit, init, openShop, printed, typed, useMachines } from "./site.ts";

useMachines();

let uri = "";
const shown = (name: string) => Promise.all(nodes.map((node) => sql(node, `SHOW ${name}`)));
const starts = () => Promise.all(nodes.map((node) => sql(node, "SELECT pg_postmaster_start_time()")));
const timeline = async () =>
  Number.parseInt(
    await sql((await protectedPair()).primary, "SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)"),
    16,
  );

/** Each promotion begins a timeline. */
async function expectOneMove(work: () => Promise<unknown>): Promise<void> {
  const [{ primary, replica }, before] = [await protectedPair(), await timeline()];
  await whileWriting(async () => void (await work()));
  expect(await protectedPair()).toEqual({ primary: replica, replica: primary });
  expect(await timeline()).toBe(before + 1);
}

it("init ends with a connection string that works", async () => {
  uri = printed(await init("--database app --no-backup"), /postgresql:\/\/\S+/);
  await trustDatabases("db-1");
  expect(await sh("client", `psql -XqAt '${uri}' -c 'CREATE TABLE t AS SELECT 7' -c 'TABLE t'`)).toBe("7\n");
  await openShop();
});

it("shows the database and its log, but no query", async () => {
  const { primary, replica } = await protectedPair();
  const open = inNode("client", ["psql", "-X", uri, "-c", "SELECT pg_sleep(8), 'confidential'"]);
  await inNode("client", ["psql", "-X", uri, "-c", "TABLE absent_table"]);
  const output = await typed("sleep 2; bulkhead show sql");
  for (const part of [/PostgreSQL 17/, primary, replica, /postgresql:\/\/app@10\.77\.0\.50/, /of 97/])
    expect(output).toMatch(part);
  expect(output + (await typed("bulkhead show sql --json"))).not.toContain("confidential");
  await open;
  expect(await typed("bulkhead logs sql")).toContain('relation "absent_table" does not exist');
});

it("reloads a setting without a restart", async () => {
  const before = await starts();
  expect(await applyEdit(declare({ settings: { work_mem: "9MB" } }))).not.toContain("needs a restart");
  expect([await shown("work_mem"), await starts()]).toEqual([["9MB", "9MB"], before]);
});

it.each([
  ["work_mem", "plenty"],
  ["wrok_mem", "9MB"],
  ["shared_preload_libraries", "absent"],
  ["max_wal_senders", "0"],
])("refuses %s = %s before anything changes", async (name, value) => {
  const before = await starts();
  const output = await applyEdit(declare({ settings: { [name]: value } }), { exitCode: 1 });
  expect(output).toContain("B-database");
  expect([await shown("work_mem"), await starts()]).toEqual([["9MB", "9MB"], before]);
});

it.each(["200", "50"])("changes max_connections to %s with one move, and loses no commit", async (limit) => {
  await expectOneMove(async () => {
    expect(await applyEdit(declare({ settings: { max_connections: limit } }))).toContain("needs a restart");
  });
  await expect.poll(() => shown("max_connections"), patience).toEqual([limit, limit]);
});

it("restarts with one move", async () => {
  const before = await starts();
  await expectOneMove(() => typed("bulkhead restart sql --yes"));
  for (const started of await starts()) expect(before).not.toContain(started);
});

it("names an override", async () => {
  const { primary } = await protectedPair();
  await sql(primary, "ALTER SYSTEM SET work_mem = '5MB'; SELECT pg_reload_conf()");
  await applyEdit(declare({ settings: { max_connections: "50", work_mem: "9MB" } }));
  await expect.poll(problems, patience).toContain("ALTER SYSTEM RESET work_mem");
  await sql(primary, "ALTER SYSTEM RESET work_mem; SELECT pg_reload_conf()");
  await expect.poll(problems, patience).not.toContain("work_mem");
});

it("refuses clients that lock a connected one out, and admits only the declared ones", async () => {
  const settings = { max_connections: "50", work_mem: "9MB" };
  const [shop, app] = ["host shop shop 10.77.0.0/24 trust", "host app app 10.77.0.0/24 scram-sha-256"];
  await whileWriting(async () => {
    expect(await applyEdit(declare({ settings, clients: [app] }), { exitCode: 1 })).toContain("shop");
    await applyEdit(declare({ settings, clients: [shop, app] }));
    await typed("bulkhead move sql --yes");
  });
  expect(await sh("client", `psql -XqAt '${uri}' -c 'TABLE t'`)).toBe("7\n");
  const { stderr } = await inNode("client", ["psql", "-X", uri.replace("/app?", "/postgres?"), "-c", ""]);
  expect(stderr).toContain("pg_hba.conf rejects");
});

it("rolls back a setting that stops the server", async () => {
  const { primary } = await protectedPair();
  // The library breaks after the plan has checked it.
  const settings = { max_connections: "50", work_mem: "9MB", shared_preload_libraries: "auto_explain" };
  const breakLibrary = "cd /usr/lib/postgresql/*/lib; cp auto_explain.so /root; echo >auto_explain.so";
  const watcher = `until grep -qs auto_explain /etc/bulkhead-postgresql/*/settings.conf; do sleep 0.01; done; ${breakLibrary}`;
  for (const node of nodes) await sh(node, `systemd-run -q --collect timeout 120 sh -c '${watcher}'`);
  await whileWriting(async () => {
    expect(await applyEdit(declare({ settings }), { exitCode: 1 })).toMatch(/rolled back/i);
  });
  expect((await protectedPair()).primary).toBe(primary);
  expect(await shown("shared_preload_libraries")).toEqual(["pg_stat_statements", "pg_stat_statements"]);
  expect(await typed("bulkhead export")).not.toContain("auto_explain");
});
