/** Runs the whole product in a temporary data directory, for tests and benchmarks. */
import fs from "node:fs";
import net from "node:net";
import os from "node:os";
import path from "node:path";
import { root } from "../bootstrap.mjs";
import { Child } from "./child.ts";
import { stopOnSignals } from "./interrupt.ts";
import { runProgram, runtimeNode, setUpPackages } from "./setup.ts";
import { print, UserError } from "./steps.ts";

/** The line that `npm start -- --announce` prints when it is ready. */
export interface Announcement {
  url: string;
  setupUrl?: string | undefined;
  /** Whether the lab is running without problems. */
  lab: boolean;
}

interface StartedProduct {
  child: Child;
  /** Null if it exited before it was ready. */
  ready: Promise<Announcement | null>;
}

interface ProgramRun {
  /** Relative to the root. The program finds the product through BULKHEAD_DATA and BULKHEAD_URL. */
  program: string;
  args: string[];
  startArguments: string[];
}

/** Starts the product, runs a program against it and stops everything. Returns the program's exit code. A failure keeps the nodes' disks. */
export async function runOnTemporarySystem({ program, args, startArguments }: ProgramRun): Promise<number> {
  const work = fs.mkdtempSync(
    path.join(fs.existsSync("/var/tmp") ? "/var/tmp" : os.tmpdir(), "bulkhead-run-"),
  );
  let system: Child | null = null;
  let code = 0;
  const end = async () => {
    await system?.stop(60_000);
    if (code === 1) print(`\n  Data and logs are in ${work}.`);
    else fs.rmSync(work, { recursive: true, force: true });
  };
  stopOnSignals(end);
  try {
    fs.chmodSync(work, 0o755);
    await setUpPackages();
    const started = await startProduct(work, startArguments);
    system = started.child;
    const facts = await (startArguments.includes("--no-lab") ? started.ready : waitForLab(started, work));
    if (facts === null) throw new UserError(`Bulkhead did not start.\n${started.child.tail(30)}`);
    const env = {
      BULKHEAD_DATA: path.join(work, "data"),
      BULKHEAD_URL: facts.url,
      BULKHEAD_SETUP_URL: facts.setupUrl,
    };
    code = await runProgram(["--disable-warning=ExperimentalWarning", program, ...args], env);
    return code;
  } finally {
    await end();
  }
}

/** Throws a UserError unless the lab started with a pair. */
async function waitForLab({ child, ready }: StartedProduct, work: string): Promise<Announcement> {
  const facts = await ready;
  if (facts?.lab) {
    const { tiers } = JSON.parse(fs.readFileSync(path.join(work, "data/lab.json"), "utf8")) as {
      tiers: string[];
    };
    if (tiers.includes("back")) return facts;
  }
  throw new UserError(
    `The lab did not start a pair.\n${child.tail(30)}\n`,
    "Run npm start to see what this machine is missing.",
    3,
  );
}

/** Runs the start script on a free port, with its data and log in `work`. It stops when this process exits. */
export async function startProduct(work: string, startArguments: string[]): Promise<StartedProduct> {
  print("\n  npm start, in a temporary directory");
  const port = await freePort();
  const { promise: announced, resolve: announce } = Promise.withResolvers<Announcement>();
  const own = [
    "--data",
    path.join(work, "data"),
    "--port",
    String(port),
    "--announce",
    "--lifeline",
    "--yes",
  ];
  const child = new Child({
    name: "npm start",
    file: runtimeNode(),
    args: ["scripts/start.ts", ...own, ...startArguments],
    cwd: root,
    logFile: path.join(work, "start.log"),
    onLine: (line) => line.startsWith("{") && announce(JSON.parse(line) as Announcement),
  });
  return { child, ready: Promise.race([announced, child.exited.then(() => null)]) };
}

export function freePort(): Promise<number> {
  return new Promise((resolve) => {
    const server = net.createServer().listen(0, "127.0.0.1", () => {
      const { port } = server.address() as net.AddressInfo;
      server.close(() => resolve(port));
    });
  });
}
