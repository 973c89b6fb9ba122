/**
 * `npm test`: sets up the checkout, then runs the static checks and the unit, simulation, database, machine, lab and browser
 * tests. The last line is `N passed, N failed`, followed by `, N skipped` if this machine cannot run some of them.
 */
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { root } from "./bootstrap.mjs";
import { installSystemPackages } from "./lib/apt.ts";
import { parseArgumentsOrHelp } from "./lib/arguments.ts";
import type { Child } from "./lib/child.ts";
import { findChromium } from "./lib/chromium.ts";
import { interrupted, stopOnSignals } from "./lib/interrupt.ts";
import { type LabCheck, prepareLab } from "./lib/lab.ts";
import { installReceivers } from "./lib/receivers.ts";
import { attempt, type RunOptions } from "./lib/run.ts";
import {
  runtimeNode,
  setUpConsole,
  setUpControllerBuilds,
  setUpPackages,
  setUpPostgres,
} from "./lib/setup.ts";
import { print, reportError, step, UserError } from "./lib/steps.ts";
import { Tally } from "./lib/tally.ts";
import { freePort, startProduct } from "./lib/temporary-system.ts";

const usage = `Usage: npm test -- [options]

  --only LIST   parts to run, comma separated: static, unit, machines, lab, browser (default all),
                replicated, postgresql, adoption, upgrades, vms (default with --long)
  --long        also run the slow tests (over an hour more): full-size simulations and packet tests (32 hosts, 100,000
                flows, 5,000 connections), fresh Debian 12 and 13 machines, the Debian and npm packages, upgrades from each
                release, and a front cluster and a pair on virtual machines
  --keep        keep the data directory of the lab and browser tests
  --help        show this help
`;

const bin = (name: string): string => path.join(root, "node_modules/.bin", name);
const tally = new Tally();
const longParts = ["replicated", "postgresql", "adoption", "upgrades", "vms"];
const usualParts = ["static", "unit", "machines", "lab", "browser"];
const knownParts = [...usualParts, ...longParts];
const ipmiPrograms = { ipmi_sim: "openipmi", ipmitool: "ipmitool", fence_ipmilan: "fence-agents" };
/** The released commits. Their agents must update in place. */
const releases = ["e8d0f62", "a9e8127b", "12d7d249"];
/** The Debian releases from which `--long` builds bare machines. */
const bareSystems = ["bookworm", "trixie"];
/** Turns on the long variants of tests, such as `agents/wlbs/src/high-load.lab.test.ts`. */
const longEnv = { BULKHEAD_LONG: "1" };
/** The shell files that are new or rewritten since 0.3.0. */
const lintedShell = ["agents/mscs/ocf/replicated-postgresql", "agents/mscs/ocf/replicated/*.sh"];
let hasShellCheck = false;
let work = "";
/** The product under test, while it runs. */
let system: Child | null = null;

