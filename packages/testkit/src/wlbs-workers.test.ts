/** A worker never runs on two hosts at once, although its unit usually needs the whole stop timeout. */
import { heartbeatPresets, statusOf, type WlbsPolicy } from "@bulkhead/core/wlbs";
import { expect, test } from "vitest";
import { SimWorker } from "./sim-worker.ts";
import { WlbsLab } from "./wlbs-lab.ts";

const unit = "jobs.service";
const target = { vip: null, port: null, worker: "jobs" };

class Cluster {
  readonly lab: WlbsLab;
  readonly workers: SimWorker[];

  constructor(
    seed: number,
    hosts: number,
    { failback = false, ...policy }: Partial<WlbsPolicy> & { failback?: boolean } = {},
  ) {
    const priorities = Array.from({ length: hosts }, (_, index) => ({
      hostId: index + 1,
      priority: index + 1,
    }));
    const workers = [{ name: "jobs", unit, failback, stopTimeoutS: 5, priorities }];
    this.lab = new WlbsLab({
      seed,
      hosts,
      policy: { heartbeat: heartbeatPresets.virtual, workers, ...policy },
    });
    this.workers = this.lab.hosts.map((host) => new SimWorker(this.lab, host, unit));
    this.lab.bootAll();
    this.awaitHolder();
  }

  running(): SimWorker[] {
    const running = this.workers.filter(({ isRunning }) => isRunning);
    if (running.length > 1) throw new Error(this.lab.report("two hosts run the worker"));
    return running;
  }

  get holder(): SimWorker {
    return this.running()[0]!;
  }

  /** Returns the elapsed time. */
  awaitHolder(except?: SimWorker): number {
    return this.lab.until(
      () => this.running().some((each) => each !== except),
      "a host to run the worker",
      90_000,
    );
  }

  run(ms: number): void {
    const end = this.lab.clock.now() + ms;
    this.lab.until(() => this.running().length < 2 && this.lab.clock.now() >= end, "time to pass", ms + 100);
  }

  cut({ host }: SimWorker, isCut: boolean, ways = ["in", "out"]): void {
    for (const { node } of this.lab.hosts.filter((other) => other !== host)) {
      if (ways.includes("out")) this.lab.network.setCut(host.node, node, isCut);
      if (ways.includes("in")) this.lab.network.setCut(node, host.node, isCut);
    }
  }
}

type Fault = (worker: SimWorker, cluster: Cluster) => unknown;

const planned: Record<string, Fault> = {
  drainstop: ({ host }) => host.command("drainstop"),
  stop: ({ host }) => host.command("stop"),
  drain: ({ host }) => host.ruleCommand("drain", target),
  "failing unit": (worker) => Object.assign(worker, { isUnavailable: true }),
};

const failures: Record<string, Fault> = {
  "power loss": (worker) => worker.losePower(),
  "killed agent": ({ host }) => host.kill(),
  "hung agent": ({ host }) => host.freeze(),
  "cut cable": (worker, cluster) => cluster.cut(worker, true),
  "mute host": (worker, cluster) => cluster.cut(worker, true, ["out"]),
};

/** The others give way to a deaf host with a lower ID, so then no host runs the worker. */
const deaf: Fault = (worker, cluster) => cluster.cut(worker, true, ["in"]);

test.each(Object.entries(planned))("%s: the next host starts as soon as the unit has stopped", (_, fault) => {
  const cluster = new Cluster(1, 3);
  const old = cluster.holder;
  fault(old, cluster);
  cluster.lab.until(() => !cluster.running().includes(old), "the stop");
  expect(cluster.awaitHolder(old)).toBeLessThan(1_000);
});

test.each(Object.entries(failures))("%s: the worker runs again within 15 s", (_, fault) => {
  const cluster = new Cluster(2, 3);
  const old = cluster.holder;
  fault(old, cluster);
  expect(cluster.awaitHolder(old)).toBeLessThan(15_000);
  cluster.run(20_000);
});

