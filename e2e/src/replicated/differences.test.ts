/** What an admin sets up on one node only, and what a takeover leaves behind. */
import { afterEach, beforeEach, expect, it } from "vitest";
import { applyEdited, pair, snapshot } from "../fleet.ts";
import { bulkhead } from "../system.ts";
import { nodes, patience, protectedPair, sh, sql } from "./pair.ts";

const library = "cd /usr/lib/postgresql/$(ls /etc/postgresql)/lib";
const within = (seconds: number) => ({ timeout: seconds * 1000, interval: 500 });
const isProtected = async () => (await pair())?.protection.isProtected;
const problems = async () => (await snapshot()).problems.map(({ message }) => message).join("\n");
let primary = "";
let replica = "";

async function mscs(...args: string[]): Promise<void> {
  const { code, stdout, stderr } = await bulkhead("mscs", ...args);
  expect(code, `mscs ${args.join(" ")}\n${stdout}${stderr}`).toBe(0);
}

async function configure(node: string, script: string): Promise<void> {
  await sh(node, `cd /etc/postgresql/*/main; ${script}; chown -R postgres: .`);
  await sql(node, "SELECT pg_reload_conf()");
}

async function restart(): Promise<void> {
  await mscs("offline", "data:sql", "--yes");
  await mscs("online", "data:sql");
  ({ primary, replica } = await protectedPair());
}

async function restoreSettings(): Promise<void> {
  for (const node of nodes) await configure(node, "rm -f own.*; cp /var/tmp/settings/* .");
}

beforeEach(async () => {
  ({ primary, replica } = await protectedPair());
  for (const node of nodes)
    await sh(node, "mkdir -p /var/tmp/settings; cp /etc/postgresql/*/main/*.conf /var/tmp/settings");
});

afterEach(async () => {
  await restoreSettings();
  for (const node of nodes) await sh(node, `${library}; [ ! -e citext.off ] || mv citext.off citext.so`);
  await sql((await protectedPair()).primary, "DROP EXTENSION IF EXISTS citext; DROP TABLE IF EXISTS scratch");
});

it("names an access rule, a certificate and a library that the replica lacks, and still moves", async () => {
  await sh(replica, `${library}; mv citext.so citext.off`);
  expect(await sql(primary, "CREATE EXTENSION citext")).toBe("");
  await configure(
    primary,
    `echo 'host shop billing 10.77.0.0/24 trust' >> pg_hba.conf
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=sql -keyout own.key -out own.crt
    printf '%s\\n' 'ssl = on' "ssl_cert_file = '$PWD/own.crt'" "ssl_key_file = '$PWD/own.key'" >> postgresql.conf`,
  );
  await expect.poll(problems, within(35)).toContain(`The library citext is missing on ${replica}`);
  expect(await problems()).toContain(`only ${primary} has the rule at pg_hba.conf`);
  expect(await problems()).toContain(`ssl is 'off' on ${replica}`);
  expect(await isProtected()).toBe(false);
  await mscs("move", "data:sql", "--yes");
});

it("refuses a second server with the same port and data directory", async () => {
  const second = "$&$1  reports: { resources: { db: { type: replicatedPostgresql } } }\n";
  await expect(applyEdited((yaml) => yaml.replace(/^( +)groups:\n/m, second))).rejects.toThrow(
    /port 5432.*default data directory/,
  );
});

it("warns about an unlogged table, and stays protected with harmless differences", async () => {
  await configure(primary, "echo 'work_mem = 9MB' >> postgresql.conf; echo '# A comment' >> pg_hba.conf");
  expect(await sql(primary, "CREATE UNLOGGED TABLE scratch (id int)")).toBe("");
  await expect.poll(problems, within(10)).toContain("empties the unlogged tables in shop");
  expect(await isProtected()).toBe(true);
  expect(await sql(primary, "ALTER TABLE scratch SET LOGGED")).toBe("");
  await expect.poll(problems, within(10)).not.toContain("unlogged");
});

it("warns while archiving fails", async () => {
  const finishSegment = () => sql(primary, "SELECT txid_current(); SELECT pg_switch_wal()");
  for (const node of nodes)
    await configure(
      node,
      `printf '%s\\n' 'archive_mode = on' "archive_command = 'test ! -e $PWD/own.down'" >> postgresql.conf`,
    );
  await restart();
  expect(await problems()).not.toContain("archiving");
  await configure(primary, "touch own.down");
  await finishSegment();
  await expect.poll(problems, within(10)).toContain(`WAL archiving of sql/db is failing on ${primary}`);
  expect(await isProtected()).toBe(true);
  await configure(primary, "rm own.down");
  await finishSegment();
  await expect.poll(problems, patience).not.toContain("archiving");
  await restoreSettings();
  await restart();
});
