/** Gives end-to-end tests a system of their own, and checks that it leaves nothing behind. */
import fs from "node:fs";
import path from "node:path";
import { root } from "../../bootstrap.mjs";
import { Child } from "../child.ts";
import { runtimeNode, setUpConsole } from "../setup.ts";
import { print, UserError } from "../steps.ts";
import { freePort, startProduct } from "../temporary-system.ts";
import { runSuite, type VitestOptions } from "./runners.ts";
import type { TestRun } from "./test-run.ts";

interface ProductOptions {
  /** The value of `--pairs`; null starts no lab. */
  pairs: string | null;
}

/** Runs `tests` against the whole product, as `npm start` starts it. They get its environment variables. */
export async function onProduct(
  run: TestRun,
  { pairs }: ProductOptions,
  tests: (env: NodeJS.ProcessEnv) => Promise<void>,
): Promise<void> {
  await setUpConsole();
  const directory = fs.mkdtempSync(path.join(run.work, "product-"));
  fs.chmodSync(directory, 0o755);
  const data = path.join(directory, "data");
  // A longer token timeout, so that the load of the tests does not make healthy nodes look dead.
  const labArguments = pairs === null ? ["--no-lab"] : ["--token-ms", "3000", "--pairs", pairs];
  const { child, ready } = await startProduct(directory, labArguments);
  run.systems.push(child);
  try {
    const facts = await ready;
    const isUp = facts !== null && (pairs === null || facts.lab);
    run.tally.record("npm start brings up the system", isUp);
    if (!isUp) return print(child.tail(40));
    await tests({
      BULKHEAD_DATA: data,
      BULKHEAD_URL: facts.url,
      BULKHEAD_SETUP_URL: facts.setupUrl ?? "",
      BULKHEAD_LAB: pairs === null ? "" : "1",
    });
  } finally {
    child.process.kill("SIGINT");
    await child.stop(60_000);
    run.tally.record("stopping leaves no process behind", leavesNothing(data));
  }
}

/** Starts the product, with a lab if this machine can run one. */
export async function withConsole(
  run: TestRun,
  tests: (env: NodeJS.ProcessEnv) => Promise<void>,
): Promise<void> {
  const { possible, why, limits = [] } = await run.prepareMachine();
  if (!possible) run.tally.skip("the lab", why ?? "not possible here");
  for (const limit of limits) run.tally.skip("a part of the lab", limit);
  await onProduct(run, { pairs: possible ? "one" : null }, tests);
}

/** Runs `tests` against the product without a lab. Fake agents hold the lab's fleet file. */
export function onFakeFleet(run: TestRun, tests: (env: NodeJS.ProcessEnv) => Promise<void>): Promise<void> {
  return onProduct(run, { pairs: null }, async (env) => {
    const { promise: deployed, resolve } = Promise.withResolvers<string>();
    const agents = new Child({
      name: "fake agents",
      file: runtimeNode(),
      args: ["apps/controller/src/testing/fake-fleet-program.ts"],
      cwd: root,
      env,
      logFile: path.join(run.logDirectory("fake-agents"), "output.log"),
      onLine: resolve,
    });
    try {
      await Promise.race([deployed, agents.exited]);
      if (!agents.isRunning) throw new UserError(`The fake agents exited.\n${agents.tail(20)}`);
      await tests(env);
    } finally {
      await agents.stop();
    }
  });
}

export interface MachineOptions extends VitestOptions {
  /** The Debian release that the machines run (default: this machine's system), or the commit that an upgrade starts from. */
  variant?: string;
  /** Whether the controller and the lab use one data directory, as under `npm start`. */
  sharesData?: boolean;
}

/** Runs a suite that starts its own controller and machines. */
export async function onOwnMachines(
  run: TestRun,
  folder: string,
  { variant = "", sharesData = false, env: more = {}, ...options }: MachineOptions = {},
): Promise<void> {
  await setUpConsole();
  const directory = fs.mkdtempSync(path.join(run.work, `${folder}-`));
  fs.chmodSync(directory, 0o755);
  const env = {
    BULKHEAD_DATA: path.join(directory, "data"),
    BULKHEAD_LAB_DATA: path.join(directory, sharesData ? "data" : "lab"),
    BULKHEAD_URL: `http://127.0.0.1:${await freePort()}`,
    BULKHEAD_SUITE: variant,
    ...more,
  };
  await runSuite(run, folder, { ...options, env });
  run.tally.record(`${`${folder} ${variant}`.trim()}: leaves nothing behind`, leavesNothing(directory));
}

/** Whether no process or mount still refers to the directory. */
function leavesNothing(directory: string): boolean {
  if (process.platform !== "linux") return true;
  const processes = fs
    .readdirSync("/proc")
    .filter((pid) => /^\d+$/.test(pid))
    .map((pid) => `${pid} ${commandLine(pid)}`);
  const mounts = fs.readFileSync("/proc/mounts", "utf8").split("\n");
  const left = [...processes, ...mounts].filter((line) => line.includes(directory));
  for (const line of left) print(`  left behind: ${line}`);
  return left.length === 0;
}

function commandLine(pid: string): string {
  try {
    return fs.readFileSync(`/proc/${pid}/cmdline`, "utf8").replaceAll("\0", " ");
  } catch {
    return "";
  }
}
