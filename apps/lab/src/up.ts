/**
 * `up`: the supervisor outside the lab. It starts the lab's init process in new namespaces and exits when that does. If the
 * supervisor is killed, the parent-death signal kills the init process, and with it the whole lab.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, mkdirSync } from "node:fs";
import { join, resolve as resolvePath } from "node:path";
import { fileURLToPath } from "node:url";
import { requestLab } from "./client.ts";
import { removeCgroupOnExit } from "./control-group.ts";
import { choosePairs } from "./kept-pairs.ts";
import { labPaths } from "./paths.ts";
import { type Preflight, preflight } from "./preflight.ts";
import { systemdPath } from "./programs.ts";
import type { PairChoice } from "./topology.ts";

/** The lab's exit codes: 0 = stopped on request, 1 = failed, 3 = this machine cannot run it. */
const exitUnsupported = 3;

/** Capabilities that would let a node's root change the host's kernel modules, clock or hardware. */
const droppedCapabilities =
  "-sys_module,-sys_time,-sys_rawio,-syslog,-audit_read,-wake_alarm,-block_suspend,-mac_admin";

export interface UpOptions {
  dataDir: string;
  /** Exit when standard input closes. */
  lifeline: boolean;
  fleet: boolean;
  /** Unset for the pairs that the data directory already has. */
  pairs?: PairChoice;
  router: boolean;
  /** Corosync token timeout of the pairs, in ms; null = the default. */
  tokenMs: number | null;
  /** Root directory of the system that the nodes are based on. */
  system: string;
}

/** Runs the lab until it stops. Resolves with the exit code. */
export async function up(options: UpOptions): Promise<number> {
  mkdirSync(options.dataDir, { recursive: true });
  const possible = await preflight();
  if (!possible.possible) {
    console.error(possible.why);
    return exitUnsupported;
  }
  const wrongSystem = options.system === "/" ? null : checkSystem(options, possible);
  if (wrongSystem !== null) {
    console.error(wrongSystem);
    return 1;
  }
  if (await isRunning(options.dataDir)) {
    console.error(
      "A lab is already running in this data directory. Stop it first, or choose another directory with --data.",
    );
    return 1;
  }
  const pairs = choosePairs(labPaths(options.dataDir, options.system), options.pairs ?? null);
  if (possible.backTierRefused !== null) {
    console.log(JSON.stringify({ step: "back tier", state: "left out", reason: possible.backTierRefused }));
  }
  const controlGroup = possible.systemd ? `bulkhead-lab-${process.pid}` : null;
  const removeGroup = controlGroup === null ? null : removeCgroupOnExit(controlGroup);
  const code = await supervise(start({ ...options, pairs }, possible, controlGroup), options.lifeline);
  await removeGroup?.();
  return code;
}

/** Why `--system` cannot be used, or null if it can. */
function checkSystem({ system, fleet }: UpOptions, { systemd }: Preflight): string | null {
  if (!systemd) return "--system boots that system's systemd, which requires root. Run the lab as root.";
  if (fleet) return "The lab's fleet file depends on this machine's programs. Use --system with --no-fleet.";
  if (existsSync(join(system, systemdPath))) return null;
  return `${system} does not contain systemd. Specify the root directory of a complete system, such as one built by mmdebstrap.`;
}

function start(options: Required<UpOptions>, possible: Preflight, controlGroup: string | null): ChildProcess {
  // This program, as source or as a bundle.
  const main = process.argv[1] ?? "";
  const reaper = fileURLToPath(new URL("../files/first.sh", import.meta.url));
  const fabric = ["sh", reaper, process.execPath, "--disable-warning=ExperimentalWarning", main, "fabric"];
  const fabricOptions = [
    `--data=${labPaths(options.dataDir).data}`,
    `--system=${resolvePath(options.system)}`,
    `--tiers=${possible.tiers.join(",")}`,
    `--pairs=${options.pairs}`,
  ];
  if (controlGroup !== null) fabricOptions.push("--control-group", controlGroup);
  if (options.tokenMs !== null) fabricOptions.push("--token-ms", String(options.tokenMs));
  if (options.router) fabricOptions.push("--router");
  if (!options.fleet) fabricOptions.push("--no-fleet");
  const capabilities = controlGroup === null ? [] : ["--bounding-set", droppedCapabilities];
  const first = ["--pdeathsig", "KILL", ...capabilities, "--", "unshare", ...possible.unshareFlags, "--"];
  const argv = [...first, ...fabric, ...fabricOptions];
  // A separate process group: Ctrl-C reaches only this process, which closes the pipe so that the lab shuts down cleanly.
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

async function isRunning(dataDir: string): Promise<boolean> {
  return requestLab(dataDir, { verb: "status" }).then(
    () => true,
    () => false,
  );
}
