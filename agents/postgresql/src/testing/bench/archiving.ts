/** Measures the archiving of WAL to a repository that is 20 ms away. The site's database has pgbench's tables. */
import { setTimeout as sleep } from "node:timers/promises";
import { backupPort } from "@bulkhead/core/fleet";
import { execute } from "@bulkhead/runtime";
import type { Row } from "@bulkhead/testkit/results/rows";
import { asOwner } from "../../backups/programs.ts";
import { literal } from "../../server/psql.ts";
import { programs, type Site } from "../backup-site.ts";
import { delayed } from "./delay.ts";

const backlog = 24;
const loadSeconds = 30;

const waiting = async (site: Site): Promise<number> =>
  Number(await site.sql("SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'"));

function archiveWith(site: Site, command: string): Promise<string> {
  return site.sql(`ALTER SYSTEM SET archive_command = ${literal(command)}; SELECT pg_reload_conf()`);
}

function load(site: Site, seconds: number): Promise<string> {
  const options = ["-h", site.node.context.paths.sockets, "-n", "-c", "4", "-T", String(seconds), "postgres"];
  return asOwner(execute, [`${programs}/pgbench`, ...options], { timeoutMs: 120_000 });
}

async function segmentsPerSecond(site: Site, command: string): Promise<number> {
  await archiveWith(site, "");
  while ((await waiting(site)) < backlog) await load(site, 1);
  const [count, startedAt] = [await waiting(site), performance.now()];
  await archiveWith(site, command);
  while ((await waiting(site)) > 0) {
    if (performance.now() - startedAt > 300_000) throw new Error(`The WAL is not archived by: ${command}`);
    await sleep(200);
  }
  return count / ((performance.now() - startedAt) / 1000);
}

/** The number of waiting segments, once a second. */
async function queueUnderLoad(site: Site): Promise<number[]> {
  const counts: number[] = [];
  const loading = load(site, loadSeconds);
  while (counts.length < loadSeconds) counts.push(await sleep(1_000).then(() => waiting(site)));
  await loading;
  return counts;
}

export async function archivingRows(site: Site, rounds: number): Promise<Row[]> {
  const port = await delayed({ host: site.keeper.address, port: backupPort }, 20);
  const ours = (await site.sql("SHOW archive_command")).replace(
    "archive-push",
    `--repo1-host-port=${port} $&`,
  );
  const theirs = ours.replace(/^.* (pgbackrest) /, "$1 --compress-type=gz ");
  const [rates, values]: [number[], number[]] = [[], []];
  for (let round = 0; round < rounds; round += 1) {
    values.push(await segmentsPerSecond(site, theirs));
    rates.push(await segmentsPerSecond(site, ours));
  }
  const common = { figure: "archiving", bound: null, note: "" };
  return [
    {
      ...common,
      what: "a backlog",
      unit: "segments/s",
      statistic: "median",
      ours: rates,
      against: { name: "pgBackRest's defaults", values },
      judged: "ratio",
      goal: { atLeast: 2 },
    },
    {
      ...common,
      what: "waiting under pgbench",
      unit: "segments",
      statistic: "max",
      ours: await queueUnderLoad(site),
      against: null,
      judged: null,
      goal: null,
    },
  ];
}
