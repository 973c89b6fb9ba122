/** A real controller and database on a fast clock, with a record of everything that its jobs should not have done. */

import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { setTimeout as pause } from "node:timers/promises";
import type { JobView, PlanView } from "@bulkhead/api";
import { type CopiedRows, readCopy, writeCopy } from "@bulkhead/db";
import type { TestDatabase } from "@bulkhead/db/testing/database";
import { silentLogger } from "@bulkhead/runtime";
import { expect } from "vitest";
import { startController } from "../../../server/controller.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { type Outputs, type Rig, rigOn } from "../../../testing/rig.ts";
import { eventually } from "../../../testing/story.ts";
import {
  machineNames,
  members,
  type SimulatedFleet,
  SimulatedMachine,
  simulatedYaml,
} from "./simulated-fleet.ts";

export interface Backup {
  migrations: string[];
  rows: CopiedRows[];
  keys: string;
}

/** Work that an admin has approved. */
export interface Approval {
  work: "patch" | "update" | "policy";
  nodes: readonly string[];
}

const workOf: Partial<Record<string, Approval["work"]>> = {
  "wlbs.drainstop": "patch",
  "mscs.pause": "patch",
  "patch.start": "patch",
  "patch.reboot": "patch",
  install: "patch",
  "node.update": "update",
  bundle: "policy",
};

export class JobSimulation implements SimulatedFleet {
  readonly clock = new ManualClock();
  readonly machines = new Map<string, SimulatedMachine>();
  readonly approvals = new Set<Approval>();
  readonly violations: string[] = [];
  /** The admin's actions and the jobs' commands, in order. */
  readonly history: string[] = [];
  rig!: Rig;
  readonly #database: TestDatabase;
  readonly #client: ReturnType<TestDatabase["connect"]>;
  /** Machines whose job may have passed its check just before their partner failed. No controller can prevent that. */
  #overtaken = new Set<string>();
  #dataDir = "";
  #marks = 0;

  constructor(database: TestDatabase) {
    this.#database = database;
    this.#client = database.connect();
  }

  async open(): Promise<void> {
    this.#dataDir = await mkdtemp(join(tmpdir(), "bulkhead-jobs-"));
    this.clock.turn(Date.now() - this.clock.nowMs());
    await this.#start();
    for (const name of machineNames) {
      const machine = new SimulatedMachine(name, this.rig.controller.url, this);
      const { data } = await this.rig.mutate<{ token: string }>("nodes.createToken", { name });
      expect(await machine.enrol(data.token)).toMatchObject({ status: 200 });
      this.machines.set(name, machine);
    }
    await this.#connect();
    this.approvals.add({ work: "policy", nodes: machineNames });
    const { data: plan } = await this.rig.mutate<PlanView>("plans.create", {
      yaml: simulatedYaml({ web: 80, shop: 80 }),
    });
    const { data } = await this.rig.mutate<{ id: string }>("deployments.start", {
      planId: plan.id,
      hash: plan.hash,
    });
    await this.until(async () => expect(await this.jobs()).toEqual([]));
    expect(await this.rig.ended(data.id)).toMatchObject({ state: "done", why: null });
    this.approvals.clear();
    this.history.length = 0;
    await this.settle();
  }

