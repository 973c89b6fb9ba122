/**
 * One node of the lab: a set of namespaces with a disk and its cables. Power, freezing and cables are switched from
 * outside, as they would be on a real machine.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { createInterface } from "node:readline";
import { emptyDisks, fillDisk } from "./disks/full-disk.ts";
import type { AttachedDisks } from "./disks/shared-disk.ts";
import { baseEnvironment, enter } from "./enter.ts";
import { nodePlaces, type Places } from "./places.ts";
import { loseUnwritten } from "./power/power-cut.ts";
import { childOf, continueAll, namedProcesses, signal, stopAll } from "./processes.ts";
import { finishDisk, firstBootScript, prepareDisk } from "./provision.ts";
import { must, type RunResult, run } from "./run.ts";
import type { LinkName, NodeSpec } from "./topology.ts";
import { until } from "./until.ts";
import { linksOf, plugIn, removeCables, setCable, unplug } from "./wires.ts";

type Power = "on" | "off" | "frozen" | "switching";

export interface NodeStatus {
  name: string;
  kind: NodeSpec["kind"];
  power: Power;
  /** The service cable; `links` has the others too. */
  cable: "plugged" | "cut";
  links: Partial<Record<LinkName, "plugged" | "cut">>;
  serviceAddress: string;
  mgmtAddress: string;
  /** What `systemctl is-active` says of the units that matter on such a node. */
  units: Record<string, string>;
  /** Duration of the last boot until all enabled units were started. */
  bootMs: number | null;
}

export interface LabNodeOptions {
  spec: NodeSpec;
  places: Places;
  /** Group of the lab, below which each node's systemd has its own; null = systemd cannot run here. */
  controlGroup: string | null;
  /** Gives the pair's nodes block devices that reach the shared disks for as long as the power is on. */
  attachDisks?: () => Promise<AttachedDisks>;
}

const firstBootMsMax = 60_000;

/** Told in the status of a node. */
const watchedUnits: Record<NodeSpec["kind"], string[]> = {
  web: ["bulkhead-agent", "nginx", "shop"],
  db: ["bulkhead-agent", "corosync", "corosync-qdevice", "pacemaker"],
  witness: ["bulkhead-agent", "corosync-qnetd"],
  client: ["traffic"],
};

export type LabNode = ReturnType<typeof createLabNode>;

interface Running {
  supervisor: ChildProcess;
  /** First process of the node, as the fabric counts. */
  pid: number;
  releaseDisk: () => Promise<void>;
}

