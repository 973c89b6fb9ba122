/** What a takeover loses, and an upgrade of the operating system. Needs `--pairs replicated`. */
import { beforeEach, expect, it, onTestFinished } from "vitest";
import { cli } from "../cli.ts";
import { nodes, patience, problems, protectedPair, sh, sql } from "../replicated/pair.ts";
import { resetLab } from "../reset.ts";

beforeEach(resetLab);

it("names a slot and unlogged tables in what-if, the plans and the move", async () => {
  const { primary } = await protectedPair();
  await sql(
    primary,
    "SELECT pg_create_physical_replication_slot('feed', true); CREATE UNLOGGED TABLE cache ()",
  );
  onTestFinished(async () => {
    for (const node of nodes) await sql(node, "SELECT pg_drop_replication_slot('feed'); DROP TABLE cache");
  });
  for (const text of ["slot feed", "unlogged"]) await expect.poll(problems, patience).toContain(text);
  expect(await cli(1, "move", "sql")).toMatch(/unlogged tables in shop.*add --yes/s);
  for (const command of [
    `mscs what-if data --node-loss ${primary}`,
    "patch data --no-update --reboot always --dry-run",
    "drill data --dry-run",
    "move sql --yes",
  ])
    expect(await cli(0, ...command.split(" ")), command).toMatch(/unlogged tables in shop.*slot feed/s);
});

it("leads through an upgrade of glibc, rebuilds the indexes in the move, and names any that are outdated", async () => {
  for (const node of nodes) await sh(node, "localedef -i en_US -f UTF-8 en_US.UTF-8");
  await cli(0, "mscs", "restart", "data/sql/db");
  const { primary, replica } = await protectedPair();
  await sql(
    primary,
    "CREATE DATABASE words TEMPLATE template0 LOCALE 'en_US.UTF-8';\n\\c words\nCREATE TABLE names (id int PRIMARY KEY, name text UNIQUE)",
  );
  onTestFinished(async () => {
    for (const node of nodes) await sql(node, "DROP DATABASE words");
    for (const node of nodes) await sh(node, "rm -f /usr/local/bin/getconf");
  });
  // Another getconf stands in for the upgrade.
  const upgrade = (node: string) =>
    sh(
      node,
      `printf '#!/bin/sh\\n[ $1 = GNU_LIBC_VERSION ] && echo glibc 9.99 || /usr/bin/getconf $@' >/usr/local/bin/getconf; chmod 755 /usr/local/bin/getconf; ldconfig`,
    );

  await cli(0, "maintain", replica, "--yes");
  await upgrade(replica);
  expect(await cli(0, "maintain", replica, "--done")).toContain(`bulkhead maintain ${primary}`);
  expect(await cli(1, "patch", primary, "--dry-run")).toContain(`bulkhead maintain ${primary}`);
  const index = (node: string) => sql(node, "\\c words\nSELECT pg_relation_filenode('names_name_key')");
  const before = await index(primary);
  expect(await cli(0, "maintain", primary, "--yes")).toMatch(/rebuilds\s+the\s+indexes/);
  expect(await index(replica)).toMatch(new RegExp(`^(?!${before}$)\\d+$`));

  await sql(replica, "UPDATE pg_database SET datcollversion = '2.0' WHERE datname = 'words'");
  await expect.poll(problems, patience).toContain("another collation version: public.names_name_key.");
  await sql(replica, "\\c words\nREINDEX TABLE names; ALTER DATABASE words REFRESH COLLATION VERSION");
  await expect.poll(problems, patience).not.toContain("names_name_key");
  await upgrade(primary);
  await cli(0, "maintain", primary, "--done");
  expect((await protectedPair()).primary).toBe(replica);
});