test("a drain finishes only after the unit has stopped, and the worker doesn't move back", () => {
  const cluster = new Cluster(3, 2);
  const old = cluster.holder;
  old.host.command("drainstop");
  cluster.lab.until(() => old.host.state.intent.run === "stopped", "the drain");
  expect(old.isRunning).toBe(false);
  old.host.command("start");
  cluster.run(20_000);
  expect(cluster.holder.host.node).toBe("web-2");
});

test("a drain waits for slow work, also past its deadline", () => {
  const cluster = new Cluster(6, 3);
  const old = cluster.holder;
  old.workMs = 40_000;
  old.host.command("drainstop", { deadlineMs: 5_000 });
  expect(cluster.awaitHolder(old)).toBeGreaterThan(40_000);
  expect([old.wasKilled, old.host.state.intent.run]).toEqual([false, "stopped"]);
});

test.each([2, 3].flatMap((hosts) => Object.keys(failures).map((name) => [name, hosts] as const)))(
  "%s during a slow stop, with %i hosts: the unit ends first, and the worker runs again within 15 s",
  (name, hosts) => {
    const cluster = new Cluster(7, hosts);
    const old = cluster.holder;
    old.workMs = 600_000;
    old.host.command("drainstop");
    cluster.run(10_000);
    expect(cluster.holder).toBe(old);
    failures[name]!(old, cluster);
    expect(cluster.awaitHolder(old)).toBeLessThan(15_000);
  },
);

test("the loss of another host doesn't interrupt the worker, down to the last host", () => {
  const cluster = new Cluster(4, 3);
  const { holder } = cluster;
  for (const other of cluster.workers.filter((each) => each !== holder)) {
    other.losePower();
    expect(() => cluster.lab.until(() => !holder.isRunning, "a stop", 15_000)).toThrow("timed out");
  }
});

test("a host that loses most others at once runs the worker only once an admin enables it", () => {
  const cluster = new Cluster(5, 3);
  const [first, second, last] = cluster.workers;
  first!.losePower();
  second!.losePower();
  cluster.run(30_000);
  expect(cluster.running()).toEqual([]);
  last!.host.ruleCommand("enable", target);
  expect(cluster.awaitHolder()).toBeLessThan(1_000);
});

test.each([0, 1, 2, 3, 4, 5])("commands for all hosts reach those that were off, seed %i", (seed) => {
  const cluster = new Cluster(seed, 3);
  const { lab, workers } = cluster;
  for (let round = 0; round < 4; round += 1) {
    const verb = round % 2 === 0 ? "disable" : "enable";
    const absent = workers[Math.floor(lab.random.next() * workers.length)]!;
    absent.losePower();
    cluster.run(5_000);
    const at = Math.floor(lab.clock.now());
    for (const { host } of workers) host.feed({ kind: "commandForAll", now: 0, verb, target, at });
    cluster.run(15_000);
    // The others know it only from their disks.
    if (lab.random.chance(0.5)) for (const { host } of workers.filter((each) => each !== absent)) host.boot();
    absent.host.boot();
    if (verb === "enable") cluster.run(15_000);
    else expect(() => lab.until(() => absent.isRunning, "a start", 15_000)).toThrow("timed out");
    expect(absent.host.state.intent.ruleStates).toEqual(verb === "enable" ? {} : { jobs: "disabled" });
    expect(cluster.running()).toHaveLength(verb === "enable" ? 1 : 0);
  }
  expect(lab.violations).toEqual([]);
});

