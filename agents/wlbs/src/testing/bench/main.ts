/**
 * `npm run bench:wlbs`: measures the WLBS tier's cost and speed against the best alternatives on the same machine
 * (docs/internals/benchmarks.md). Each benchmark runs in its own namespaces, so that nothing is left behind.
 */

import { spawn, spawnSync } from "node:child_process";
import { accessSync, constants, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { errorText } from "@bulkhead/core/fleet";
import { exitCodeOf, type Row, valueOf, verdictOf } from "@bulkhead/testkit/results/rows";
import { tableText } from "@bulkhead/testkit/results/table";
import type { Benchmark, Context } from "./benchmark.ts";
import { benchmarks } from "./benchmarks/all.ts";
import { type MachineInfo, readMachineInfo } from "./machine-info.ts";
import { type Options, readOptions } from "./options.ts";

const checkout = fileURLToPath(new URL("../../../../..", import.meta.url));
const printProgress = (text: string): void => void process.stderr.write(`${text}\n`);

function isInstalled(program: string): boolean {
  const searched = [...(process.env["PATH"] ?? "").split(":"), "/usr/sbin", "/sbin"];
  return searched.some((directory) => {
    try {
      accessSync(join(directory, program), constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
}

/** The Debian packages that the chosen benchmarks need but this machine lacks. */
function missingPackages(chosen: readonly Benchmark[]): string[] {
  const missing = chosen.flatMap(({ needs }) => needs).filter(({ program }) => !isInstalled(program));
  return [...new Set(missing.map((need) => need.package))];
}

/** Builds the production bundle, so that the benchmark measures what nodes actually run. */
function buildModule(work: string): string {
  const script = join(checkout, "agents/node/build.mjs");
  const built = spawnSync(process.execPath, [script, "--out", join(work, "agent")], { encoding: "utf8" });
  if (built.status !== 0) throw new Error(`The agent build failed: ${built.stderr.trim()}`);
  return join(work, "agent/wlbs.mjs");
}

/**
 * Runs one benchmark in its own namespaces, so that a failure leaves nothing behind to disturb the next. Returns null
 * on failure, after the benchmark has printed the reason.
 */
async function measure(benchmark: Benchmark, options: Options, work: string): Promise<Row[] | null> {
  printProgress(`\n  ${benchmark.name}: ${benchmark.title}`);
  const flags = ["--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"];
  const self = [process.execPath, ...process.execArgv, process.argv[1] ?? "", ...process.argv.slice(2)];
  const inside = ["--only", benchmark.name, "--inside", work, "--half", options.modulePath ?? ""];
  const child = spawn("unshare", [...flags, ...self, ...inside], { stdio: "inherit" });
  const stop = (): void => {
    isStopped = true;
    child.kill("SIGKILL");
  };
  for (const signal of stopSignals) process.once(signal, stop);
  const status = await new Promise((resolve) => child.once("exit", resolve));
  for (const signal of stopSignals) process.off(signal, stop);
  return status === 0 ? (JSON.parse(readFileSync(rowsFile(work), "utf8")) as Row[]) : null;
}

/** Killing a benchmark's first process kills everything that it started. */
const stopSignals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
let isStopped = false;

const rowsFile = (work: string): string => join(work, "rows.json");

async function measureInside(benchmark: Benchmark, options: Options, work: string): Promise<void> {
  const context: Context = {
    isQuick: options.isQuick,
    minutes: options.minutes,
    work,
    modulePath: options.modulePath ?? "",
    progress: (text) => printProgress(`    ${text}`),
  };
  writeFileSync(rowsFile(work), JSON.stringify(await benchmark.run(context)));
}

interface Results {
  rows: Row[];
  /** The benchmarks that failed to run. */
  failed: string[];
}

async function measureAll(options: Options, chosen: readonly Benchmark[]): Promise<Results> {
  const work = mkdtempSync(join(tmpdir(), "bulkhead-bench-"));
  const measured: Results = { rows: [], failed: [] };
  try {
    const modulePath = options.modulePath ?? buildModule(work);
    for (const benchmark of chosen) {
      const rows = await measure(benchmark, { ...options, modulePath }, work);
      if (isStopped) throw new Error("Stopped.");
      if (rows === null) measured.failed.push(benchmark.name);
      else measured.rows.push(...rows);
    }
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
  return measured;
}

function write(
  file: string,
  options: Options,
  { facts, rows, failed }: Results & { facts: MachineInfo },
): void {
  mkdirSync(dirname(file), { recursive: true });
  const judged = rows.map((row) => ({ ...row, value: valueOf(row), verdict: verdictOf(row) }));
  const document = {
    format: "bulkhead-bench-1",
    machine: facts,
    quick: options.isQuick,
    failed,
    rows: judged,
  };
  writeFileSync(file, `${JSON.stringify(document, null, 2)}\n`);
}

async function main(): Promise<number> {
  const options = readOptions(process.argv.slice(2), benchmarks);
  const chosen = benchmarks.filter(({ name }) => options.only.includes(name));
  if (options.isList) {
    process.stdout.write(
      `${benchmarks.map(({ name, title }) => `${name.padEnd(10)} ${title}`).join("\n")}\n`,
    );
    return 0;
  }
  const missing = missingPackages(chosen);
  if (options.isCheck) {
    process.stdout.write(`${JSON.stringify({ missingPackages: missing, root: process.getuid?.() === 0 })}\n`);
    return 0;
  }
  if (missing.length > 0) {
    printProgress(
      `The benchmark needs ${missing.join(", ")}. Run: apt-get install --no-install-recommends ${missing.join(" ")}`,
    );
    return 3;
  }
  if (options.inside !== null && chosen[0]) {
    await measureInside(chosen[0], options, options.inside);
    return 0;
  }
  return report(options, chosen);
}

async function report(options: Options, chosen: readonly Benchmark[]): Promise<number> {
  const facts = readMachineInfo();
  const { rows, failed } = await measureAll(options, chosen);
  const file = resolve(checkout, options.json ?? `.bulkhead/bench/wlbs-${facts.at.replaceAll(":", "")}.json`);
  write(file, options, { facts, rows, failed });
  const machine = `${facts.cpu}, ${facts.cores} cores, Linux ${facts.kernel}, ${facts.nft}, Node ${facts.node}`;
  process.stdout.write(`\n${tableText(rows)}\n\n${machine}, load at start ${facts.load}\n${file}\n`);
  if (failed.length > 0) process.stdout.write(`Not measured: ${failed.join(", ")}; see above.\n`);
  return failed.length > 0 ? 1 : exitCodeOf(rows);
}

main().then(
  (code) => process.exit(code),
  (error: unknown) => {
    printProgress(`\n${errorText(error)}`);
    process.exit(1);
  },
);
