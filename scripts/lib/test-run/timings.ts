/** Keeps the timing reports of a run, whose other files are deleted if it is green. */
import fs from "node:fs";
import path from "node:path";
import { root } from "../../bootstrap.mjs";
import type { VitestReport } from "./json-reporter.ts";

const timings = path.join(root, "test-results/timings");
const runsMax = 20;

/** Copies the test runners' reports from `logs`, and lists their files by duration below `summary`. Returns the directory. */
export function keepTimings(logs: string, summary: string): string {
  const target = path.join(timings, new Date().toISOString().replace(/\.\d+/, "").replaceAll(":", ""));
  fs.mkdirSync(target, { recursive: true });
  const files = fs.globSync("*/report.json", { cwd: logs }).flatMap((name) => {
    const text = fs.readFileSync(path.join(logs, name), "utf8");
    fs.writeFileSync(path.join(target, `${path.dirname(name)}.json`), text);
    // Playwright's reports have another shape.
    return (JSON.parse(text) as Partial<VitestReport>).testResults ?? [];
  });
  const slowest = files
    .map(({ name, startTime, endTime }) => ({ name, seconds: (endTime - startTime) / 1000 }))
    .toSorted((a, b) => b.seconds - a.seconds)
    .map(({ name, seconds }) => timingLine(seconds, path.relative(root, name)));
  fs.writeFileSync(path.join(target, "summary.txt"), `${summary}\n\n${slowest.join("\n")}\n`);
  for (const old of fs.readdirSync(timings).sort().slice(0, -runsMax))
    fs.rmSync(path.join(timings, old), { recursive: true });
  return path.relative(root, target);
}

export function timingLine(seconds: number, name: string): string {
  return `  ${`${Math.round(seconds)} s`.padStart(7)}  ${name}`;
}