  async close(): Promise<void> {
    await this.#stop();
    await rm(this.#dataDir, { recursive: true, force: true });
  }

  machine(name: string): SimulatedMachine {
    const machine = this.machines.get(name);
    if (!machine) throw new Error(`There is no machine ${name}.`);
    return machine;
  }

  onTouch(machine: SimulatedMachine, verb: string): void {
    const { name, team } = machine;
    const work = workOf[verb];
    if (!work) return;
    this.history.push(`${verb} ${name}`);
    if (![...this.approvals].some((each) => each.work === work && each.nodes.includes(name)))
      this.violations.push(`${verb} on ${name}, which no admin approved`);
    const isHost = [...members.web, ...members.shop].includes(name);
    const isLast = machine.isWorking && team.filter(({ isWorking }) => isWorking).length === 1;
    if ((work === "patch" || (work === "update" && isHost)) && isLast && !this.#overtaken.has(name))
      this.violations.push(`${verb} on ${name}, the last working node of its service`);
  }

  /** Otherwise the clock stands still. */
  async pass(seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second++) {
      this.clock.turn(1_000);
      for (const machine of this.machines.values()) machine.report();
      // Round trips keep the clock in step with the controller's own queries, however busy the machine is.
      await (await this.#client).query("select 1");
      await pause(2);
    }
  }

  /** Lets time pass until `check` does not throw. */
  async until(check: () => unknown): Promise<void> {
    for (let left = 300; ; left--) {
      try {
        return void (await check());
      } catch (error) {
        if (left === 0) throw error;
        await this.pass(3);
      }
    }
  }

  async jobs(): Promise<JobView[]> {
    return (await this.rig.query<JobView[]>("jobs.list", { state: "running", limit: 500 })).data;
  }

  /** Resolves once the controller has judged the current state of every machine. */
  async settle(): Promise<void> {
    const agentVersion = `0.1.${++this.#marks}`;
    for (const machine of this.machines.values()) {
      machine.report();
      machine.machine = { agentVersion };
      machine.report();
    }
    await this.until(async () => {
      const { data } = await this.rig.query<Outputs["nodes"]["list"]>("nodes.list");
      expect(new Set(data.map((node) => node.agentVersion))).toEqual(new Set([agentVersion]));
    });
    await this.pass(2);
  }

  /** Runs a command or a fault that starts or stops a machine behind the jobs' backs. */
  async disturb({ team }: SimulatedMachine, change: () => unknown): Promise<void> {
    for (const { name } of team) this.#overtaken.add(name);
    await change();
    await this.settle();
    const steps = (await this.jobs()).flatMap((job) => (job.isHeld ? [] : job.steps));
    const active = steps.filter(({ startedAt, finishedAt }) => startedAt !== null && finishedAt === null);
    this.#overtaken = new Set(
      active.map(({ name }) => name.replace(/^Undo /, "")).filter((name) => this.#overtaken.has(name)),
    );
  }

  async restart(between: () => unknown = () => {}): Promise<void> {
    await this.#stop();
    this.#overtaken.clear();
    await between();
    await this.#start();
    await this.#connect();
  }

  /** The contents of `bulkhead server backup`, without its slow encryption. */
  async backUp(): Promise<Backup> {
    const copy = await readCopy(this.#database.url);
    const rows: CopiedRows[] = [];
    for await (const each of copy.rows) rows.push(each);
    return { ...copy, rows, keys: await readFile(this.#keysFile, "utf8") };
  }

  /** As on a new machine. Earlier approvals no longer count. */
  restore({ migrations, rows, keys }: Backup): Promise<void> {
    return this.restart(async () => {
      await writeCopy(this.#database.url, migrations, Readable.from(rows));
      await writeFile(this.#keysFile, keys);
      await rm(join(this.#dataDir, "audit-seen.json"), { force: true });
      this.approvals.clear();
    });
  }

  get #keysFile(): string {
    return join(this.#dataDir, "secrets/cluster-secrets.json");
  }

  async #start(): Promise<void> {
    const controller = await startController({
      dataDir: this.#dataDir,
      host: "127.0.0.1",
      port: 0,
      databaseUrl: this.#database.url,
      isDurable: false,
      publicUrl: null,
      clock: this.clock,
      log: silentLogger,
      onDatabaseLost: () => {},
    });
    this.rig = await rigOn(controller, this.#dataDir);
  }

  async #connect(): Promise<void> {
    const machines = [...this.machines.values()];
    for (const machine of machines) {
      machine.baseUrl = this.rig.controller.url;
      machine.connect();
    }
    await eventually(() => expect(machines.every(({ isWelcome }) => isWelcome)).toBe(true));
    await this.settle();
  }

  async #stop(): Promise<void> {
    // A stopping controller may wait for a command to time out.
    const timer = setInterval(() => this.clock.turn(1_000), 100);
    await this.rig.controller.stop().finally(() => clearInterval(timer));
    await Promise.all([...this.machines.values()].map((machine) => machine.disconnect()));
  }
}