/** A node that is off. */
export function createLabNode(options: LabNodeOptions) {
  const { spec, places } = options;
  let running: Running | null = null;
  let power: Power = "off";
  /** Cables that are pulled. */
  const cutLinks = new Set<LinkName>();
  let bootMs: number | null = null;
  let units: Record<string, string> = {};
  /** What a node that is off has not let go of yet: until then it counts as on, and the peer must not mount. */
  let leftDisk: (() => Promise<void>) | null = null;
  /** One switch at a time: fencing and an admin's fault may come together. */
  let last: Promise<unknown> = Promise.resolve();

  function serially<T>(action: () => Promise<T>): Promise<T> {
    const next = last.then(action, action);
    last = next.catch(() => undefined);
    return next;
  }

  async function boot(): Promise<void> {
    if (running !== null) return;
    await letGo();
    const startedAt = performance.now();
    power = "switching";
    const fresh = await prepareDisk({ places, spec, runsSystemd: options.controlGroup !== null });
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
      // The kernel's word for a restart that the node itself has asked for.
      if (signalName === "SIGHUP") void serially(boot);
    });
    if (fresh && places.system === "/")
      await must([...enter(pid, firstBootMsMax), "sh", "-ec", firstBootScript(spec)]);
    await finishDisk(places, spec);
    await plugIn(spec, pid, cutLinks);
    supervisor.stdin?.end("go on\n");
    const answers = () => !isAlive(supervisor) || existsSync(`/proc/${pid}/root/run/systemd/private`) || null;
    if (options.controlGroup !== null) await until("systemd to answer", answers, { timeoutMs: 60_000 });
    power = "on";
    // Not awaited: a node whose services are still starting can be switched off like any other.
    void exec(["systemctl", "is-system-running", "--wait"], "", 300_000).then(
      () => {
        bootMs = Math.round(performance.now() - startedAt);
      },
      () => undefined,
    );
  }

  async function powerOff(): Promise<void> {
    if (running === null) return letGo();
    const { supervisor, pid, releaseDisk } = running;
    leftDisk = releaseDisk;
    running = null;
    power = "switching";
    await unplug(spec);
    await loseUnwritten(pid);
    if (isAlive(supervisor)) {
      const gone = once(supervisor, "exit");
      signal(pid, "SIGKILL");
      await gone;
    }
    await removeCables(spec);
    await letGo();
  }

  /** Rejects when a disk is still held; to be tried again by the next who switches the node. */
  async function letGo(): Promise<void> {
    await leftDisk?.();
    leftDisk = null;
    power = "off";
  }

  async function freeze(): Promise<void> {
    if (running === null || power !== "on")
      throw new Error(`${spec.name} is ${power}: only a running node freezes.`);
    await stopAll(running.pid);
    power = "frozen";
  }

  async function thaw(): Promise<void> {
    if (running === null || power !== "frozen") return;
    await continueAll(running.pid);
    power = "on";
  }

  /** Rejects with a sentence when the node has no such card. */
  async function cut(links: readonly LinkName[]): Promise<void> {
    const missing = links.find((link) => !linksOf(spec).includes(link));
    if (missing !== undefined)
      throw new Error(`${spec.name} has no card ${missing}. It has ${linksOf(spec).join(", ")}.`);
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

  /** Sends a signal to every process of that name. Resolves with how many there were; rejects when there was none. */
  async function signalProcesses(name: string, signalName: NodeJS.Signals): Promise<number> {
    if (running === null) throw new Error(`${spec.name} is off: nothing runs there.`);
    const found = await namedProcesses(running.pid, name);
    if (found.length === 0) throw new Error(`No process on ${spec.name} is called '${name}'.`);
    for (const pid of found) signal(pid, signalName);
    return found.length;
  }

  function exec(argv: string[], input?: string, timeoutMs = 60_000): Promise<RunResult> {
    if (running === null) throw new Error(`${spec.name} is off. Use heal ${spec.name} to switch it on.`);
    return run([...enter(running.pid, timeoutMs), ...argv], { input, env: baseEnvironment });
  }

  /** Of a node that is frozen, and so cannot be asked, the units are told as they were. */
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
    /** Fills the file system that holds `path`; resolves with the bytes that this took. */
    fill: (path: string) => fillDisk(exec, path),
    /** Runs a command inside; rejects when the node is off. */
    exec,
    power: () => power,
    status,
  };
}

function isAlive(process: ChildProcess): boolean {
  return process.exitCode === null && process.signalCode === null;
}

/** Starts the boot script in fresh namespaces and waits until it says that the file system stands. */
async function startNamespaces(
  options: LabNodeOptions,
  devices: Record<string, string>,
): Promise<{ supervisor: ChildProcess; pid: number }> {
  const { spec, places, controlGroup } = options;
  const here = nodePlaces(places, spec.name);
  const flags =
    "--mount --net --pid --ipc --uts --fork --kill-child --mount-proc --propagation private".split(" ");
  const supervisor = spawn("unshare", [...flags, "--", "sh", `${places.files}/boot.sh`], {
    stdio: ["pipe", "pipe", "pipe"],
    detached: true,
    env: {
      ...baseEnvironment,
      NODE: spec.name,
      DISK: here.disk,
      SHARE: here.share,
      DATA: places.data,
      CHECKOUT: places.checkout,
      NODE_BINARY: places.nodeBinary,
      SYSTEM: places.system === "/" ? "" : places.system,
      CONTROL_GROUP: controlGroup ?? "",
      SHARED_DISKS: Object.entries(devices)
        .map(([name, device]) => `${name}=${device}`)
        .join(" "),
    },
  });
  let complaint = "";
  supervisor.stderr.on("data", (text: Buffer) => {
    complaint = (complaint + text.toString()).slice(-400);
  });
  for await (const line of createInterface({ input: supervisor.stdout })) {
    if (line === "ready") return { supervisor, pid: await childOf(supervisor.pid ?? 0) };
    complaint = `${line} ${complaint}`;
  }
  throw new Error(`${spec.name} did not boot: ${complaint.trim() || "its first process ended"}.`);
}
