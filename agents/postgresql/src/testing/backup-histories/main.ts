/** Runs the histories of `npm run faults:backups`, and prints their result. Its arguments are the first seed and the number of restores. */
import { availableParallelism } from "node:os";
import { runHistory } from "./history.ts";

const restoresPerHistory = 5;
const [first = 1, wanted = 200] = process.argv.slice(2).map(Number);
const seeds = Array.from({ length: Math.ceil(wanted / restoresPerHistory) }, (_, index) => first + index);
const total = { restores: 0, refusals: 0, violations: 0 };
const print = (line: string): void => void process.stdout.write(`${line}\n`);

async function work(): Promise<void> {
  for (let seed = seeds.shift(); seed !== undefined; seed = seeds.shift()) {
    const { restores, refusals, violations, log } = await runHistory(seed, restoresPerHistory);
    total.restores += restores;
    total.refusals += refusals;
    total.violations += violations.length;
    print(`Seed ${seed}: ${restores} restores, ${violations.length === 0 ? "all right" : "FAILED"}`);
    if (violations.length > 0) print([...log, ...violations].map((line) => `  ${line}`).join("\n"));
  }
}

// A history waits for most of its time.
await Promise.all(Array.from({ length: availableParallelism() * 2 }, work));
print(
  `${total.restores} restores, ${total.refusals} refusals of times that were not shown as restorable, ${total.violations} violations.`,
);
process.exitCode = total.violations === 0 ? 0 : 1;