async function main(): Promise<void> {
  const { parts, keep, long } = readOptions();
  const temporary = fs.existsSync("/var/tmp") ? "/var/tmp" : os.tmpdir();
  work = fs.mkdtempSync(path.join(temporary, "bulkhead-test-"));
  stopOnSignals(async () => {
    await system?.stop(60_000);
    if (!keep) fs.rmSync(work, { recursive: true, force: true });
  });
  process.chdir(root);
  fs.chmodSync(work, 0o755);
  // Agents, CLIs and controllers start hundreds of times: compile their code only once.
  process.env.NODE_COMPILE_CACHE ??= path.join(work, "compiled");
  process.env.BULKHEAD_TEST_DATABASE = path.join(work, "database");
  print("\nBulkhead: tests\n");
  await setUpPackages();
  await setUpControllerBuilds();
  const onlyStatic = parts.size === 1 && parts.has("static");
  if (!onlyStatic) await setUpPostgres();
  const check = onlyStatic ? { possible: false } : await prepareLab({ assumeYes: true });
  if (parts.has("static")) hasShellCheck = await installPrograms({ shellcheck: "shellcheck" }, "shell lint");
  if (long) Object.assign(process.env, longEnv);
  if (parts.has("unit")) await installPrograms({ curl: "curl", jq: "jq" }, "the API's examples");
  if (long && parts.has("unit")) await installPrograms({ zsh: "zsh", fish: "fish" }, "shell completion");
  if (long && parts.has("unit")) await installReceivers();
  if (long && parts.has("lab")) await installPrograms(ipmiPrograms, "fencing over IPMI");
  if (long && parts.has("lab"))
    await installPrograms({ keepalived: "keepalived", killall: "psmisc" }, "the switch from keepalived");
  await runParts(parts, check, long);
  if (parts.has("replicated")) await onOwnLab("replicated", "replicated", check);
  if (parts.has("postgresql")) await postgresql(check);
  if (parts.has("adoption")) await onOwnLab("adoption", "by-hand", check);
  if (parts.has("upgrades")) await upgrades(check);
  if (parts.has("vms")) await virtualMachines(check);
  if (!keep) fs.rmSync(work, { recursive: true, force: true });
}

/** Tests with real programs mostly wait, so CPU-bound checks run beside them at the lowest priority. */
async function runParts(parts: Set<string>, check: LabCheck, long: boolean): Promise<void> {
  const hasUnits = parts.has("unit");
  const onLab = parts.has("lab") || parts.has("browser");
  const needsConsole = onLab || parts.has("machines");
  const units = (name: string, project: string, inBackground = false) =>
    vitest(name, "vitest.config.ts", { project, inBackground });
  await inParallel(
    // If the build fails, the parts that need it retry and report the error.
    needsConsole && setUpConsole().catch(() => {}),
    hasUnits && units("Unit, database and namespace tests", "!pure*"),
  );
  const onOwnMachines = parts.has("machines") ? machines(check, long) : Promise.resolve();
  // The long tests need the whole machine.
  if (long) await onOwnMachines;
  const cpuBound = async () => {
    // Booting machines uses all the CPU time.
    await Promise.allSettled([onOwnMachines]);
    await inParallel(
      parts.has("static") && staticChecks(),
      hasUnits && units("Pure unit tests and simulations", "pure*", onLab),
    );
  };
  await inParallel(onOwnMachines, onLab && onRunningSystem(parts, check), cpuBound());
}

/** Waits for all runs before it throws a failure, so that none leaves anything running. */
async function inParallel(...runs: (Promise<void> | false)[]): Promise<void> {
  for (const result of await Promise.allSettled(runs.filter((run) => run !== false)))
    if (result.status === "rejected") throw result.reason;
}

/** Runs at the lowest CPU priority. */
const attemptAtLowPriority = (file: string, args: string[], options: RunOptions) =>
  attempt("nice", ["-n", "19", file, ...args], options);

function readOptions(): { parts: Set<string>; keep: boolean; long: boolean } {
  const flag = { type: "boolean" } as const;
  const options = { only: { type: "string" }, long: flag, keep: flag } as const;
  const values = parseArgumentsOrHelp(options, usage);
  const parts = new Set(values.only?.split(",") ?? (values.long ? knownParts : usualParts));
  const unknown = [...parts].filter((part) => !knownParts.includes(part));
  if (unknown.length > 0)
    throw new UserError(
      `Unknown part "${unknown.join(", ")}" in --only.`,
      `Choose from: ${knownParts.join(", ")}.`,
      2,
    );
  return { parts, keep: values.keep ?? false, long: values.long ?? false };
}

