/**
 * `npm run bench:truth`: runs random faults and deployments in a running lab (BULKHEAD_DATA, BULKHEAD_URL), and compares Bulkhead's
 * reports with a client's record (docs/internals/benchmarks.md). Exits with 1 if a goal is missed.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { parseArgs } from "node:util";
import { type Random, randomFrom } from "@bulkhead/testkit/random";
import { restoreLab, steadyTraffic, webHosts } from "../fleet.ts";
import { bulkhead } from "../system.ts";
import { scenarioNamed, scenarios } from "./catalog.ts";
import { judge, measures, roundText, seconds, type Verdict } from "./judge.ts";
import { addContacts, waitForNoIncident } from "./observers.ts";
import { type Recording, runRound } from "./round.ts";
import { isPlanned, type Scenario } from "./scenarios.ts";

const { values } = parseArgs({
  options: {
    count: { type: "string" },
    seed: { type: "string", default: "1" },
    only: { type: "string" },
    json: { type: "string" },
    list: { type: "boolean", default: false },
  },
});

const selected = selectedScenarios();

function selectedScenarios(): Scenario[] | undefined {
  try {
    return values.only?.split(",").map(scenarioNamed);
  } catch (error) {
    console.error((error as Error).message);
    return process.exit(2);
  }
}

interface Round {
  recording: Recording;
  verdict: Verdict;
}

const shuffled = <T>(items: readonly T[], random: Random): T[] =>
  items
    .map((item) => ({ item, key: random.next() }))
    .sort((a, b) => a.key - b.key)
    .map(({ item }) => item);

/** Every scenario runs once before any repeats. Planned work goes first, because an open incident would hide its pages. */
function drawScenarios(random: Random): Scenario[] {
  const count = Number(values.count ?? (selected ?? scenarios).length);
  const repeated = selected ?? scenarios.filter(({ isSlow }) => !isSlow);
  const drawn = shuffled(selected ?? scenarios, random);
  while (drawn.length < count) drawn.push(...shuffled(repeated, random));
  return drawn.slice(0, count).sort((a, b) => Number(isPlanned(b)) - Number(isPlanned(a)));
}

function resultTexts(verdicts: Verdict[]): Record<keyof typeof measures, string> {
  const sum = (valueOf: (verdict: Verdict) => number) => verdicts.reduce((all, one) => all + valueOf(one), 0);
  const missed = (name: string) =>
    sum(({ misses }) => misses.filter(({ measure }) => measure === name).length);
  const downtimes = verdicts
    .flatMap((one) => one.downtimes)
    .filter((one) => one.clientMs + one.reportedMs > 0);
  const worstMs = Math.max(
    0,
    ...downtimes.map(({ clientMs, reportedMs }) => Math.abs(clientMs - reportedMs)),
  );
  const harms = verdicts.flatMap(({ harm }) => harm ?? []);
  const harmMs = Math.max(0, ...harms.map(({ ms }) => ms));
  const harmed = Math.max(0, ...harms.map(({ nodes }) => nodes.length));
  const hidden = verdicts.flatMap(({ hiddenMs }) => hiddenMs);
  const undecided = verdicts.flatMap(({ undecidedMs = [] }) => undecidedMs);
  return {
    double: `${missed("double")} of ${undecided.length}; down after at most ${seconds(Math.max(0, ...undecided))}`,
    recovery: `${sum(({ misses }) => Number(misses.some(({ measure }) => measure === "recovery")))} of ${sum(({ undecidedMs }) => Number(undecidedMs !== undefined))}`,
    card: `${missed("card")} of ${sum(({ cards = 0 }) => cards)}`,
    timeline: `${missed("timeline")} of ${sum(({ comparedEntries = 0 }) => comparedEntries)}`,
    outside: `${missed("outside")} of ${hidden.length}; at most ${seconds(Math.max(0, ...hidden))}`,
    alarms: `${missed("alarms")}`,
    green: `${missed("green")} of ${sum(({ outages }) => outages)}`,
    downtime: `${downtimes.length - missed("downtime")} of ${downtimes.length}; at most ${seconds(worstMs)} apart`,
    pages: `${sum(({ pages }) => pages)}`,
    rollback: `${harms.filter(({ isRolledBack }) => isRolledBack).length} of ${harms.length}; on at most ${harmed}`,
    harm: seconds(harmMs),
    refused: `${sum(({ refused }) => refused)} of ${sum(({ connections }) => connections)}`,
    finished: `${verdicts.length - missed("finished")} of ${verdicts.length}`,
  };
}

function tableText(verdicts: Verdict[]): string {
  const results = resultTexts(verdicts);
  const rows = (Object.keys(measures) as (keyof typeof measures)[]).map((name) => {
    const isMissed = verdicts.some(({ misses }) => misses.some(({ measure }) => measure === name));
    return [measures[name].title, results[name], measures[name].goal, isMissed ? "MISSED" : "goal reached"];
  });
  const lines = [["measure", "result", "goal", "verdict"], ...rows];
  const widthOf = (column: number) => Math.max(...lines.map((line) => line[column]?.length ?? 0));
  return lines
    .map((line) => line.map((cell, column) => cell.padEnd(widthOf(column))).join("  "))
    .map((line) => line.trimEnd())
    .join("\n");
}

const missLines = ({ recording, verdict }: Round): string[] =>
  verdict.misses.map(({ text }) => `MISSED in ${recording.name}: ${text}`);

/** A host whose probe keeps failing stays out for longer each time, until its server is restarted through Bulkhead. */
async function endRelapses({ samples }: Recording): Promise<void> {
  const failed = webHosts.filter((host) => samples.some(({ failingNodes }) => failingNodes.includes(host)));
  for (const host of failed) await bulkhead("restart", host, "nginx.service", "--yes");
}

async function runRounds(seed: number): Promise<Round[]> {
  const random = randomFrom(seed);
  const drawn = drawScenarios(random);
  console.error(`\n  ${drawn.length} rounds with --seed ${seed}`);
  await steadyTraffic("stop");
  await restoreLab();
  if (drawn.some(isPlanned)) await waitForNoIncident();
  const contacts = await addContacts();
  const rounds: Round[] = [];
  try {
    for (const scenario of drawn) {
      const recording = await runRound(scenario, random, contacts);
      const round = { recording, verdict: judge(recording) };
      rounds.push(round);
      await endRelapses(recording);
      console.error(`  ${rounds.length}. ${roundText(recording, round.verdict)}`);
      for (const line of missLines(round)) console.error(`     ${line}`);
      if (values.json === undefined) continue;
      mkdirSync(dirname(values.json), { recursive: true });
      writeFileSync(values.json, `${JSON.stringify({ seed, rounds })}\n`);
    }
  } finally {
    await contacts.close();
  }
  return rounds;
}

if (values.list)
  for (const { name, kind, tier } of selected ?? scenarios)
    console.log(`${name.padEnd(22)} ${tier} tier, ${kind}`);
else {
  const rounds = await runRounds(Number(values.seed));
  const misses = rounds.flatMap(missLines);
  console.log(
    ["", tableText(rounds.map(({ verdict }) => verdict)), "", ...misses, `Seed: ${values.seed}`].join("\n"),
  );
  process.exitCode = misses.length > 0 ? 1 : 0;
}
