/**
 * `npm run faults:mscs -- --replicated`: injects random faults into a running lab (BULKHEAD_DATA, BULKHEAD_URL) that was started
 * with `--pairs replicated`. Saves the results as JSON along with the logs of runs that failed. Exits with 1 if any failed.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parseArgs } from "node:util";
import { randomFrom } from "@bulkhead/testkit/random";
import { saveLogs } from "../faults/logs.ts";
import { deploy, groupOwner, steadyTraffic, webHosts, withoutFencing } from "../fleet.ts";
import { putPacemakerOnDataDisk } from "../replicated/one-disk.ts";
import { lab, until } from "../system.ts";
import { adminActions, enableArchiving } from "./admin-actions.ts";
import { faults, pairNodes } from "./faults.ts";
import { prepareLoad } from "./load.ts";
import { moments } from "./moments.ts";
import { isProtected, recoverByReboot } from "./recovery.ts";
import { hiddenWaitLimitMs, type RunResult, runScenario } from "./run.ts";
import { type Choices, drawScenario } from "./scenario.ts";

const { values } = parseArgs({
  options: {
    count: { type: "string", default: "200" },
    seed: { type: "string", default: "1" },
    only: { type: "string" },
    json: { type: "string" },
    fencing: { type: "boolean", default: false },
  },
});

/** The faults and admin actions selected by `--only`. Throws on an unknown name. */
function selectedChoices(): Choices {
  const known = [...faults, ...adminActions, ...moments].map(({ name }) => name);
  const names = values.only?.split(",") ?? known;
  const unknown = names.filter((name) => !known.includes(name));
  if (unknown.length > 0)
    throw new Error(`Unknown fault "${unknown.join(", ")}". Choose from: ${known.join(", ")}.`);
  const isSelected = ({ name }: { name: string }): boolean => names.includes(name);
  const possible = faults.filter(({ needsTerms }) => !(needsTerms && values.fencing));
  return {
    faults: possible.filter(isSelected),
    actions: adminActions.filter(isSelected),
    moments: moments.filter(isSelected),
  };
}

/** Raises the failover limit, which hundreds of faults would reach, and turns off the front tier, which takes no part. */
async function prepareLab(): Promise<void> {
  const withArbiter = values.fencing
    ? (yaml: string): string => yaml.replace(", waitForFencing: false", "")
    : withoutFencing;
  await deploy((yaml) => withArbiter(yaml).replace(/threshold: 100\b/, "threshold: 1000"));
  await steadyTraffic("stop");
  for (const node of webHosts) await lab({ verb: "kill", node });
  await putPacemakerOnDataDisk("db-2");
  await until("the pair to be protected", isProtected);
  await enableArchiving();
  await prepareLoad(await until("sql to have an owner", () => groupOwner("sql")));
}

async function saveResults(file: string, results: readonly RunResult[]): Promise<void> {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `${JSON.stringify({ seed: Number(values.seed), results }, null, 1)}\n`);
  const last = results.at(-1);
  if (last !== undefined && last.problems.length > 0)
    await saveLogs(join(dirname(file), `run-${last.at}`), pairNodes, ["/var/log/postgresql/sql.db.log"]);
}

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

const eventsOf = ({ adminAction, moment, faults: injected }: RunResult): string[] =>
  [adminAction, moment, ...injected].flatMap((name) => name ?? []);

function describeRun(result: RunResult): string {
  const { at, primary, exception, takeover, outageMs, durationMs, load, problems } = result;
  const names = eventsOf(result);
  const outage = outageMs === null ? "did not end" : seconds(outageMs);
  const time = new Date(at).toISOString().slice(11, 19);
  const facts = [
    result.isIdle ? "idle" : "busy",
    `primary ${primary}`,
    result.unprotected === null ? "protected" : "not protected",
    ...(takeover === null ? [] : [`takeover ${takeover}`]),
    ...(exception === null ? [] : [`exception: ${exception}`]),
    `outage ${outage} (${seconds(result.hiddenWaitMs)} shown as up)`,
    `run ${Math.round(durationMs / 1000)} s`,
    `load ${load}`,
  ].join(", ");
  return `${time} ${names.join(", then ")}: ${facts}: ${problems.join("; ") || "passed"}`;
}

function summary(results: readonly RunResult[]): string {
  const sum = (of: (result: RunResult) => number) => results.reduce((total, result) => total + of(result), 0);
  const runs = (test: (result: RunResult) => boolean) => results.filter(test).length;
  const lost = results.some(({ lostRows }) => lostRows === null)
    ? "unknown"
    : sum((run) => run.lostRows ?? 0);
  const failedTakeovers = (wasProtected: boolean): string => {
    const due = results.filter((run) => run.takeover !== null && (run.unprotected === null) === wasProtected);
    return `${due.filter((run) => run.takeover === "failed").length} of ${due.length}`;
  };
  const longestWait = seconds(Math.max(0, ...results.map((run) => run.hiddenWaitMs)));
  return [
    `Seed: ${values.seed}`,
    `Faults: ${sum((run) => run.faults.length)} in ${results.length} runs, ${runs((run) => run.faults.length > 1)} of them with two`,
    `Admin actions: ${runs((run) => run.adminAction !== null)}`,
    `Moves and rejoins that were struck at a step: ${runs((run) => run.moment !== null)}`,
    `Commits resumed before anything was healed: ${runs((run) => run.resumedMs !== null)} (at most ${seconds(Math.max(0, ...results.map((run) => run.resumedMs ?? 0)))} after the last fault)`,
    ...[...new Set(results.flatMap(({ exception }) => exception ?? []))].map(
      (reason) => `Exceptions, because ${reason}: ${runs((run) => run.exception === reason)}`,
    ),
    `Runs on an idle database: ${runs((run) => run.isIdle)}`,
    `Runs with a wait of over ${hiddenWaitLimitMs / 1000} s while shown as up: ${runs((run) => run.hiddenWaitMs > hiddenWaitLimitMs)} (longest ${longestWait})`,
    `Failed takeovers after "protected": ${failedTakeovers(true)}`,
    `Failed takeovers after "not protected": ${failedTakeovers(false)}`,
    `Acknowledged rows lost: ${lost} of ${sum((run) => run.rows)}`,
    `Commits that a node acknowledged while the other did too: ${sum((run) => run.overlaps)}`,
    `Polls that found two primaries${values.fencing ? "" : ", as expected until a replaced one returns"}: ${sum((run) => run.twoPrimaries)} of ${sum((run) => run.polls)}`,
    `Protected again without help: ${runs(({ help, stuck }) => help === null && stuck === null)}`,
    `Protected again after a suggested command: ${runs(({ help, stuck }) => help !== null && stuck === null)}`,
    `Failed runs: ${runs(({ problems }) => problems.length > 0)}`,
  ].join("\n");
}

async function main(): Promise<number> {
  const selected = selectedChoices();
  const random = randomFrom(Number(values.seed));
  await prepareLab();
  const results: RunResult[] = [];
  for (let left = Number(values.count); left > 0;) {
    const result = await runScenario(drawScenario(random, selected, results.length), values.fencing);
    const count = eventsOf(result).length;
    if (count === 0) throw new Error("The lab could not inject a fault into a healthy pair.");
    results.push(result);
    left -= count;
    console.error(`  ${describeRun(result)}`);
    if (values.json !== undefined) await saveResults(values.json, results);
    if (result.stuck !== null && !(await recoverByReboot())) break;
  }
  console.log(`\n${summary(results)}`);
  return results.some(({ problems }) => problems.length > 0) ? 1 : 0;
}

process.exitCode = await main();
