/** `npm run bench:NAME`: sets up what a benchmark needs, then runs its program. See docs/internals/benchmarks.md. */
import { randomInt } from "node:crypto";
import { existsSync } from "node:fs";
import path from "node:path";
import { root } from "./bootstrap.mjs";
import { installSystemPackages } from "./lib/apt.ts";
import { parseArgumentsOrHelp, requireNumbers, userPath } from "./lib/arguments.ts";
import { findChromium } from "./lib/chromium.ts";
import { interrupted, stopOnSignals } from "./lib/interrupt.ts";
import { run } from "./lib/run.ts";
import { runProgram, runtimeNode, setUpPackages, setUpPostgres } from "./lib/setup.ts";
import { reportError, UserError } from "./lib/steps.ts";
import { runOnTemporarySystem } from "./lib/temporary-system.ts";
import { installPrograms } from "./lib/test-run/programs.ts";

const usageWlbs = `Usage: npm run bench:wlbs -- [options]

  --list            list the metrics, one per line
  --only LIST       metrics to measure, comma separated (default all)
  --quick           fewer and shorter rounds; not for published results
  --half FILE       measure this WLBS service bundle instead of the checkout's
  --minutes N       duration of the "calm" benchmark (default 10, or 1 with --quick)
  --json FILE       where to write the results (default .bulkhead/bench/ in the checkout)
  --yes             install missing system packages without asking
  --help            show this help

Requires root, for network namespaces and nftables. Exits with 1 if a result is worse than its limit.
`;

const usageMscs = `Usage: npm run bench:mscs -- [options]

  --list            list the metrics, one per line
  --only LIST       metrics to measure, comma separated (default all but those against Patroni, which have their own lab)
  --yes             install Patroni and etcd for those without asking
  --rounds N        how many times to inject each fault into each pair (default 10)
  --json FILE       where to write the results (default .bulkhead/bench/mscs.json in the checkout)
  --help            show this help

Requires root and the packages for the lab's back tier. Exits with 1 if a ratio is worse than its limit.
`;

const usageAudit = `Usage: npm run bench:audit -- [options]

  --events N        number of events in the log (default 1000000)
  --rounds N        how many times to measure each metric (default 5)
  --help            show this help
`;

const controllerWorkloads = "plan rest history console deploy takeover outside outage degraded".split(" ");

const usageController = `Usage: npm run bench:controller -- [options]

  --agents N        simulated agents, in clusters of up to 32 (default 200, at most 8000)
  --seconds N       how long to measure each workload (default 10)
  --only LIST       workloads to measure, comma separated (default all):
                    ${controllerWorkloads.join(", ")}
  --profile DIR     where the controller writes a CPU profile of each run
  --help            show this help
`;

const usageLab = `Usage: npm run bench:lab -- [options]

  --pairs HOW       the lab's pairs, as for npm start, but one by default
  --help            show this help
`;

const usageTruth = `Usage: npm run bench:truth -- [options]

  --count N         how many faults and deployments to run (default: each scenario once)
  --seed N          repeat the run that printed this seed (default random)
  --list            list the scenarios, one per line
  --only LIST       scenarios to run, comma separated (default all)
  --pairs HOW       one (default), or replicated for scenarios that need no shared disk
  --json FILE       where to write the results (default .bulkhead/bench/truth.json in the checkout)
  --help            show this help

Requires root and the packages for the lab's back tier. Exits with 1 if a goal is missed.
`;

const usageEveryday = `Usage: npm run bench:everyday -- [options]

  --only LIST       tasks whose names begin with these words, comma separated (default all)
  --sizes LIST      small, large, or both (default small,large)
  --help            show this help

Requires root, Chromium, the packages for the lab's back tier, and 25 GB of disk space. Exits with 1 if a task fails.
`;

const againstPatroni = ["replicated", "replicated-rest", "host-loss", "busy-host-loss"];

const program = "agents/wlbs/src/testing/bench/main.ts";