test.each([0, 1, 2, 3])("a timer runs once per period through handovers and absences, seed %i", (seed) => {
  const cluster = new Cluster(seed, 3);
  const { lab, workers } = cluster;
  for (const worker of workers)
    Object.assign(worker, { periodMs: 30_000, workMs: lab.random.next() * 8_000 });
  lab.network.conditions = { ...lab.network.conditions, loss: 0.02 };
  cluster.run(2_000);
  for (let round = 0; round < 10; round += 1) {
    const old = cluster.holder;
    // A run is repeated if its host fails before it has told the others.
    const isFailure = lab.random.chance(0.3) && lab.clock.now() % 30_000 > 1_000;
    if (isFailure) old.losePower();
    else old.host.command(lab.random.chance(0.5) ? "drainstop" : "stop");
    cluster.awaitHolder(old);
    if (isFailure) old.host.boot();
    else old.host.command("start");
    cluster.run(5_000 + lab.random.next() * 5_000);
  }
  const runs = workers.flatMap((worker) => worker.runs).sort((a, b) => a - b);
  expect(runs.length).toBeGreaterThan(3);
  expect(runs).toEqual(runs.map((_, index) => runs[0]! + index));
});

test.each([0, 1, 2])("a host that has missed a release serves only while no other can, host %i", (index) => {
  const cluster = new Cluster(index, 3);
  const { lab, workers } = cluster;
  const late = workers[index]!;
  const others = workers.filter((each) => each !== late);
  const announce = (hostIds: number[]): void =>
    others[0]!.host.feed({ kind: "behind", now: 0, hostIds, at: Math.floor(lab.clock.now()) });
  const hasClients = (): boolean =>
    late.host.kernel.plane !== null && statusOf(late.host.state, late.host.clock.now()).ownedCount > 0;
  const expectIdle = (): void =>
    expect(() => lab.until(() => hasClients() || late.isRunning, "work", 20_000)).toThrow("timed out");
  late.losePower();
  cluster.run(5_000);
  announce([late.host.hostId]);
  cluster.run(1_000);
  late.host.boot();
  expectIdle();
  for (const { host } of others) host.command("drainstop");
  lab.until(() => hasClients() && cluster.holder === late, "the fallback", 30_000);
  for (const { host } of others) host.command("start");
  lab.until(() => !hasClients() && !cluster.running().includes(late), "the others' return", 30_000);
  // After a power failure of all hosts, only their disks know.
  for (const worker of workers) worker.losePower();
  cluster.run(1_000);
  for (const { host } of workers) host.boot();
  expectIdle();
  announce([]);
  lab.until(hasClients, "its clients", 5_000);
  expect(lab.violations).toEqual([]);
});

const seeds = Array.from({ length: Number(process.env["WORKER_SEEDS"] ?? 12) }, (_, seed) => seed);

test.each(seeds)("random faults, seed %i", (seed) => {
  const partition = seed % 2 === 0 ? "serve" : "majority";
  const heartbeat = seed % 3 === 0 ? heartbeatPresets.metal : heartbeatPresets.virtual;
  const cluster = new Cluster(seed, 3 + (seed % 5 === 0 ? 2 : 0), {
    partition,
    heartbeat,
    failback: seed % 4 < 2,
  });
  const { lab, workers } = cluster;
  const faults = Object.entries({ ...planned, ...failures, deaf });
  const pick = <T>(items: readonly T[]): T => items[Math.floor(lab.random.next() * items.length)]!;
  for (const worker of workers) worker.workMs = pick([null, 30_000]);
  for (let round = 0; round < 8; round += 1) {
    const victim = lab.random.chance(0.7) ? cluster.holder : pick(workers);
    // A second fault strikes during the handover.
    for (const [name, fault] of lab.random.chance(0.5) ? [pick(faults)] : [pick(faults), pick(faults)]) {
      lab.notes.push(`${lab.clock.now()} ${name} on ${victim.host.node}`);
      fault(victim, cluster);
      cluster.run(lab.random.next() * pick([500, 3_000, 15_000]));
    }
    cluster.cut(victim, false);
    victim.isUnavailable = false;
    if (!victim.host.alive) victim.host.boot();
    victim.host.thaw();
    victim.host.command("start");
    victim.host.ruleCommand("enable", { vip: null, port: null });
    const nodes = lab.hosts.map(({ node }) => node);
    lab.until(() => cluster.running().length === 1 && lab.isTogether(nodes), "the recovery", 90_000);
  }
  expect(lab.violations).toEqual([]);
});
