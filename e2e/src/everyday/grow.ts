/** Makes the lab's site ten times as large as usual: 200 databases, 2 GB of data, 32 more hosts and a year of history. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { parseDocument } from "yaml";
import { connectAsOwner, ownerUrl } from "../database.ts";
import { deploy } from "../fleet.ts";
import { until, url } from "../system.ts";
import { onPrimary, sql } from "./floors.ts";
import { api } from "./task.ts";

const program = join(import.meta.dirname, "../../../apps/controller/src/testing/bench/large-site-program.ts");
const hosts = Array.from({ length: 32 }, (_, index) => index + 1);

/** The databases alone have 1.5 GB. */
async function addData(): Promise<void> {
  await sql(
    "SELECT 'CREATE DATABASE tenant' || n || ' STRATEGY file_copy' FROM generate_series(1, 200) n \\gexec",
  );
  await onPrimary("pgbench -iq -s 35 tenant1; psql -Xqc CHECKPOINT -c 'SELECT pg_switch_wal()'");
  const backlog = "SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'";
  await until("the archiver", async () => Number(await sql(backlog)) === 0 || null, 600_000);
}

/** Resolves to a function that stops their agents. */
async function addHosts(): Promise<() => void> {
  const tokens: string[] = [];
  for (const id of hosts)
    tokens.push((await api<{ token: string }>("nodes/createToken", { name: `large-${id}` })).token);
  const agents = spawn(process.execPath, [program, url, ownerUrl(), ...tokens], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  await Promise.race([once(agents.stdout, "data"), once(agents, "exit")]);
  const cluster = {
    vips: ["10.100.0.100/24"],
    mode: "multicast",
    hosts: Object.fromEntries(
      hosts.map((id) => [`large-${id}`, { id, interface: "eth0", dedicatedIp: `10.100.0.${id}/24` }]),
    ),
    rules: { http: { ports: 80, protocol: "tcp" }, https: { ports: 443, protocol: "tcp" } },
  };
  await deploy((yaml) => {
    const fleet = parseDocument(yaml);
    fleet.setIn(["wlbs", "large"], cluster);
    return String(fleet);
  });
  return () => agents.stdin.end();
}

/** Each service changes its state ten times a day, and each job so far has run once a week. */
async function addHistory(): Promise<void> {
  const client = await connectAsOwner();
  await client.query(`
    INSERT INTO "ServicePeriod" ("service", "beganAt", "endedAt", "state", "affectsClients", "reason")
    SELECT "service", first - n * interval '144 min', first - (n - 1) * interval '144 min', (ARRAY['up', 'degraded'])[n % 2 + 1], false, 'An earlier state.'
    FROM (SELECT "service", min("beganAt") AS first FROM "ServicePeriod" GROUP BY 1) AS known, generate_series(1, 3650) n;
    INSERT INTO "ServiceSample"
    SELECT date_trunc('hour', now()) - n * interval '1 hour', 3600, "service", "hosts", "connections", "bytesPerS", "share", "responseMs"
    FROM (SELECT DISTINCT ON ("service") * FROM "ServiceSample") AS known, generate_series(7 * 24 + 1, 365 * 24) n;
    CREATE TEMPORARY TABLE copies AS
    SELECT "id" AS original, gen_random_uuid()::text AS copy, n * interval '1 week' AS age
    FROM "Job", generate_series(1, 52) n WHERE "state" = 'done' AND "kind" <> 'deployment' AND "parentId" IS NULL;
    INSERT INTO "Job" ("id", "kind", "subject", "title", "input", "by", "state", "message", "startedAt", "finishedAt")
    SELECT copy, "kind", "subject", "title", "input", "by", "state", "message", "startedAt" - age, "finishedAt" - age
    FROM "Job" JOIN copies ON "id" = original;
    INSERT INTO "JobStep" ("jobId", "position", "name", "clusters", "nodes", "data", "state", "message", "startedAt", "finishedAt")
    SELECT copy, "position", "name", "clusters", "nodes", "data", "state", "message", "startedAt" - age, "finishedAt" - age
    FROM "JobStep" JOIN copies ON "jobId" = original;
    ANALYZE`);
  await client.end();
}

/** Resolves to a function that stops the simulated agents. */
export async function grow(): Promise<() => void> {
  const stop = await addHosts();
  await addData();
  await addHistory();
  return stop;
}
