/** An admin who previews, starts, cancels and resumes jobs at random, while machines fail and the controller is restarted or restored. */
import { createHash } from "node:crypto";
import type { JobView, PlanView } from "@bulkhead/api";
import type { PatchPlan } from "@bulkhead/core/patching";
import type { Approval, Backup, JobSimulation } from "./job-simulation.ts";
import { machineNames, members, oldRelease, simulatedYaml } from "./simulated-fleet.ts";

const hosts = [...members.web, ...members.shop];

export class RandomAdmin {
  /** The kinds of job that have started. */
  readonly started = new Set<JobView["kind"]>();
  readonly #simulation: JobSimulation;
  readonly #seed: number;
  /** By job ID. */
  readonly #approved = new Map<string, Approval[]>();
  readonly #ports = { web: 80, shop: 80 };
  /** Previews that are confirmed only after the next action. */
  #previews: (() => Promise<void>)[] = [];
  #backup: Backup | null = null;
  #draws = 0;

  constructor(simulation: JobSimulation, seed: number) {
    this.#simulation = simulation;
    this.#seed = seed;
  }

  /** Does every action once, in random order. */
  async round(): Promise<void> {
    const simulation = this.#simulation;
    const left = Object.entries(this.#actions());
    while (left.length > 0) {
      const entry = this.#pick(left);
      left.splice(left.indexOf(entry), 1);
      const previews = this.#previews.splice(0);
      simulation.history.push(`admin: ${entry[0]}`);
      await entry[1]();
      for (const confirm of previews) await confirm();
      await simulation.pass(this.#pick([0, 1, 4, 15]));
      await this.#expireApprovals();
    }
  }

  #actions(): Record<string, () => Promise<unknown>> {
    const simulation = this.#simulation;
    const breakable = () => simulation.machine(this.#pick([...hosts, ...members.lb]));
    return {
      patchCluster: () => this.#patch({ targets: [this.#pick(["web", "shop", "shop", "data"])] }),
      patchKeepalived: () => this.#patch({ targets: members.lb }),
      schedule: () =>
        this.#patch({ targets: [this.#pick(machineNames)], startAt: simulation.clock.nowMs() + 40_000 }),
      maintain: () => this.#patch({ targets: [this.#pick(machineNames)], update: "manual" }),
      deploy: () => this.#deploy(),
      rotate: () => {
        const cluster = this.#pick(["web", "shop"] as const);
        return this.#start("clusters.rotateKey", { cluster }, { work: "policy", nodes: members[cluster] });
      },
      update: async () => {
        const names = machineNames.filter(() => this.#pick([true, false]));
        for (const name of names) simulation.machine(name).release = oldRelease;
        await simulation.settle();
        if (names.length > 0) await this.#start("nodes.update", { names }, { work: "update", nodes: names });
      },
      drill: () => {
        const cluster = this.#pick(["web", "shop"] as const);
        const request = { targets: [cluster], drainTimeoutS: 10, healthTimeoutS: 20 };
        return this.#start("drills.start", request, { work: "patch", nodes: members[cluster] });
      },
      release: () => {
        const cluster = this.#pick(["web", "shop"] as const);
        const request = { cluster, version: this.#pick(["1", "2", "3"]), from: "0", drainTimeoutS: 10 };
        return this.#start("releases.start", request, { work: "patch", nodes: members[cluster] });
      },
      stopHost: () => this.#command("stop", this.#pick(hosts)),
      fail: () => {
        const machine = breakable();
        return simulation.disturb(machine, () => (machine.isBroken = true));
      },
      repair: () => this.#repair(),
      cancel: async () => {
        const job = this.#pick([null, ...(await simulation.jobs())]);
        if (job) await simulation.rig.mutate("jobs.cancel", { id: job.id });
      },
      decide: () => this.#decide(),
      restart: () => simulation.restart(() => (breakable().isBroken = true)),
      backUpOrRestore: async () => {
        if (this.#backup) await simulation.restore(this.#backup);
        this.#backup = this.#backup ? null : await simulation.backUp();
      },
    };
  }

  #pick<T>(choices: readonly T[]): T {
    const number = createHash("sha256")
      .update(`${this.#seed} ${this.#draws++}`)
      .digest()
      .readUInt32BE();
    return choices[number % choices.length] as T;
  }

  async #patch(request: object): Promise<void> {
    const { data } = await this.#simulation.rig.mutate<PatchPlan>("patch.plan", {
      ...request,
      drainTimeoutS: 10,
      healthTimeoutS: 20,
    });
    const nodes = data.machines.map(({ name }) => name);
    this.#previews.push(() => this.#start("patch.start", data.request, { work: "patch", nodes }));
  }

  async #deploy(): Promise<void> {
    this.#ports[this.#pick(["web", "shop"] as const)] += 1;
    const { data } = await this.#simulation.rig.mutate<PlanView>("plans.create", {
      yaml: simulatedYaml(this.#ports),
    });
    const retried = data.report.refusals
      .filter(({ rule }) => rule === "B-retry")
      .flatMap(({ objects }) => objects);
    const nodes = [
      ...(data.report.plan?.changes ?? []).map(({ node }) => node),
      ...retried.map(({ name }) => name),
    ];
    const input = { planId: data.id, hash: data.hash, confirm: true };
    this.#previews.push(() => this.#start("deployments.start", input, { work: "policy", nodes }));
  }

  async #start(path: string, input: object, approval: Approval): Promise<void> {
    const { rig, approvals, history } = this.#simulation;
    approvals.add(approval);
    const { status, message, data } = await rig.mutate<Partial<JobView>>(path, input);
    history.push(`admin: ${path} for ${approval.nodes.join()} ${message}`);
    if (status >= 500) throw new Error(message);
    if (status !== 200) return void approvals.delete(approval);
    const kind =
      data.kind ?? (data.id ? "deployment" : approval.work === "update" ? "agent-update" : "key-rotation");
    this.started.add(kind);
    // Updates and rotations return no ID, and may extend a running job.
    const jobs = data.id
      ? [{ id: data.id }]
      : (await this.#simulation.jobs()).filter((job) => job.kind === kind);
    for (const { id } of jobs) this.#approved.set(id, [...(this.#approved.get(id) ?? []), approval]);
  }

  /** A policy stays approved until a restore, because a node that has missed it gets it later. */
  async #expireApprovals(): Promise<void> {
    const { approvals } = this.#simulation;
    const open = (await this.#simulation.jobs()).flatMap(({ id }) => this.#approved.get(id) ?? []);
    for (const each of approvals) if (each.work !== "policy" && !open.includes(each)) approvals.delete(each);
  }

  #command(verb: "start" | "stop", host: string): Promise<void> {
    const simulation = this.#simulation;
    const cluster = members.web.includes(host) ? "web" : "shop";
    return simulation.disturb(simulation.machine(host), () =>
      simulation.rig.mutate("wlbs.command", { cluster, host, verb, confirm: true }),
    );
  }

  async #repair(): Promise<void> {
    const simulation = this.#simulation;
    for (const machine of simulation.machines.values()) {
      if (machine.isStopped && hosts.includes(machine.name)) await this.#command("start", machine.name);
      if (machine.isStopped || machine.isBroken)
        await simulation.disturb(machine, () =>
          Object.assign(machine, { isStopped: false, isBroken: false }),
        );
    }
  }

  /** Resumes or cancels the held jobs, and finishes maintenance. */
  async #decide(): Promise<void> {
    const { rig, approvals } = this.#simulation;
    const verbs = this.#pick([["resume"], ["resume", "cancel"], ["cancel", "resume"]]);
    for (const [index, { id, isHeld, patch, steps }] of (await this.#simulation.jobs()).entries()) {
      const verb = verbs[index % verbs.length];
      // An automatic rollback has no preview, so the admin approves its steps.
      const clusters = Object.entries(members).filter(([name]) =>
        steps.some((step) => step.clusters.includes(name)),
      );
      const shown: Approval = { work: "policy", nodes: clusters.flatMap(([, nodes]) => nodes) };
      if (isHeld && verb === "resume")
        for (const each of this.#approved.get(id) ?? [shown]) approvals.add(each);
      if (isHeld) await rig.mutate(`jobs.${verb}`, { id });
      else if (patch?.isWaitingForAdmin) await rig.mutate("patch.finish", { id });
    }
  }
}