async function main(): Promise<number> {
  const [tier, ...rest] = process.argv.slice(2);
  if (tier === "mscs") return benchMscs(rest);
  if (tier === "audit") return benchAudit(rest);
  if (tier === "controller") return benchController(rest);
  if (tier === "console") return benchConsole(rest);
  if (tier === "lab") return benchLab(rest);
  if (tier === "keepalived") return benchKeepalived(rest);
  if (tier === "backups") return benchBackups(rest);
  if (tier === "everyday") return benchEveryday(rest);
  if (tier === "truth") return benchTruth(rest);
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
    only: { type: "string", default: controllerWorkloads.join(",") },
    profile: { type: "string" },
  } as const;
  const { agents, seconds, only, profile } = parseArgumentsOrHelp(options, usageController, rest);
  requireNumbers({ agents, seconds });
  if (Number(agents) > 8_000)
    throw new UserError(
      `--agents ${agents} is too many: the benchmark supports at most 8000.`,
      "Use 8000 or fewer.",
      2,
    );
  const unknown = only.split(",").find((name) => !controllerWorkloads.includes(name));
  if (unknown !== undefined)
    throw new UserError(
      `Unknown workload "${unknown}".`,
      `Choose from: ${controllerWorkloads.join(", ")}.`,
      2,
    );
  const args = ["apps/controller/src/testing/bench/main.ts", "--agents", agents, "--seconds", seconds];
  return benchDatabase([...args, "--only", only, ...(profile ? ["--profile", userPath(profile)] : [])]);
}

async function requireChromium(): Promise<void> {
  await setUpPackages();
  const chromium = await findChromium();
  if (chromium === null)
    throw new UserError("Chromium is not installed.", "Install it, or set CHROMIUM_PATH.", 3);
  process.env.CHROMIUM_PATH = chromium;
}

async function benchEveryday(rest: string[]): Promise<number> {
  const options = { only: { type: "string" }, sizes: { type: "string", default: "small,large" } } as const;
  const { only, sizes } = parseArgumentsOrHelp(options, usageEveryday, rest);
  if (!/^(small|large|small,large)$/.test(sizes))
    throw new UserError(`Unknown size "${sizes}".`, "Choose small, large or small,large.", 2);
  await requireChromium();
  // The data, its WAL, a restored copy and the previous data.
  process.env.BULKHEAD_LAB_DISK_MB = "16384";
  const args = ["--sizes", sizes, ...(only ? ["--only", only] : [])];
  return runOnTemporarySystem({ program: "e2e/src/everyday/main.ts", args, startArguments: [] });
}

async function benchConsole(rest: string[]): Promise<number> {
  parseArgumentsOrHelp({}, "Usage: npm run bench:console\n", rest);
  await requireChromium();
  return runOnTemporarySystem({
    program: "e2e/src/first-load/main.ts",
    args: [],
    startArguments: ["--no-lab"],
  });
}

function benchLab(rest: string[]): Promise<number> {
  const options = { pairs: { type: "string", default: "one" } } as const;
  const { pairs } = parseArgumentsOrHelp(options, usageLab, rest);
  const startArguments = ["--pairs", pairs];
  return runOnTemporarySystem({ program: "e2e/src/at-rest/main.ts", args: [], startArguments });
}

async function benchKeepalived(rest: string[]): Promise<number> {
  parseArgumentsOrHelp({}, "Usage: npm run bench:keepalived\n", rest);
  if (!["/usr/sbin/keepalived", "/usr/bin/killall"].every((file) => existsSync(file)))
    throw new UserError("The benchmark needs keepalived and psmisc.", "Install them.", 3);
  return await runOnTemporarySystem({
    program: "e2e/src/keepalived/main.ts",
    args: [],
    startArguments: ["--pairs", "one"],
  });
}

async function benchBackups(rest: string[]): Promise<number> {
  parseArgumentsOrHelp({}, "Usage: npm run bench:backups\n\nRequires root and 8 GB of disk space.\n", rest);
  if (process.getuid?.() !== 0) throw new UserError("The benchmark needs root.", "Run it with sudo.");
  await setUpPackages();
  const missing = await installPrograms({ pgbackrest: "pgbackrest", pg_createcluster: "postgresql" });
  if (missing.length > 0)
    throw new UserError(`The benchmark needs ${missing.join(", ")}.`, "Install them.", 3);
  return runProgram(["agents/postgresql/src/testing/bench/main.ts"]);
}

