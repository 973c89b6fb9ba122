/** Reads and controls the units of workers through systemd. A worker is identified by its unit. */
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import type { RunObservation, TimerSettings, TimerStart } from "@bulkhead/core/wlbs";
import { runCommand, serviceDirectory, systemdRun } from "@bulkhead/runtime";
import { dropInName, dropInText, guardName, guardScript, guardUnit, leaseText, ownerKey } from "./guard.ts";
import { nextElapse, ranMsAgo, timerSettings } from "./timer-facts.ts";
import {
  activityOf,
  exitFailure,
  isWorking,
  type Properties,
  parseShow,
  shownProperties,
  wasKilled,
} from "./unit-facts.ts";

export interface TimerFacts {
  settings: TimerSettings;
  /** The last run according to the stamp file of a persistent timer, in epoch ms. */
  stampAt: number | null;
  ranMsAgo: number | null;
  sinceBootMs: number;
}

export interface UnitFacts extends Pick<RunObservation, "activity" | "exits"> {
  /** The worker's unit, and a timer's service. */
  units: string[];
  /** The first of them that systemd cannot load. */
  missing: string | null;
  /** None of them is running or about to. */
  isStopped: boolean;
  /** The service has work in progress. */
  isWorking: boolean;
  /** A time limit caused one of the exits. */
  wasKilled: boolean;
  guard: RunObservation["activity"];
  /** Absent for a service. */
  timer?: TimerFacts;
}

export interface WorkerSystem {
  /** The workers that have drop-ins on this machine. */
  installed(): string[];
  /** The clock of the leases. */
  uptimeMs(): number;
  writeLease(worker: string, untilUptimeMs: number, stopTimeoutS: number): void;
  removeLease(worker: string): void;
  /** Each exit is returned once. */
  read(worker: string): Promise<UnitFacts>;
  /** Writes the drop-ins that keep the units from starting without the guard's permit. */
  install(worker: string, units: readonly string[]): Promise<void>;
  uninstall(worker: string): Promise<void>;
  /** Without a lease, the guard only stops the units. */
  startGuard(worker: string, units: readonly string[], stopTimeoutS: number): Promise<void>;
  stopGuard(worker: string): Promise<void>;
  start(worker: string, units: readonly string[], timer: TimerStart | null): Promise<void>;
  /** The first time of these calendars after a time. Both are in epoch ms. */
  nextElapse(calendars: readonly string[], after: number): Promise<number | null>;
  /** Asks the unit to stop within its own timeout. A timer's service keeps running. */
  stop(worker: string): Promise<void>;
  /** Keeps the unit from starting at boot. */
  disable(worker: string): Promise<void>;
}

const unitDirectory = "/etc/systemd/system";

async function run(program: string, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await runCommand(program, args);
  if (code !== 0) throw new Error(`${program} failed: ${stderr.trim().slice(0, 200) || "no response"}`);
  return stdout;
}

const show = async (...units: string[]): Promise<Properties[]> =>
  parseShow(await run("systemctl", "show", `--property=${shownProperties}`, "--", ...units));

/** systemd 252 logs an error whenever it is asked about a transient unit that no longer exists. */
async function readGuard(worker: string): Promise<UnitFacts["guard"]> {
  const unit = `${guardName(worker)}.service`;
  if (!existsSync(join("/run/systemd/transient", unit))) return "inactive";
  const [guard = {}] = await show(unit);
  return activityOf(guard);
}

/** Returns false if the file is already up to date. The modes are explicit because of the agent's umask. */
function write(file: string, text: string): boolean {
  if (existsSync(file) && readFileSync(file, "utf8") === text) return false;
  if (mkdirSync(dirname(file), { recursive: true }) !== undefined) chmodSync(dirname(file), 0o755);
  writeFileSync(`${file}.new`, text, { flush: true });
  chmodSync(`${file}.new`, 0o644);
  renameSync(`${file}.new`, file);
  return true;
}

/** systemd keeps a persistent timer's last run as the modification time of this file. */
const stampFile = (timer: string): string => `/var/lib/systemd/timers/stamp-${timer}`;

function writeStamp(timer: string, at: number | null): void {
  const file = stampFile(timer);
  if (at === null) return rmSync(file, { force: true });
  write(file, "");
  utimesSync(file, at / 1_000, at / 1_000);
}

function timerFacts(unit: string, timer: Properties, service: Properties): TimerFacts {
  const stamp = statSync(stampFile(unit), { throwIfNoEntry: false });
  // The same clock as that of systemd's timestamps.
  const sinceBootMs = Number(process.hrtime.bigint() / 1_000_000n);
  return {
    settings: timerSettings(timer),
    stampAt: stamp ? Math.ceil(stamp.mtimeMs) : null,
    ranMsAgo: ranMsAgo(timer, service, sinceBootMs),
    sinceBootMs,
  };
}

function dropIns(): { file: string; worker: string }[] {
  if (!existsSync(unitDirectory)) return [];
  const files = readdirSync(unitDirectory).map((name) => join(unitDirectory, name, dropInName));
  return files.filter(existsSync).flatMap((file) => {
    const worker = new RegExp(`^${ownerKey}=(.+)$`, "m").exec(readFileSync(file, "utf8"))?.[1];
    return worker === undefined ? [] : [{ file, worker }];
  });
}

export class Systemd implements WorkerSystem {
  readonly #script: string;
  /** The drop-ins that systemd has loaded. An earlier process may have exited between writing and reloading. */
  readonly #loaded = new Set<string>();
  /** The last start of each service that failed before any command ran. */
  readonly #failedStarts = new Map<string, string | undefined>();

