/** `npm run bench:NAME`: sets up what a benchmark needs, then runs its program. See docs/benchmarks.md. */
import path from "node:path";
import { root } from "./bootstrap.mjs";
import { installSystemPackages } from "./lib/apt.ts";
import { parseArgumentsOrHelp, userPath } from "./lib/arguments.ts";
import { findChromium } from "./lib/chromium.ts";
import { interrupted, stopOnSignals } from "./lib/interrupt.ts";
import { onOwnSystem } from "./lib/own-system.ts";
import { run } from "./lib/run.ts";
import { runProgram, runtimeNode, setUpPackages, setUpPostgres } from "./lib/setup.ts";
import { Halt, report } from "./lib/steps.ts";

const usageWlbs = `Usage: npm run bench:wlbs -- [options]

  --list            list the metrics, one per line
  --only LIST       metrics to measure, comma separated (default all)
  --quick           fewer and shorter rounds: for a trial, not for published results
  --half FILE       a bundled half to measure instead of this checkout's
  --minutes N       length of the long run of "calm" (default 10, with --quick 1)
  --json FILE       where the numbers go (default .bulkhead/bench/ in the checkout)
  --yes             install missing system packages without asking
  --help            this text

Needs root: network namespaces, nftables. Exit code 1: a result is worse than its limit.
`;

const usageMscs = `Usage: npm run bench:mscs -- [options]

  --list            list the metrics, one per line
  --only LIST       metrics to measure, comma separated (default all)
  --rounds N        how often each fault is injected into each pair (default 10)
  --json FILE       where the numbers go (default .bulkhead/bench/mscs.json in the checkout)
  --help            this text

Needs root and the packages of the lab's back tier. Exit code 1: a ratio is worse than its limit.
`;

const usageAudit = `Usage: npm run bench:audit -- [options]

  --events N        events in the log (default 1000000)
  --rounds N        how often each metric is measured (default 5)
  --help            this text
`;

const usageController = `Usage: npm run bench:controller -- [options]

  --agents N        simulated agents, in clusters of up to 32 (default 200, at most 4000)
  --seconds N       how long each load is measured (default 10)
  --profile DIR     where the controller writes a CPU profile of each run
  --help            this text
`;

const program = "agents/wlbs/src/testing/bench/main.ts";

async function main(): Promise<number> {
  const [tier, ...rest] = process.argv.slice(2);
  if (tier === "mscs") return benchMscs(rest);
  if (tier === "audit") return benchAudit(rest);
  if (tier === "controller") return benchController(rest);
  if (tier === "console") return benchConsole(rest);
  if (tier === "lab") return benchLab(rest);
  const { args, assumeYes, isList } = readWlbsOptions(tier, rest);
  stopOnSignals(async () => {});
  await setUpPackages();
  if (!isList) await checkRequirements(args, assumeYes);
  return runProgram([program, ...args]);
}

async function benchAudit(rest: string[]): Promise<number> {
  const options = {
    events: { type: "string", default: "1000000" },
    rounds: { type: "string", default: "5" },
  } as const;
  const { events, rounds } = parseArgumentsOrHelp(options, usageAudit, rest);
  requireNumbers({ events, rounds });
  return benchDatabase(["packages/db/src/testing/bench/main.ts", "--events", events, "--rounds", rounds]);
}

async function benchController(rest: string[]): Promise<number> {
  const options = {
    agents: { type: "string", default: "200" },
    seconds: { type: "string", default: "10" },
    profile: { type: "string" },
  } as const;
  const { agents, seconds, profile } = parseArgumentsOrHelp(options, usageController, rest);
  requireNumbers({ agents, seconds });
  if (Number(agents) > 4_000)
    throw new Halt(
      `--agents ${agents} is more than the addresses of the simulated fleet.`,
      "Give 4000 or fewer.",
      2,
    );
  const args = ["apps/controller/src/testing/bench/main.ts", "--agents", agents, "--seconds", seconds];
  return benchDatabase([...args, ...(profile ? ["--profile", userPath(profile)] : [])]);
}

async function benchConsole(rest: string[]): Promise<number> {
  parseArgumentsOrHelp({}, "Usage: npm run bench:console\n", rest);
  await setUpPackages();
  const chromium = await findChromium();
  if (chromium === null) throw new Halt("Chromium is not installed.", "Install it, or set CHROMIUM_PATH.", 3);
  process.env.CHROMIUM_PATH = chromium;
  return onOwnSystem({ program: "e2e/src/first-load/main.ts", args: [], startArguments: ["--no-lab"] });
}

function benchLab(rest: string[]): Promise<number> {
  parseArgumentsOrHelp({}, "Usage: npm run bench:lab\n", rest);
  return onOwnSystem({ program: "e2e/src/at-rest/main.ts", args: [], startArguments: [] });
}

function requireNumbers(values: Record<string, string>): void {
  for (const [name, value] of Object.entries(values))
    if (!/^[1-9]\d{0,8}$/.test(value))
      throw new Halt(`--${name} ${value} is not a number.`, "Give 1 or more.", 2);
}

/** For programs that start their own PostgreSQL. */
async function benchDatabase(args: string[]): Promise<number> {
  await setUpPackages();
  await setUpPostgres();
  return runProgram(args);
}

async function benchMscs(rest: string[]): Promise<number> {
  const options = {
    list: { type: "boolean", default: false },
    only: { type: "string" },
    rounds: { type: "string", default: "10" },
    json: { type: "string", default: path.join(root, ".bulkhead/bench/mscs.json") },
  } as const;
  const values = parseArgumentsOrHelp(options, usageMscs, rest);
  const benchProgram = "e2e/src/bench/main.ts";
  if (values.list) {
    await setUpPackages();
    return runProgram([benchProgram, "--list"]);
  }
  const json = userPath(values.json);
  const only = values.only ? ["--only", values.only] : [];
  const args = ["--rounds", values.rounds, "--json", json, ...only];
  return onOwnSystem({ program: benchProgram, args, startArguments: ["--pairs", "by-hand"] });
}

function readWlbsOptions(tier: string | undefined, rest: string[]) {
  const options = {
    list: { type: "boolean" },
    only: { type: "string" },
    quick: { type: "boolean" },
    half: { type: "string" },
    minutes: { type: "string" },
    json: { type: "string" },
    yes: { type: "boolean" },
  } as const;
  const values = parseArgumentsOrHelp(options, usageWlbs, rest);
  if (tier !== "wlbs")
    throw new Halt(
      `There is no bench "${tier ?? ""}".`,
      "There are wlbs, mscs, audit, controller, console and lab.",
      2,
    );
  const args = rest.filter((word) => word !== "--yes");
  return { args, assumeYes: values.yes ?? false, isList: values.list ?? false };
}

/** Installs the programs that the WLBS benchmark compares against. Throws a Halt if this machine cannot run it. */
async function checkRequirements(args: string[], assumeYes: boolean): Promise<void> {
  const checked = await run(runtimeNode(), [program, ...args, "--check"], { cwd: root });
  const { missingPackages, root: isRoot } = JSON.parse(checked) as {
    missingPackages: string[];
    root: boolean;
  };
  if (!isRoot)
    throw new Halt("The benchmark creates network namespaces and needs root.", "Run it with sudo.");
  if (!(await installSystemPackages({ packages: missingPackages, purpose: "the benchmark", assumeYes })))
    throw new Halt(
      `The benchmark needs ${missingPackages.join(", ")}.`,
      "Install them, or select other metrics with --only; --list shows them.",
      3,
    );
}

main().then(
  (code) => !interrupted() && process.exit(code),
  (error) => !interrupted() && process.exit(report(error)),
);
