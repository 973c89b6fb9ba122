/**
 * One lab node: a set of namespaces with a disk and network cables. Power cuts, freezes and cable faults are applied from outside,
 * as on a physical machine.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { createInterface } from "node:readline";
import { emptyDisks, fillDisk } from "./disks/full-disk.ts";
import type { AttachedDisks } from "./disks/shared-disk.ts";
import { baseEnvironment, enter } from "./enter.ts";
import { linksOf, plugIn, removeCables, setCable, unplug } from "./network.ts";
import { type LabPaths, nodePaths } from "./paths.ts";
import { discardUnflushedWrites } from "./power/power-cut.ts";
import { childOf, continueAll, namedProcesses, signal, stopAll } from "./processes.ts";
import { finishDisk, firstBootScript, prepareDisk } from "./provision.ts";
import { type RunResult, run, runOrThrow } from "./run.ts";
import type { LinkName, NodeSpec } from "./topology.ts";
import { until } from "./until.ts";

type Power = "on" | "off" | "frozen" | "switching";

export interface NodeStatus {
  name: string;
  kind: NodeSpec["kind"];
  power: Power;
  /** The service network's cable. `links` lists all cables. */
  cable: "plugged" | "cut";
  links: Partial<Record<LinkName, "plugged" | "cut">>;
  serviceAddress: string;
  mgmtAddress: string;
  /** The `systemctl is-active` state of the node's main units. */
  units: Record<string, string>;
  /** How long the last boot took, until all enabled units had started. */
  bootMs: number | null;
}

export interface LabNodeOptions {
  spec: NodeSpec;
  paths: LabPaths;
  /** The parent cgroup of each node's systemd; null = systemd cannot run here. */
  controlGroup: string | null;
  /** Attaches the pair's shared disks as block devices, which last until power-off. */
  attachDisks?: () => Promise<AttachedDisks>;
}

const firstBootMsMax = 60_000;

/** Units that are listed in a node's status. */
const watchedUnits: Record<NodeSpec["kind"], string[]> = {
  router: [],
  spare: ["bulkhead-agent"],
  web: ["bulkhead-agent", "nginx", "shop"],
  db: ["bulkhead-agent", "corosync", "corosync-qdevice", "pacemaker"],
  witness: ["bulkhead-agent", "corosync-qnetd"],
  client: ["traffic"],
};

export type LabNode = ReturnType<typeof createLabNode>;

interface Running {
  supervisor: ChildProcess;
  /** The node's init process, in the fabric's PID namespace. */
  pid: number;
  releaseDisk: () => Promise<void>;
}

