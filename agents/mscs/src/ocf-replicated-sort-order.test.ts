/** One node gets a C library that really sorts differently, with real servers. The tests build on each other. */
import { writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { shellProgram } from "./testing/ocf-agent.ts";
import {
  canRunNodes,
  type ReplicatedNode,
  type ReplicatedNodes,
  replicatedNodes,
} from "./testing/replicated-nodes.ts";
import { call, run, sql } from "./testing/replicated-steps.ts";

let nodes: ReplicatedNodes;
let older: ReplicatedNode;
let newer: ReplicatedNode;

const afterChecks = (read: () => unknown) =>
  expect.poll(() => Promise.all([older.call("monitor"), newer.call("monitor")]).then(read), {
    timeout: 120_000,
    interval: 200,
  });
const synchronous = (replica: ReplicatedNode) =>
  afterChecks(() => replica.attribute("replication")).toBe("synchronous");

/** How many of the 2,000 rows a client finds through each index, or its error. */
const found = (node: ReplicatedNode) =>
  nodes.outside.admin(`psql -XqAt -h 10.0.0.${node === older ? 1 : 2} "dbname='my words'" <<'END'
    SET enable_seqscan = off; SET enable_hashjoin = off; SET enable_mergejoin = off; SET enable_material = off;
    SELECT count(*) FILTER (WHERE EXISTS (SELECT FROM words WHERE word = w)), count(*) FILTER (WHERE EXISTS (SELECT FROM words WHERE json = to_jsonb(w)))
      FROM generate_series(1, 2000) n, word(n) w
END`);

const schema = `CREATE DATABASE "my words" TEMPLATE template0 LOCALE 'en_US.UTF-8' ENCODING 'UTF8';
\\connect "my words"
CREATE FUNCTION word(n int) RETURNS text LANGUAGE sql AS 'SELECT CASE n % 2 WHEN 0 THEN upper(md5(n::text)) ELSE md5(n::text) END';
CREATE TABLE words (id int PRIMARY KEY, word text UNIQUE, json jsonb UNIQUE);
INSERT INTO words SELECT n, word(n), to_jsonb(word(n)) FROM generate_series(1, 2000) n;`;

const indexFile = (node: ReplicatedNode) =>
  sql(node, `\\connect "my words"\nSELECT pg_relation_filenode('words_pkey')`);

async function upgrade(node: ReplicatedNode): Promise<void> {
  await call(node, "stop");
  await run(node, "rm -r locales; cp -r ../3/locales .; echo 'glibc 9.99' >libc");
  await call(node, "start");
}

async function createPair(): Promise<void> {
  nodes = await replicatedNodes();
  [older, newer] = [nodes.first, nodes.second];
  await shellProgram(nodes.home, "bin/getconf", `cat ${nodes.home}/node/libc`);
  const locale = (source: string) => `mkdir locales; localedef -i ${source} -f UTF-8 locales/en_US.UTF-8`;
  await Promise.all([run(older, locale("en_US")), run(nodes.outside, locale("C"))]);
  await run(newer, "cp -r ../1/locales .");
  for (const node of [older, newer]) await run(node, "echo 'glibc 2.36' >libc");
  await older.admin(`initdb -N data; echo 'fsync = off' >>data/postgresql.conf
    echo "LOCPATH = '$PWD/locales'" >data/environment; echo 'host all all all trust' >>data/pg_hba.conf`);
  await call(newer, "start");
  await call(older, "start", "promote");
  expect(await sql(older, schema)).toBe("");
}

describe.skipIf(!canRunNodes)("a node that sorts differently", { timeout: 300_000 }, () => {
  beforeAll(createPair, 300_000);
  afterAll(() => nodes.end(), 60_000);

  it("admits no clients as the replica, whose indexes would miss rows", async () => {
    await synchronous(newer);
    expect([await found(older), await found(newer)]).toEqual(["2000|2000", "2000|2000"]);
    await upgrade(newer);
    await synchronous(newer);
    expect(await found(newer)).toContain("pg_hba.conf rejects connection");
    expect([newer.attribute("note"), newer.attribute("admission")]).toEqual([
      expect.stringContaining("admits no clients"),
      "closed",
    ]);
    const lookups = `\\connect "my words"\nSET enable_seqscan = off;
      SELECT count((SELECT 1 FROM words WHERE word = word(n))) FROM generate_series(1, 2000) n`;
    expect(Number(await sql(newer, lookups))).toBeLessThan(2000);
  });

  it("rebuilds only the affected indexes before its promotion ends", async () => {
    const before = await indexFile(older);
    await call(older, "demote");
    await call(newer, "promote");
    expect([await found(newer), await indexFile(newer)]).toEqual(["2000|2000", before]);
    await synchronous(older);
    await afterChecks(() => found(older)).toContain("pg_hba.conf rejects connection");
  });

  it("stays closed and says why while the rebuild fails, also after a move back", async () => {
    const fragile = `\\connect "my words"
      CREATE FUNCTION fragile(text) RETURNS text IMMUTABLE LANGUAGE plpgsql AS
        'BEGIN ASSERT (pg_stat_file(''${nodes.home}/broken'', true)).size IS NULL, ''broken''; RETURN $1; END';
      CREATE INDEX ON words (fragile(word))`;
    expect(await sql(newer, fragile)).toBe("");
    writeFileSync(`${nodes.home}/broken`, "");
    await call(newer, "demote");
    await call(older, "promote");
    await afterChecks(() => older.attribute("outage")).toMatch(
      /admits no clients until .* That fails: .*broken/,
    );
    // Some indexes are rebuilt, so neither node may use them.
    for (const node of [older, newer]) await afterChecks(() => found(node)).toContain("rejects connection");
    await sql(older, `\\connect "my words"\nSET synchronous_commit = local; DROP INDEX words_fragile_idx`);
    await afterChecks(() => found(older)).toBe("2000|2000");
    await afterChecks(() => older.attribute("outage")).toBe("");
  });

  it("admits clients again once both nodes sort alike, also after a power loss", async () => {
    await call(older, "demote");
    await call(newer, "promote");
    await synchronous(older);
    await older.losePower();
    await run(older, "rm -r locales; cp -r ../3/locales .; echo 'glibc 9.99' >libc");
    await call(older, "start");
    await afterChecks(() => found(older)).toBe("2000|2000");
    await afterChecks(() => newer.attribute("admission") + older.attribute("admission")).toBe("");
    expect([await found(newer), await older.admin("grep -c 'all all reject' data/pg_hba.conf")]).toEqual([
      "2000|2000",
      "0",
    ]);
  });
});
