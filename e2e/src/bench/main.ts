/**
 * `npm run bench:mscs`: compares failover times with a manually configured pair on the same machine (docs/internals/benchmarks.md).
 * Needs a running lab, identified by BULKHEAD_DATA and BULKHEAD_URL.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { cpus, loadavg, release, totalmem } from "node:os";
import { dirname } from "node:path";
import { parseArgs } from "node:util";
import { exitCodeOf, type Row, reduce, valueOf, verdictOf } from "@bulkhead/testkit/results/rows";
import { tableText } from "@bulkhead/testkit/results/table";
import { hasBroker } from "../fleet.ts";
import { inNode } from "../system.ts";
import { baselineNodes, setUpBaseline } from "./baseline-pair.ts";
import { sharedDiskBenchmarks } from "./benchmarks.ts";
import { busyHostLoss } from "./busy-host-loss.ts";
import { hostLoss } from "./host-loss.ts";
import type { MscsBenchmark } from "./measure.ts";
import { replicated, replicatedRest } from "./replicated.ts";

const benchmarks = [...sharedDiskBenchmarks, replicated, replicatedRest, hostLoss, busyHostLoss];

const { values } = parseArgs({
  options: {
    rounds: { type: "string", default: "10" },
    only: { type: "string" },
    json: { type: "string" },
    list: { type: "boolean", default: false },
  },
});

const log = (text: string): void => void process.stderr.write(`${text}\n`);

/** The benchmarks selected by `--only`. Throws on an unknown name. */
function selectedBenchmarks(): MscsBenchmark[] {
  const known = benchmarks.map(({ name }) => name);
  const names = values.only?.split(",") ?? sharedDiskBenchmarks.map(({ name }) => name);
  const unknown = names.filter((name) => !known.includes(name));
  if (unknown.length > 0)
    throw new Error(`Unknown benchmark "${unknown.join(", ")}". Choose from: ${known.join(", ")}.`);
  return benchmarks.filter(({ name }) => names.includes(name));
}

function versionOf(program: string, ...args: string[]): string {
  const text = execFileSync(program, args, { encoding: "utf8" });
  return text.split("\n")[0]?.trim() ?? "";
}

function machineInfo() {
  return {
    at: new Date().toISOString(),
    cpu: cpus()[0]?.model.trim() ?? "unknown",
    cores: cpus().length,
    memoryMb: Math.round(totalmem() / 1e6),
    kernel: release(),
    node: process.version,
    corosync: versionOf("corosync", "-v"),
    pacemaker: versionOf("pacemakerd", "--version"),
    /** One-minute load average at the start of the run, which reveals other work on the machine. */
    load: loadavg()[0] ?? 0,
  };
}

async function main(): Promise<void> {
  if (values.list) {
    for (const { name, title } of benchmarks) console.log(`${name.padEnd(16)} ${title}`);
    return;
  }
  const rounds = Number(values.rounds);
  if (!(rounds >= 1)) throw new Error(`--rounds must be at least 1, not "${values.rounds}".`);
  const facts = machineInfo();
  const selected = selectedBenchmarks();
  const hasBaseline =
    (await inNode(baselineNodes[0], ["test", "-s", "/etc/corosync/corosync.conf"])).code === 0;
  if (!hasBaseline && selected.some((one) => sharedDiskBenchmarks.includes(one))) {
    log("\n  Setting up the baseline pair");
    await setUpBaseline();
  }
  const context = { rounds, hasQueue: await hasBroker(), log: (text: string) => log(`    ${text}`) };
  const rows: Row[] = [];
  for (const figure of selected) {
    log(`\n  ${figure.name}: ${figure.title}`);
    rows.push(...(await figure.run(context)));
    if (values.json !== undefined) writeJson(values.json, { facts, rows: rows.map(withVerdict) });
  }
  console.log(`\n${tableText(rows)}`);
  process.exitCode = exitCodeOf(rows);
}

const withVerdict = (row: Row) => ({
  ...row,
  reduced: reduce(row.ours, row.statistic),
  value: valueOf(row),
  verdict: verdictOf(row),
});

function writeJson(file: string, content: unknown): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `${JSON.stringify(content, null, 1)}\n`);
}

await main();
