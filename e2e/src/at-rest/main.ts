/** `npm run bench:lab` (docs/internals/benchmarks.md): the CPU usage of an idle lab, and the latency of a CLI command. */
import { cpus } from "node:os";
import { setTimeout as pause } from "node:timers/promises";
import type { Row } from "@bulkhead/testkit/results/rows";
import { tableText } from "@bulkhead/testkit/results/table";
import { bulkhead, type ProcessResult, runProgram } from "../system.ts";

/** V8 is still optimizing hot code during the first minute. */
const settleMs = 60_000;

/** CPU utilization over the next ten seconds, in percent. Includes other work on the machine. */
async function busyShare(): Promise<number> {
  const idleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0) / cpus().length;
  const [before, began] = [idleMs(), performance.now()];
  await pause(10_000);
  return 100 * (1 - (idleMs() - before) / (performance.now() - began));
}

async function timeOf(run: () => Promise<ProcessResult>): Promise<number> {
  const began = performance.now();
  const { code, stderr } = await run();
  if (code !== 0) throw new Error(stderr);
  return performance.now() - began;
}

await pause(settleMs);
const shares = [await busyShare(), await busyShare(), await busyShare()];
const [ours, bare]: [number[], number[]] = [[], []];
for (let round = 0; round < 41; round += 1) {
  bare.push(await timeOf(() => runProgram(process.execPath, ["-e", "0"])));
  ours.push(await timeOf(() => bulkhead("nodes")));
}

const common = { figure: "lab", statistic: "median", bound: null, note: "" } as const;
const rows: Row[] = [
  {
    ...common,
    what: "idle CPU usage",
    unit: "% of the machine",
    ours: shares,
    against: null,
    judged: "ours",
    goal: { atMost: 10 },
  },
  {
    ...common,
    what: "bulkhead nodes",
    unit: "ms",
    ours,
    against: { name: "node -e 0", values: bare },
    judged: "ratio",
    goal: { atMost: 4 },
  },
];
console.log(tableText(rows));
