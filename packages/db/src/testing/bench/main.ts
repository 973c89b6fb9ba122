/**
 * `npm run bench:audit` (docs/internals/benchmarks.md) measures the audit log's overhead against plain PostgreSQL on
 * the same machine.
 */
import { spawnSync } from "node:child_process";
import { chmodSync, createReadStream, mkdirSync, mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { parseArgs } from "node:util";
import { verifyExport } from "@bulkhead/core/audit";
import { migrate, openDatabase, sha256, startEmbeddedPostgres } from "../../index.ts";
import { findPrograms } from "../../postgres/programs.ts";
import { measureAppend } from "./append.ts";
import { BenchController } from "./controller.ts";
import { fillLog } from "./fill.ts";

const { values } = parseArgs({
  options: { events: { type: "string", default: "1000000" }, rounds: { type: "string", default: "5" } },
});
const [events, rounds] = [Number(values.events), Number(values.rounds)];
const repeat = Array.from({ length: rounds }, (_, round) => round);

const median = (numbers: readonly number[]) =>
  numbers.toSorted((a, b) => a - b)[numbers.length >> 1] ?? Number.NaN;
const say = (what: string, text: string) => process.stdout.write(`${what.padEnd(46)}${text}\n`);
const ratio = (ours: readonly number[], theirs: readonly number[]) =>
  `${median(ours.map((one, round) => one / (theirs[round] ?? Number.NaN))).toFixed(2)}x`;

function secondsOf(program: string, args: readonly string[]): number {
  const begin = performance.now();
  const { status, stderr } = spawnSync(program, args, { encoding: "utf8" });
  if (status !== 0) throw new Error(`${program} exited with ${status}: ${stderr}`);
  return (performance.now() - begin) / 1_000;
}

/** Verifies the file the same way as `bulkhead audit verify`. */
async function checkRate(file: string): Promise<number> {
  const before = process.cpuUsage();
  const verdict = await verifyExport(createReadStream(file, { encoding: "utf8" }), { sha256 });
  if (!verdict.ok) throw new Error(verdict.reason);
  const { user, system } = process.cpuUsage(before);
  return verdict.count / ((user + system) / 1e6);
}

async function measure(directory: string, url: string): Promise<void> {
  const { plain, chained } = await measureAppend(url, rounds);
  say(
    "chained append, 16 clients",
    `${ratio(chained, plain)} plain inserts (${median(chained).toFixed(0)}/s)`,
  );
  const full = new URL(url);
  full.pathname = "/postgres";
  const psql = join(dirname(findPrograms()?.postgres ?? ""), "psql");
  secondsOf(psql, [full.href, "-c", "create database filled"]);
  full.pathname = "/filled";
  await migrate(full.href);
  await fillLog(full.href, events);
  // A controller does this automatically as the log grows.
  const db = openDatabase(full.href);
  while (await db.audit.prepareBlocks());
  await db.close();
  // The same options that `bulkhead server` and `npm start` use.
  const nodeWords = ["--max-semi-space-size=16"];
  const controller = new BenchController(join(directory, "controller"), full.href, { nodeWords });
  try {
    await controller.ready();
    for (const [format, options] of [
      ["ndjson", ""],
      ["csv", " csv"],
      ["ocsf", ""],
    ] as const) {
      const file = join(directory, `audit.${format}`);
      const copy = `\\copy "AuditEvent" to '${join(directory, "copy")}'${options}`;
      const copies = [];
      const exports = [];
      for (const _ of repeat) {
        copies.push(secondsOf(psql, [full.href, "-qc", copy]));
        exports.push(await controller.export(`format=${format}`, file));
      }
      const seconds = exports.map((one) => one.seconds);
      const memory = Math.max(...exports.map((one) => one.memory)).toFixed(0);
      const goal = format === "ocsf" ? "" : "; goal 3x, flat memory";
      say(
        `export as ${format}`,
        `${ratio(seconds, copies)} psql \\copy (${median(seconds).toFixed(1)} s), memory +${memory} MB${goal}`,
      );
      const rates = [];
      for (const _ of repeat) rates.push(await checkRate(file));
      const size = (statSync(file).size / 1e6).toFixed(0);
      say(`verify ${format}, ${size} MB`, `${median(rates).toFixed(0)} records per CPU second`);
    }
    const searches = [];
    for (const round of repeat) searches.push(await controller.search(`nowhere-${round}`));
    const perMillion = (median(searches) * 1e6) / events;
    say("text search without matches", `${perMillion.toFixed(2)} s per million events; goal 2 s`);
  } finally {
    await controller.stop();
  }
}

const directory = mkdtempSync(join(tmpdir(), "bulkhead-bench-"));
// When we are root, the Postgres account needs access to this directory.
chmodSync(directory, 0o755);
mkdirSync(join(directory, "controller"));
const server = await startEmbeddedPostgres({
  dataDir: join(directory, "postgres"),
  secretsDir: join(directory, "secrets"),
  isDurable: true,
  log: () => {},
});
try {
  await migrate(server.url);
  await measure(directory, server.url);
} finally {
  await server.stop();
  for (const path of [server.dataDir, directory]) rmSync(path, { recursive: true, force: true });
}