async function staticChecks(): Promise<void> {
  // "//" is the root project: all code that runs in Node. Core is also checked without Node's types, and the UI with the browser's.
  const typed = ["//", "@bulkhead/core", "@bulkhead/ui", "@bulkhead/console"].map(
    (name) => `--filter=${name}`,
  );
  await tool("Types", bin("turbo"), [
    "run",
    "types",
    ...typed,
    "--output-logs=errors-only",
    "--no-update-notifier",
    "--",
    "--checkers",
    "1",
  ]);
  await tool("Lint", bin("oxlint"), ["--type-aware", "--deny-warnings", "--quiet"]);
  await tool("Format", bin("biome"), ["ci", "--reporter=summary", "."]);
  const knip = path.join(root, "node_modules/knip/bin/knip.js");
  await tool("Unused code", runtimeNode(), [knip, "--no-progress", "--no-config-hints"]);
  if (!hasShellCheck) return tally.skip("Shell", "ShellCheck is missing");
  await tool("Shell", "shellcheck", ["--shell=sh", "--format=gcc", ...fs.globSync(lintedShell)]);
}

async function tool(name: string, file: string, args: string[]): Promise<void> {
  const quiet = { TURBO_TELEMETRY_DISABLED: "1", DO_NOT_TRACK: "1", NO_COLOR: "1", FORCE_COLOR: undefined };
  // Every type checker thread computes the same types, so one thread is as fast and takes half the CPU time.
  // GOGC: these tools exit soon, so using more memory is cheaper than collecting it.
  const env = { ...quiet, GOMAXPROCS: "1", GOGC: "200" };
  const check = async () => {
    const { code, output } = await attemptAtLowPriority(file, args, { cwd: root, env });
    if (code !== 0) throw new UserError(output.trim().split("\n").slice(-60).join("\n"));
  };
  try {
    await step(name, check);
    tally.record(name, true);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    print(error.message);
    tally.record(name, false);
  }
}

interface VitestOptions {
  env?: NodeJS.ProcessEnv;
  project?: string;
  /** Runs at the lowest priority beside other tests, and prints its output only at the end. */
  inBackground?: boolean;
  /** A script, with its arguments, through which Node runs Vitest. */
  wrapper?: string[];
}

/** Runs a Vitest configuration and counts its results. */
async function vitest(
  name: string,
  config: string,
  { env = {}, project = "", inBackground = false, wrapper = [] }: VitestOptions,
): Promise<void> {
  const file = path.join(fs.mkdtempSync(path.join(work, "vitest-")), "report.json");
  const args = [
    ...wrapper,
    path.join(root, "node_modules/vitest/vitest.mjs"),
    "run",
    "--config",
    config,
    "--reporter=dot",
    "--reporter=json",
    `--outputFile.json=${file}`,
    ...(project === "" ? [] : [`--project=${project}`]),
  ];
  if (!inBackground) print(`\n  ${name}`);
  const options = { cwd: root, inherit: !inBackground, env };
  const { code, output } = await (inBackground ? attemptAtLowPriority : attempt)(
    runtimeNode(),
    args,
    options,
  );
  if (inBackground) print(`\n  ${name}\n${output}`);
  if (!tally.vitest(file)) tally.record(name, false);
  else if (code !== 0 && tally.failed.length === 0) tally.record(`${name}: exited with ${code}`, false);
}

/** Installs fresh machines as the README describes, injects faults, and uninstalls. */
async function machines(check: LabCheck, long: boolean): Promise<void> {
  const name = suites.machines;
  if (!check.tiers?.includes("back")) return tally.skip(name, whyNoPairs(check));
  await setUpConsole();
  await onMachines("");
  if (!long) return;
  await onMachines("", "crash");
  const chromium = await findChromium();
  if (chromium === null) tally.skip(suites.packaged, "Chromium is missing and could not be installed");
  else await onMachines("", "packaged", { env: { CHROMIUM_PATH: chromium } });
  const hasTool = await installPrograms({ mmdebstrap: "mmdebstrap" }, "bare machines");
  if (!hasTool) return tally.skip(`${name}: Debian 12 and 13`, "mmdebstrap is missing");
  for (const suite of bareSystems) {
    await onMachines(suite);
    await onMachines(suite, "installed");
  }
}

