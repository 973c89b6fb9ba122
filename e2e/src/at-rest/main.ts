/** `npm run bench:lab` (docs/benchmarks.md): what the lab costs while nobody touches it, and how long a command takes beside it. */
import { cpus } from "node:os";
import { setTimeout as pause } from "node:timers/promises";
import type { Row } from "@bulkhead/testkit/figures/rows";
import { tableText } from "@bulkhead/testkit/figures/table";
import { bulkhead, type Ended, program } from "../system.ts";

/** In the first minute V8 compiles what it finds to be hot. */
const settleMs = 60_000;

/** How busy all processors are during the next ten seconds, per cent. Other work on the machine counts too. */
async function busyShare(): Promise<number> {
  const idleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0) / cpus().length;
  const [before, began] = [idleMs(), performance.now()];
  await pause(10_000);
  return 100 * (1 - (idleMs() - before) / (performance.now() - began));
}

async function timeOf(run: () => Promise<Ended>): Promise<number> {
  const began = performance.now();
  const { code, stderr } = await run();
  if (code !== 0) throw new Error(stderr);
  return performance.now() - began;
}

await pause(settleMs);
const shares = [await busyShare(), await busyShare(), await busyShare()];
const [ours, bare]: [number[], number[]] = [[], []];
for (let round = 0; round < 41; round += 1) {
  bare.push(await timeOf(() => program(process.execPath, ["-e", "0"])));
  ours.push(await timeOf(() => bulkhead("nodes")));
}

const common = { figure: "lab", statistic: "median", bound: null, note: "" } as const;
const rows: Row[] = [
  {
    ...common,
    what: "at rest",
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