/** Creates a node, initially powered off. */
export function createLabNode(options: LabNodeOptions) {
  const { spec, paths } = options;
  let running: Running | null = null;
  let power: Power = "off";
  const cutLinks = new Set<LinkName>();
  let bootMs: number | null = null;
  let units: Record<string, string> = {};
  /** Releases the disks of a powered-off node. Until it succeeds, the node counts as on and the peer must not mount them. */
  let pendingRelease: (() => Promise<void>) | null = null;
  /** Serializes state changes, because fencing and an injected fault can arrive at the same time. */
  let last: Promise<unknown> = Promise.resolve();

  function serially<T>(action: () => Promise<T>): Promise<T> {
    const next = last.then(action, action);
    last = next.catch(() => undefined);
    return next;
  }

  async function boot(): Promise<void> {
    if (running !== null) return;
    await releaseDisks();
    const startedAt = performance.now();
    power = "switching";
    const fresh = await prepareDisk({ paths, spec, runsSystemd: options.controlGroup !== null });
    const disks = await options.attachDisks?.();
    const releaseDisk = async () => disks?.release();
    const { supervisor, pid } = await startNamespaces(options, disks?.devices ?? {}).catch(
      async (error: unknown) => {
        power = "off";
        await releaseDisk();
        throw error;
      },
    );
    running = { supervisor, pid, releaseDisk };
    supervisor.on("exit", (_, signalName) => {
      if (running?.supervisor !== supervisor) return;
      void serially(powerOff);
      // The kernel reports a reboot from inside a PID namespace as SIGHUP.
      if (signalName === "SIGHUP") void serially(boot);
    });
    if (fresh && paths.system === "/")
      await runOrThrow([...enter(pid, firstBootMsMax), "sh", "-ec", firstBootScript(spec)]);
    await finishDisk(paths, spec);
    await plugIn(spec, pid, cutLinks);
    supervisor.stdin?.end("go on\n");
    const answers = () => !isAlive(supervisor) || existsSync(`/proc/${pid}/root/run/systemd/private`) || null;
    if (options.controlGroup !== null) await until("systemd to answer", answers, { timeoutMs: 60_000 });
    power = "on";
    // Not awaited: a node can be powered off while its services are still starting.
    void exec(["systemctl", "is-system-running", "--wait"], "", 300_000).then(
      () => {
        bootMs = Math.round(performance.now() - startedAt);
      },
      () => undefined,
    );
  }

  async function powerOff(): Promise<void> {
    if (running === null) return releaseDisks();
    const { supervisor, pid, releaseDisk } = running;
    pendingRelease = releaseDisk;
    running = null;
    power = "switching";
    await unplug(spec);
    await discardUnflushedWrites(pid);
    if (isAlive(supervisor)) {
      const gone = once(supervisor, "exit");
      signal(pid, "SIGKILL");
      await gone;
    }
    await removeCables(spec);
    await releaseDisks();
  }

  /** Rejects if a disk is still in use. The next power change tries again. */
  async function releaseDisks(): Promise<void> {
    await pendingRelease?.();
    pendingRelease = null;
    power = "off";
  }

  async function freeze(): Promise<void> {
    if (running === null || power !== "on")
      throw new Error(`${spec.name} is ${power}. Only a running node can be frozen.`);
    await stopAll(running.pid);
    power = "frozen";
  }

  async function thaw(): Promise<void> {
    if (running === null || power !== "frozen") return;
    await continueAll(running.pid);
    power = "on";
  }

  /** Rejects if the node has no such interface. */
  async function cut(links: readonly LinkName[]): Promise<void> {
    const missing = links.find((link) => !linksOf(spec).includes(link));
    if (missing !== undefined)
      throw new Error(`${spec.name} has no interface ${missing}. It has ${linksOf(spec).join(", ")}.`);
    for (const link of links) {
      if (running !== null) await setCable(spec, link, "down");
      cutLinks.add(link);
    }
  }

  async function plug(): Promise<void> {
    for (const link of cutLinks) if (running !== null) await setCable(spec, link, "up");
    cutLinks.clear();
  }

  async function heal(): Promise<void> {
    await thaw();
    await plug();
    await boot();
    await emptyDisks(exec);
  }

  /** Signals every process with this name. Resolves with their number, or rejects if there is none. */
  async function signalProcesses(name: string, signalName: NodeJS.Signals): Promise<number> {
    if (running === null) throw new Error(`${spec.name} is off, so it has no processes.`);
    const found = await namedProcesses(running.pid, name);
    if (found.length === 0) throw new Error(`No process named '${name}' is running on ${spec.name}.`);
    for (const pid of found) signal(pid, signalName);
    return found.length;
  }

  async function exec(argv: string[], input?: string, timeoutMs = 60_000): Promise<RunResult> {
    if (running === null) throw new Error(`${spec.name} is off. Use heal ${spec.name} to power it on.`);
    const deadline = performance.now() + timeoutMs;
    const result = await run([...enter(running.pid, timeoutMs), ...argv], { input, env: baseEnvironment });
    if (result.code === 0 || performance.now() < deadline) return result;
    return { ...result, stderr: `${result.stderr}The command timed out after ${timeoutMs / 1000} s.\n` };
  }

  /** A frozen node cannot be queried, so its units keep their last known states. */
  async function status(): Promise<NodeStatus> {
    if (running === null) units = {};
    else if (power === "on") {
      const { stdout } = await exec(["systemctl", "is-active", ...watchedUnits[spec.kind]], "", 5000);
      const states = stdout.trim().split("\n");
      units = Object.fromEntries(watchedUnits[spec.kind].map((unit, index) => [unit, states[index] ?? ""]));
    }
    const links = linksOf(spec).map((link) => [link, cutLinks.has(link) ? "cut" : "plugged"] as const);
    return {
      name: spec.name,
      kind: spec.kind,
      power,
      cable: cutLinks.has("eth0") ? "cut" : "plugged",
      links: Object.fromEntries(links),
      serviceAddress: spec.serviceAddresses[0] ?? "",
      mgmtAddress: spec.mgmtAddress,
      units,
      bootMs,
    };
  }

  return {
    spec,
    powerOn: () => serially(boot),
    powerOff: () => serially(powerOff),
    freeze: () => serially(freeze),
    cut: (links: readonly LinkName[]) => serially(() => cut(links)),
    heal: () => serially(heal),
    signalProcesses,
    /** Fills the lab disk that contains `path`. Resolves with the number of bytes allocated. */
    fill: (path: string) => fillDisk(exec, path),
    /** Runs a command on the node. Throws if the node is off. */
    exec,
    power: () => power,
    status,
  };
}

function isAlive(process: ChildProcess): boolean {
  return process.exitCode === null && process.signalCode === null;
}

/** Starts the boot script in new namespaces and waits until it has mounted the file systems. */
async function startNamespaces(
  options: LabNodeOptions,
  devices: Record<string, string>,
): Promise<{ supervisor: ChildProcess; pid: number }> {
  const { spec, paths, controlGroup } = options;
  const here = nodePaths(paths, spec.name);
  const flags =
    "--mount --net --pid --ipc --uts --fork --kill-child --mount-proc --propagation private".split(" ");
  const supervisor = spawn("unshare", [...flags, "--", "sh", `${paths.files}/boot.sh`], {
    stdio: ["pipe", "pipe", "pipe"],
    detached: true,
    env: {
      ...baseEnvironment,
      NODE: spec.name,
      DISK: here.disk,
      SHARE: here.share,
      DATA: paths.data,
      CHECKOUT: paths.checkout,
      NODE_BINARY: paths.nodeBinary,
      SYSTEM: paths.system === "/" ? "" : paths.system,
      CONTROL_GROUP: controlGroup ?? "",
      SHARED_DISKS: Object.entries(devices)
        .map(([name, device]) => `${name}=${device}`)
        .join(" "),
      OWN_DISKS: spec.disks.flatMap(({ name, mount }) => (mount ? [`${name}=${mount}`] : [])).join(" "),
    },
  });
  let errorOutput = "";
  supervisor.stderr.on("data", (text: Buffer) => {
    errorOutput = (errorOutput + text.toString()).slice(-400);
  });
  for await (const line of createInterface({ input: supervisor.stdout })) {
    if (line === "ready") return { supervisor, pid: await childOf(supervisor.pid ?? 0) };
    errorOutput = `${line} ${errorOutput}`;
  }
  throw new Error(`${spec.name} did not boot: ${errorOutput.trim() || "its init process exited"}.`);
}
