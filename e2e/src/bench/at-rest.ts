/** The cost of two idle pairs in the same periods: every process on their database nodes, including those that have exited. */
import { setTimeout as delay } from "node:timers/promises";
import type { Limit, Row } from "@bulkhead/testkit/results/rows";
import { deploy, withTiming } from "../fleet.ts";
import { inNode, outputOf } from "../system.ts";
import type { BenchContext } from "./measure.ts";
import type { BenchPair } from "./pairs.ts";

const settleMs = 60_000;
/** The slowest checks run this often. */
const periodMs = 60_000;
const periodsMax = 3;
const ownNodes = ["db-1", "db-2"];

/** The key for a whole node, which includes the units that have exited. */
const wholeNode = ".";

/** CPU time so far in ms, by systemd unit, summed over the nodes. It omits the commands that the benchmark runs there. */
async function cpuByUnit(nodes: readonly string[]): Promise<Map<string, number>> {
  const script = "cd /sys/fs/cgroup && grep -H usage_usec ./cpu.stat system.slice/*/cpu.stat";
  const usage = new Map<string, number>();
  for (const node of nodes) {
    const { stdout } = await inNode(node, ["sh", "-c", script]);
    if (!stdout.startsWith("./cpu.stat")) throw new Error(`${node} has no cgroup that counts its CPU time.`);
    for (const [, unit = "", micros] of stdout.matchAll(/([^/\n]+)\/cpu\.stat:usage_usec (\d+)/g))
      usage.set(unit, (usage.get(unit) ?? 0) + Number(micros) / 1_000);
  }
  return usage;
}

/** Proportional set size, in which a shared page counts once. */
async function memoryMb(nodes: readonly string[]): Promise<number> {
  let total = 0;
  for (const node of nodes) {
    const { stdout } = await inNode(node, ["sh", "-c", "grep -hs ^Pss: /proc/[0-9]*/smaps_rollup"]);
    for (const [kb] of stdout.matchAll(/\d+/g)) total += Number(kb) / 1_024;
  }
  return total;
}

/** The processes and threads that the nodes have started so far. Each has a PID namespace of its own. */
async function startedProcesses(nodes: readonly string[]): Promise<number> {
  let total = 0;
  for (const node of nodes) total += Number(await outputOf(node, ["sh", "-c", "echo $$"]));
  return total;
}

interface Cost {
  /** In percent of one core. */
  cpu: number;
  processesPerSecond: number;
}

async function costOverPeriod(nodes: readonly string[], log: BenchContext["log"]): Promise<Cost> {
  const [before, began] = [await cpuByUnit(nodes), performance.now()];
  const startedBefore = await startedProcesses(nodes);
  await delay(periodMs);
  // Without the shells that count them.
  const started = (await startedProcesses(nodes)) - startedBefore - nodes.length;
  const [after, tookMs] = [await cpuByUnit(nodes), performance.now() - began];
  const shareOf = (unit: string): number =>
    (100 * ((after.get(unit) ?? 0) - (before.get(unit) ?? 0))) / tookMs;
  const largest = [...after.keys()]
    .filter((unit) => unit !== wholeNode)
    .toSorted((a, b) => shareOf(b) - shareOf(a))
    .slice(0, 3);
  log(`${nodes.join(" and ")}: ${largest.map((unit) => `${unit} ${shareOf(unit).toFixed(1)} %`).join(", ")}`);
  return { cpu: shareOf(wholeNode), processesPerSecond: (1_000 * started) / tookMs };
}

interface Comparison {
  figure: string;
  baseline: BenchPair;
  goals: { cpu?: Limit; processes?: Limit };
}

export async function restRows(context: BenchContext, comparison: Comparison): Promise<Row[]> {
  const { baseline } = comparison;
  // The preset that `bulkhead init` proposes for virtual machines.
  await deploy((yaml) => withTiming(yaml, "virtual"));
  await baseline.restore();
  for (const node of baseline.nodes) await inNode(node, ["systemctl", "stop", "bulkhead-agent"]);
  return compareAtRest(context, comparison);
}

/** For pairs that `restRows` has prepared. */
export async function compareAtRest(
  { rounds, log }: BenchContext,
  { figure, baseline, goals }: Comparison,
): Promise<Row[]> {
  await delay(settleMs);
  const [ours, theirs]: [Cost[], Cost[]] = [[], []];
  for (let round = 0; round < Math.min(rounds, periodsMax); round += 1) {
    const [own, other] = await Promise.all([
      costOverPeriod(ownNodes, log),
      costOverPeriod(baseline.nodes, log),
    ]);
    ours.push(own);
    theirs.push(other);
  }
  const common = { figure, statistic: "median", judged: "ratio", bound: null, note: "both nodes" } as const;
  return [
    {
      ...common,
      what: "CPU time at rest",
      unit: "% of a core",
      ours: ours.map(({ cpu }) => cpu),
      against: { name: baseline.name, values: theirs.map(({ cpu }) => cpu) },
      goal: goals.cpu ?? null,
    },
    {
      ...common,
      what: "processes started at rest",
      unit: "per second",
      judged: "ours",
      ours: ours.map(({ processesPerSecond }) => processesPerSecond),
      against: { name: baseline.name, values: theirs.map(({ processesPerSecond }) => processesPerSecond) },
      goal: goals.processes ?? null,
    },
    {
      ...common,
      what: "memory at rest",
      unit: "MB",
      ours: [await memoryMb(ownNodes)],
      against: { name: baseline.name, values: [await memoryMb(baseline.nodes)] },
      goal: null,
    },
  ];
}