/** Runs a benchmark that starts its own PostgreSQL. */
async function benchDatabase(args: string[]): Promise<number> {
  await setUpPackages();
  await setUpPostgres();
  return runProgram(args);
}

async function benchMscs(rest: string[]): Promise<number> {
  const options = {
    list: { type: "boolean", default: false },
    only: { type: "string" },
    yes: { type: "boolean", default: false },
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
  const needPatroni = values.only?.split(",").map((name) => againstPatroni.includes(name)) ?? [];
  const isReplicated = needPatroni.includes(true);
  if (isReplicated && needPatroni.includes(false))
    throw new UserError(
      `${againstPatroni.join(", ")} need a different lab than the other metrics.`,
      "Run them separately.",
      2,
    );
  if (isReplicated) await installPatroni(values.yes);
  const startArguments = ["--pairs", isReplicated ? "replicated-and-by-hand" : "by-hand"];
  return runOnTemporarySystem({ program: benchProgram, args, startArguments });
}

async function installPatroni(assumeYes: boolean): Promise<void> {
  const files = {
    patroni: "/usr/bin/patroni",
    "etcd-server": "/usr/bin/etcd",
    "python3-etcd": "/usr/lib/python3/dist-packages/etcd",
  };
  const packages = Object.entries(files).flatMap(([name, file]) => (existsSync(file) ? [] : [name]));
  if (!(await installSystemPackages({ packages, purpose: "the benchmark", assumeYes })))
    throw new UserError(`The benchmark needs ${packages.join(", ")}.`, "Install them, or add --yes.", 3);
}

async function benchTruth(rest: string[]): Promise<number> {
  const options = {
    count: { type: "string" },
    seed: { type: "string", default: String(randomInt(1, 1_000_000)) },
    list: { type: "boolean", default: false },
    only: { type: "string" },
    pairs: { type: "string", default: "one" },
    json: { type: "string", default: path.join(root, ".bulkhead/bench/truth.json") },
  } as const;
  const { count, seed, list, only, pairs, json } = parseArgumentsOrHelp(options, usageTruth, rest);
  requireNumbers({ seed, ...(count === undefined ? {} : { count }) });
  const benchProgram = "e2e/src/truth/main.ts";
  const selection = only === undefined ? [] : ["--only", only];
  await setUpPackages();
  if (list) return runProgram([benchProgram, "--list"]);
  // Reject an unknown name before the lab starts.
  if (only !== undefined && (await runProgram([benchProgram, "--list", ...selection])) !== 0) return 2;
  const args = ["--seed", seed, "--json", userPath(json), ...selection, ...(count ? ["--count", count] : [])];
  return runOnTemporarySystem({
    program: benchProgram,
    args,
    startArguments: ["--pairs", pairs, "--router"],
  });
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
    throw new UserError(
      `Unknown benchmark "${tier ?? ""}".`,
      "Choose from: wlbs, mscs, audit, controller, console, lab, keepalived, backups, everyday, truth.",
      2,
    );
  const args = rest.filter((word) => word !== "--yes");
  return { args, assumeYes: values.yes ?? false, isList: values.list ?? false };
}

/** Installs the programs that the WLBS benchmark compares against. Throws a UserError if this machine cannot run it. */
async function checkRequirements(args: string[], assumeYes: boolean): Promise<void> {
  const checked = await run(runtimeNode(), [program, ...args, "--check"], { cwd: root });
  const { missingPackages, root: isRoot } = JSON.parse(checked) as {
    missingPackages: string[];
    root: boolean;
  };
  if (!isRoot)
    throw new UserError("The benchmark creates network namespaces and needs root.", "Run it with sudo.");
  if (!(await installSystemPackages({ packages: missingPackages, purpose: "the benchmark", assumeYes })))
    throw new UserError(
      `The benchmark needs ${missingPackages.join(", ")}.`,
      "Install them, or select other metrics with --only; --list shows them.",
      3,
    );
}

main().then(
  (code) => !interrupted() && process.exit(code),
  (error) => !interrupted() && process.exit(reportError(error)),
);