async function postgresql(check: LabCheck): Promise<void> {
  if (!check.tiers?.includes("back")) return tally.skip(suites.postgresql, whyNoPairs(check));
  await installPrograms({ pgbackrest: "pgbackrest" }, "the backup guide");
  await onOwnLab("postgresql", "replicated", check);
}

async function upgrades(check: LabCheck): Promise<void> {
  if (!check.tiers?.includes("back")) return tally.skip(suites.upgrade, whyNoPairs(check));
  await setUpConsole();
  for (const release of releases)
    await onMachines(release, "upgrade", { env: { BULKHEAD_RELEASE: release } });
}

async function virtualMachines(check: LabCheck): Promise<void> {
  if (!check.tiers?.includes("back")) return tally.skip(suites.vms, whyNoPairs(check));
  if (process.arch !== "x64") return tally.skip(suites.vms, "their images are built only on x86-64");
  const programs = {
    mmdebstrap: "mmdebstrap",
    "qemu-system-x86_64": "qemu-system-x86",
    "qemu-img": "qemu-utils",
    ipmi_sim: "openipmi",
  };
  if (!(await installPrograms(programs, "virtual machines")))
    return tally.skip(suites.vms, "QEMU, OpenIPMI or mmdebstrap is missing");
  await setUpConsole();
  // The machines reach the controller directly, in a network namespace where its default port is free.
  const env = { BULKHEAD_URL: "http://127.0.0.1:7700" };
  await onMachines("bookworm", "vms", { env, wrapper: ["e2e/src/vms/main.ts", runtimeNode()] });
}

const whyNoPairs = (check: LabCheck): string => check.backTierRefused ?? check.why ?? "not possible here";

/** Installs the packages of the programs that are missing. Returns whether all are installed afterwards. */
async function installPrograms(packageByProgram: Record<string, string>, purpose: string): Promise<boolean> {
  const packages: string[] = [];
  for (const [program, name] of Object.entries(packageByProgram))
    if ((await attempt("sh", ["-c", `command -v ${program}`])).code !== 0) packages.push(name);
  return installSystemPackages({ packages, purpose, assumeYes: true });
}

const suites = {
  machines: "Fresh machines",
  crash: "Controller killed during a rollback",
  installed: "Controller from the Debian package",
  packaged: "npm package from git",
  replicated: "Replicated PostgreSQL",
  postgresql: "PostgreSQL versions and guides",
  adoption: "Adoption of a running cluster",
  upgrade: "Upgrade from release",
  vms: "Virtual machines",
};

/** `variant` is the Debian release that the machines run (empty = this machine's system), or the commit that an upgrade starts from. */
async function onMachines(
  variant: string,
  suite: keyof typeof suites = "machines",
  { env: more = {}, wrapper = [] }: VitestOptions = {},
): Promise<void> {
  const directory = path.join(work, `${suite}-${variant}`);
  const env = {
    BULKHEAD_DATA: path.join(directory, "data"),
    BULKHEAD_LAB_DATA: path.join(directory, suite === "packaged" ? "data" : "lab"),
    BULKHEAD_URL: `http://127.0.0.1:${await freePort()}`,
    BULKHEAD_SUITE: variant,
    ...more,
  };
  const name = `${suites[suite]} ${variant}`.trim();
  await vitest(name, `e2e/src/${suite}/vitest.config.ts`, { env, wrapper });
  tally.record(`${name}: leaves nothing behind`, await leavesNothing(directory));
}

