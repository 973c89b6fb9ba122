/** `npm run bench:everyday` (docs/internals/benchmarks.md): times each task through each interface, and prints the worst ratio to its floor first. */
import { parseArgs } from "node:util";
import { errorText } from "@bulkhead/core/fleet";
import { type Row, reduce } from "@bulkhead/testkit/results/rows";
import { short, tableText } from "@bulkhead/testkit/results/table";
import { createFirstAdmin, launchBrowser } from "../first-admin.ts";
import { waitForHealthyPair } from "../fleet.ts";
import { runProgram } from "../system.ts";
import { actionTasks, prepareActions } from "./actions.ts";
import { grow } from "./grow.ts";
import { readTasks } from "./reads.ts";
import { api, type Interface, open, secondsOf, type Task, type Work } from "./task.ts";

const { values } = parseArgs({
  options: { only: { type: "string" }, sizes: { type: "string", default: "" } },
});
const tasks = [...readTasks, ...actionTasks].filter(
  ({ name }) => values.only?.split(",").some((one) => name.startsWith(one)) ?? true,
);

const browser = await launchBrowser();
const page = await createFirstAdmin(browser);

/** The least that each interface takes. */
const starts: Record<Interface, Work> = {
  command: () => runProgram(process.execPath, ["-e", "0"]),
  API: () => api("session/me"),
  console: () => open(page, "/settings?page=profile"),
};

async function sample(work: Work, { rounds, prepare }: Pick<Task, "rounds" | "prepare">): Promise<number[]> {
  const times: number[] = [];
  while (times.length < rounds) {
    await waitForHealthyPair();
    await prepare?.(page);
    times.push(await secondsOf(() => work(page)));
  }
  // An open console costs the controller and the browser CPU time.
  await page.goto("about:blank");
  return times;
}

const medianOf = async (work: Work, rounds: number): Promise<number> =>
  reduce(await sample(work, { rounds }), "median");

async function measure(size: string): Promise<Row[]> {
  const rows: Row[] = [];
  const startS = new Map<string, number>();
  for (const [way, work] of Object.entries(starts)) startS.set(way, await medianOf(work, 5));
  for (const task of tasks) {
    try {
      const workS = task.floor ? await medianOf(task.floor, task.rounds) : 0;
      for (const [way, work] of Object.entries(task.through)) {
        const ours = await sample(work, task);
        const goal = size === "small" && way === "command" && task.goal ? { atMost: task.goal } : null;
        const against = { name: "floor", values: [workS + (startS.get(way) ?? 0)] };
        const what = `${task.name}, ${way}`;
        console.error(`  ${size}: ${what}: ${short(reduce(ours, "median"))} s`);
        const common = { unit: "s", statistic: "median", bound: null, note: "" } as const;
        rows.push({ ...common, figure: size, what, ours, against, judged: goal ? "ours" : "ratio", goal });
      }
    } catch (error) {
      console.error(`  ${size}: ${task.name} has failed: ${errorText(error)}`);
      process.exitCode = 1;
    }
  }
  return rows;
}

const ratioOf = ({ ours, against }: Row): number => reduce(ours, "median") / (against?.values[0] ?? 1);
const print = (rows: Row[]): void => console.log(tableText(rows.toSorted((a, b) => ratioOf(b) - ratioOf(a))));

await prepareActions();
if (values.sizes.includes("small")) print(await measure("small"));
if (values.sizes.includes("large")) {
  const stop = await grow();
  print(await measure("large").finally(stop));
}
await browser.close();