  constructor(stateDir: string) {
    this.#script = join(stateDir, "worker-guard.sh");
  }

  installed(): string[] {
    return serviceDirectory() === null ? [] : [...new Set(dropIns().map(({ worker }) => worker))];
  }

  uptimeMs(): number {
    return Number.parseFloat(readFileSync("/proc/uptime", "utf8")) * 1_000;
  }

  writeLease(worker: string, untilUptimeMs: number, stopTimeoutS: number): void {
    const file = runtimeFile(worker, "lease");
    writeFileSync(`${file}.new`, leaseText(untilUptimeMs, stopTimeoutS));
    renameSync(`${file}.new`, file);
  }

  removeLease(worker: string): void {
    rmSync(runtimeFile(worker, "lease"), { force: true });
  }

  async read(worker: string): Promise<UnitFacts> {
    // The guard comes first: if it has exited by then, it starts and stops nothing afterward.
    const guard = await readGuard(worker);
    const [own = {}] = await show(worker);
    const service = worker.endsWith(".timer") ? own["Unit"] || worker.replace(/timer$/, "service") : worker;
    const [ofService = {}] = service === worker ? [own] : await show(service);
    const exits = this.#takeExits(worker, ofService);
    return {
      units: [...new Set([worker, service])],
      missing: own["LoadState"] !== "loaded" ? worker : ofService["LoadState"] !== "loaded" ? service : null,
      activity: activityOf(own),
      isStopped: [own, ofService].every((each) => activityOf(each) === "inactive"),
      isWorking: isWorking(ofService),
      wasKilled: exits.some(wasKilled),
      guard,
      ...(service !== worker && { timer: timerFacts(worker, own, ofService) }),
      exits: exits.map((line) => exitFailure(service, line, ofService)),
    };
  }

  #takeExits(worker: string, { Result, InactiveExitTimestampMonotonic: startedAt }: Properties): string[] {
    const file = runtimeFile(worker, "exits");
    // After an error such as a missing EnvironmentFile, the drop-in's command cannot run either.
    const isUnrecorded = Result === "resources" && this.#failedStarts.get(worker) !== startedAt;
    if (isUnrecorded) this.#failedStarts.set(worker, startedAt);
    if (!existsSync(file)) return isUnrecorded ? [Result] : [];
    renameSync(file, `${file}.read`);
    return readFileSync(`${file}.read`, "utf8").split("\n").filter(Boolean);
  }

  async install(worker: string, units: readonly string[]): Promise<void> {
    write(this.#script, guardScript);
    for (const unit of units) {
      const text = dropInText(worker, unit, runtimeFile(worker, "exits"));
      if (write(join(unitDirectory, `${unit}.d`, dropInName), text)) this.#loaded.delete(unit);
    }
    if (units.every((unit) => this.#loaded.has(unit))) return;
    await run("systemctl", "daemon-reload");
    for (const unit of units) this.#loaded.add(unit);
  }

  async uninstall(worker: string): Promise<void> {
    for (const { file } of dropIns().filter((dropIn) => dropIn.worker === worker)) {
      rmSync(file);
      if (readdirSync(dirname(file)).length === 0) rmdirSync(dirname(file));
    }
    await run("systemctl", "daemon-reload");
    rmSync(runtimeFile(worker, "exits"), { force: true });
    if (dropIns().length === 0) rmSync(this.#script, { force: true });
  }

  async startGuard(worker: string, units: readonly string[], stopTimeoutS: number): Promise<void> {
    write(this.#script, guardScript);
    const words = [runtimeFile(worker, "lease"), String(stopTimeoutS), ...units];
    await run(...systemdRun(guardUnit(worker, this.#script, words)));
  }

  /** A signal needs no job, which would be held back during a shutdown. It fails if the guard has just exited. */
  async stopGuard(worker: string): Promise<void> {
    await runCommand("systemctl", ["kill", "--kill-who=main", `${guardName(worker)}.service`]);
  }

  /** A start that systemd refuses shows in the next `read`. */
  async start(worker: string, units: readonly string[], timer: TimerStart | null): Promise<void> {
    if (timer) writeStamp(worker, timer.stampAt);
    // A timer that has stayed loaded remembers that its OnBootSec has elapsed, and would never fire.
    if (timer?.needsReload) await run("systemctl", "daemon-reload");
    await runCommand("systemctl", ["reset-failed", "--", ...units]);
    // The service is first, so that the timer counts from this run.
    const started = timer?.startsService ? units.toReversed() : [worker];
    await runCommand("systemctl", ["start", "--no-block", "--", ...started]);
  }

  async nextElapse(calendars: readonly string[], after: number): Promise<number | null> {
    const base = `--base-time=@${Math.floor(after / 1_000)}`;
    return nextElapse(await run("systemd-analyze", "calendar", base, "--", ...calendars));
  }

  /** During a shutdown, an ordered stop would wait for the host's drain, which waits for this stop. */
  async stop(worker: string): Promise<void> {
    await run("systemctl", "stop", "--no-block", "--job-mode=ignore-dependencies", "--", worker);
  }

  async disable(worker: string): Promise<void> {
    await runCommand("systemctl", ["disable", "--", worker]);
  }
}

/** systemd removes the directory when the agent exits, which also ends the lease. */
function runtimeFile(worker: string, kind: "lease" | "exits"): string {
  const directory = serviceDirectory();
  if (directory === null) throw new Error("the agent is not running as a systemd service");
  return join(directory, `${worker}.${kind}`);
}
