/**
 * `up`: the process outside the lab. It starts the lab's first process inside fresh namespaces and ends with it. If this
 * one is killed, the kernel kills that one (parent death signal), and with it everything.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, mkdirSync } from "node:fs";
import { join, resolve as resolvePath } from "node:path";
import { fileURLToPath } from "node:url";
import { labCall } from "./client.ts";
import { removeAfterwards } from "./control-group.ts";
import { placesOf } from "./places.ts";
import { type Preflight, preflight, systemdProgram } from "./preflight.ts";
import type { PairChoice } from "./topology.ts";

/** Exit codes of the lab: 0 ended as asked, 1 failed, 3 this machine cannot run it. */
const exitCannot = 3;

/** Modules, the clock and the hardware are the machine's: with these powers a node's root would reach them. */
const notForNodes =
  "-sys_module,-sys_time,-sys_rawio,-syslog,-audit_read,-wake_alarm,-block_suspend,-mac_admin";

export interface UpOptions {
  dataDir: string;
  /** End when standard input closes. */
  lifeline: boolean;
  fleet: boolean;
  pairs: PairChoice;
  /** Corosync's token of the pairs, ms; null = the product's own. */
  tokenMs: number | null;
  /** Root directory of the machine that the nodes are made after. */
  system: string;
}

/** Runs the lab to its end; resolves with the exit code. */
export async function up(options: UpOptions): Promise<number> {
  mkdirSync(options.dataDir, { recursive: true });
  const possible = await preflight();
  if (!possible.possible) {
    console.error(possible.why);
    return exitCannot;
  }
  const wrongSystem = options.system === "/" ? null : whyNotSystem(options, possible);
  if (wrongSystem !== null) {
    console.error(wrongSystem);
    return 1;
  }
  if (await running(options.dataDir)) {
    console.error(
      "A lab is already running on this data directory. End it first, or use --data with another one.",
    );
    return 1;
  }
  if (possible.backTierRefused !== null) {
    console.log(JSON.stringify({ step: "back tier", state: "left out", reason: possible.backTierRefused }));
  }
  const controlGroup = possible.systemd ? `bulkhead-lab-${process.pid}` : null;
  const removeGroup = controlGroup === null ? null : removeAfterwards(controlGroup);
  const code = await supervise(start(options, possible, controlGroup), options.lifeline);
  await removeGroup?.();
  return code;
}

/** Null when the nodes can be made after the system of `--system`. */
function whyNotSystem({ system, fleet }: UpOptions, { systemd }: Preflight): string | null {
  if (!systemd)
    return "With --system the nodes boot that system's own systemd, which takes root. Start it as root.";
  if (fleet) return "The lab's fleet is made for the programs of this machine. Use --system with --no-fleet.";
  if (existsSync(join(system, systemdProgram))) return null;
  return `There is no systemd in ${system}. Give the root directory of a whole system, as mmdebstrap makes it.`;
}

function start(options: UpOptions, possible: Preflight, controlGroup: string | null): ChildProcess {
  // This same program, be it source or bundle.
  const main = process.argv[1] ?? "";
  const reaper = fileURLToPath(new URL("../files/first.sh", import.meta.url));
  const fabric = ["sh", reaper, process.execPath, "--disable-warning=ExperimentalWarning", main, "fabric"];
  const facts = [
    `--data=${placesOf(options.dataDir).data}`,
    `--system=${resolvePath(options.system)}`,
    `--tiers=${possible.tiers.join(",")}`,
    `--pairs=${options.pairs}`,
  ];
  if (controlGroup !== null) facts.push("--control-group", controlGroup);
  if (options.tokenMs !== null) facts.push("--token-ms", String(options.tokenMs));
  if (!options.fleet) facts.push("--no-fleet");
  const powers = controlGroup === null ? [] : ["--bounding-set", notForNodes];
  const first = ["--pdeathsig", "KILL", ...powers, "--", "unshare", ...possible.unshareFlags, "--"];
  const argv = [...first, ...fabric, ...facts];
  // A group of its own: Ctrl-C reaches this process only, which then closes the pipe and lets the lab end in order.
  return spawn("setpriv", argv, { stdio: ["pipe", "inherit", "inherit"], detached: true });
}

function supervise(lab: ChildProcess, lifeline: boolean): Promise<number> {
  const end = () => lab.stdin?.end();
  lab.stdin?.on("error", () => undefined);
  process.on("SIGINT", end);
  process.on("SIGTERM", end);
  process.on("SIGHUP", end);
  if (lifeline) process.stdin.once("end", end).once("error", end).resume();
  return new Promise((resolve, reject) => {
    lab.on("error", reject);
    lab.on("exit", (code) => resolve(code ?? 1));
  });
}

async function running(dataDir: string): Promise<boolean> {
  return labCall(dataDir, { verb: "status" }).then(
    () => true,
    () => false,
  );
}