/** Runs the lab and browser tests against the whole product, started in a temporary directory. */
async function onRunningSystem(parts: Set<string>, check: LabCheck): Promise<void> {
  const why = check.possible ? null : (check.why ?? "not possible here");
  const data = path.join(work, "data");
  // A longer token timeout, so that the load of all these tests does not make healthy nodes look dead.
  const labArguments = why === null && parts.has("lab") ? ["--token-ms", "3000"] : ["--no-lab"];
  await setUpConsole();
  const { child: start, ready } = await startProduct(work, labArguments);
  system = start;
  try {
    const facts = await ready;
    if (facts === null) {
      print(start.tail(40));
      tally.record("npm start brings up the system", false);
      return;
    }
    const hasLab = why === null && parts.has("lab") && facts.lab;
    if (parts.has("lab")) tally.record("npm start brings up the system", why !== null || facts.lab);
    const env = {
      BULKHEAD_DATA: data,
      BULKHEAD_URL: facts.url,
      BULKHEAD_SETUP_URL: facts.setupUrl ?? "",
      BULKHEAD_LAB: hasLab ? "1" : "",
    };
    if (why !== null) tally.skip("lab tests", why);
    if (hasLab) await vitest("Lab tests", "e2e/vitest.config.ts", { env });
    if (parts.has("browser")) await browser(env);
  } finally {
    start.process.kill("SIGINT");
    await start.stop(60_000);
    if (parts.has("lab")) tally.record("stopping leaves no process behind", await leavesNothing(data));
  }
}

/** Runs a suite in a lab of its own, with this value of `--pairs`. */
async function onOwnLab(suite: keyof typeof suites, pairs: string, check: LabCheck): Promise<void> {
  const name = suites[suite];
  if (!check.tiers?.includes("back")) return tally.skip(name, whyNoPairs(check));
  const directory = path.join(work, suite);
  fs.mkdirSync(directory);
  const { child, ready } = await startProduct(directory, ["--token-ms", "3000", "--pairs", pairs]);
  system = child;
  try {
    const facts = await ready;
    if (!facts?.lab) {
      print(child.tail(40));
      return tally.record(`${name}: npm start brings up the lab`, false);
    }
    const env = { BULKHEAD_DATA: path.join(directory, "data"), BULKHEAD_URL: facts.url };
    await vitest(name, `e2e/src/${suite}/vitest.config.ts`, { env });
  } finally {
    await child.stop(60_000);
  }
}

async function browser(env: NodeJS.ProcessEnv): Promise<void> {
  const chromium = await findChromium();
  if (chromium === null) return tally.skip("browser tests", "Chromium is missing and could not be installed");
  const file = path.join(work, "playwright.json");
  const args = [
    path.join(root, "node_modules/@playwright/test/cli.js"),
    "test",
    "--config",
    "e2e/playwright.config.ts",
    "--reporter=list,json",
  ];
  const { code } = await attempt(runtimeNode(), args, {
    cwd: root,
    inherit: true,
    env: { ...env, CHROMIUM_PATH: chromium, PLAYWRIGHT_JSON_OUTPUT_NAME: file },
  });
  if (!tally.playwright(file)) tally.record("browser tests", false);
  else if (code !== 0 && tally.failed.length === 0) tally.record(`browser tests: exited with ${code}`, false);
}

/** Whether no process or mount still refers to the data directory. */
async function leavesNothing(data: string): Promise<boolean> {
  if (process.platform !== "linux") return true;
  const left = fs.readdirSync("/proc").filter((pid) => /^\d+$/.test(pid) && commandLine(pid).includes(data));
  for (const pid of left) print(`  left behind: ${pid} ${commandLine(pid).replaceAll("\0", " ")}`);
  const mounts = fs
    .readFileSync("/proc/mounts", "utf8")
    .split("\n")
    .filter((line) => line.includes(data));
  for (const mount of mounts) print(`  left behind: ${mount}`);
  return left.length + mounts.length === 0;
}

function commandLine(pid: string): string {
  try {
    return fs.readFileSync(`/proc/${pid}/cmdline`, "utf8");
  } catch {
    return "";
  }
}

main().then(
  () => {
    if (interrupted()) return;
    tally.print();
    process.exit(tally.failed.length === 0 ? 0 : 1);
  },
  (error) => {
    if (interrupted()) return;
    if (work === "") process.exit(reportError(error));
    const code = reportError(error);
    tally.record("the test run itself", false);
    tally.print();
    process.exit(code);
  },
);
