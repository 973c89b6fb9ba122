/** Agents that obey the commands of every kind of job, and know which of them really serve. */
import type { PairCommand } from "@bulkhead/core/mscs";
import { sampleGroupView } from "@bulkhead/core/mscs/testing/sample";
import {
  type Application,
  pendingSettings,
  settingsId,
  type WorkerPolicy,
  type WorkerView,
} from "@bulkhead/core/wlbs";
import type { CommandResult, InventoryReport, ReleaseCall, ToController } from "@bulkhead/protocol";
import type { Clock } from "@bulkhead/runtime";
import { type Command, FakeAgent } from "../../../testing/fake-agent.ts";
import { memberView, mscsStatus, ruleView, wlbsStatus } from "../../../testing/statuses.ts";
import { newRelease } from "./paused-jobs.ts";

/** The machines of each service. One host of shop has the name of the cluster web, and `lb` is served by keepalived. */
export const members = {
  web: ["web-1", "web-2"],
  shop: ["web", "shop-2"],
  data: ["db-1", "db-2"],
  lb: ["lb-1", "lb-2"],
};
export const machineNames: string[] = [...Object.values(members).flat(), "witness-1"];
export const oldRelease = "0.1.0-0123456789ab";
const keepalivedVip = { interface: "eth0", address: "10.77.0.200", prefixLength: 24 };
const rebootMs = 4_000;

const addressOf = (name: string): string => `10.77.0.${machineNames.indexOf(name) + 1}`;

export function simulatedYaml(ports: { web: number; shop: number }): string {
  const cluster = (name: "web" | "shop", vip: string): string => `
  ${name}:
    vips: [${vip}/24]
    heartbeat: metal
    hosts: { ${members[name].map((host, index) => `${host}: { id: ${index + 1}, dedicatedIp: ${addressOf(host)}/24 }`).join(", ")} }
    rules:
      http: { ports: ${ports[name]}, protocol: tcp, affinity: none }`;
  return `version: 1
wlbs:${cluster("web", "10.77.0.100")}${cluster("shop", "10.77.0.101")}
mscs:
  data:
    nodes: [db-1, db-2]
    tokenMs: 1000
    witness: witness-1
    fencing: { agent: fence_ipmilan, parameters: { passwd_script: /etc/ipmi }, nodes: { db-1: { ip: 10.77.9.1 }, db-2: { ip: 10.77.9.2 } } }
    groups:
      sql:
        resources:
          ip: { type: ipAddress, address: 10.77.0.50/24 }
`;
}

export interface SimulatedFleet {
  clock: Clock;
  machines: Map<string, SimulatedMachine>;
  /** Called before a command takes effect. `verb` is `bundle` for a policy. */
  onTouch(machine: SimulatedMachine, verb: string): void;
}

export class SimulatedMachine extends FakeAgent {
  /** A stopped host or a paused node. */
  isStopped = false;
  /** Its server or its keepalived has failed. */
  isBroken = false;
  release = oldRelease;
  installed: InventoryReport["installed"];
  /** The IDs of the hosts that have missed a release, as the controller last named them. */
  behindHosts: number[] = [];
  /** Its release script. Null if it has none. */
  script: ((call: ReleaseCall) => "done" | "failed") | null = () => "done";
  settingsId: string | undefined;
  /** The log of every unit. */
  journal: object[] = [];
  /** Restarts its application with these settings. */
  restart: (application: Application | undefined) => "done" | "failed" = () => "done";
  /** Replaces the state of its updates. With `silent`, it gives none. */
  updateState: "running" | "silent" | null = null;
  /** Whether a worker's unit has crashed after running for this long. */
  hasWorkerCrashed: (afterMs: number) => boolean = () => false;
  #workerSince: number | null = null;
  readonly #fleet: SimulatedFleet;
  readonly #updates = new Map<string | undefined, "done" | "failed">();
  #reported = "";
  #boots = 0;
  #upAt = 0;

  constructor(name: string, baseUrl: string, fleet: SimulatedFleet) {
    const identity = { machineId: `machine-${name}`, address: addressOf(name) };
    super({ baseUrl, ...identity });
    this.#fleet = fleet;
    this.speaker = { ...identity, hostname: name, instance: `instance-${name}`, controller: baseUrl };
    this.answer = (command) => this.#obey(command);
  }

  get isWorking(): boolean {
    return !this.isStopped && !this.isBroken && !this.#isRebooting;
  }

  /** The machines of its service, including itself. */
  get team(): SimulatedMachine[] {
    const names = Object.values(members).find((each) => each.includes(this.name)) ?? [];
    return names.flatMap((name) => this.#fleet.machines.get(name) ?? []);
  }

  override send(frame: ToController): void {
    if (frame.type === "bundleResult") this.#fleet.onTouch(this, "bundle");
    super.send(frame.type === "status" ? { ...frame, at: this.#fleet.clock.nowMs() } : frame);
  }

  override get inventory(): FakeAgent["inventory"] {
    const { release, installed, settingsId } = this;
    const inventory = {
      ...super.inventory,
      release,
      ...(installed && { installed }),
      ...(settingsId && { settingsId }),
    };
    if (!members.lb.includes(this.name)) return inventory;
    const state = this.isWorking ? "running" : "enabled";
    return {
      ...inventory,
      addresses: [...inventory.addresses, ...(this.#owner === this ? [keepalivedVip] : [])],
      keepalived: { state, units: ["keepalived.service"], vips: [keepalivedVip.address], otherAddresses: [] },
    };
  }

  override report(): void {
    if (!this.isWelcome) return;
    const inventory = JSON.stringify(this.inventory);
    if (inventory !== this.#reported) this.reportInventory();
    this.#reported = inventory;
    const policy = this.bundles.find(({ generation }) => generation === this.generation)?.policy;
    if (policy?.service === "wlbs") this.#reportHost(policy.wlbs.cluster, policy.wlbs.workers);
    else if (policy?.service === "mscs") this.#reportPair();
    else if (policy?.service === "witness")
      this.status = { service: "witness", witness: { running: true, lastError: null } };
    else super.report();
  }

  get #isRebooting(): boolean {
    return this.#fleet.clock.nowMs() < this.#upAt;
  }

  get #owner(): SimulatedMachine | undefined {
    return this.team.find(({ isWorking }) => isWorking);
  }

  /** The first started host has the workers. */
  #workerViews(workers: readonly WorkerPolicy[]): WorkerView[] {
    const now = this.#fleet.clock.nowMs();
    const owner = this.team.find(({ isStopped }) => !isStopped)?.name ?? null;
    this.#workerSince = owner === this.name ? (this.#workerSince ?? now) : null;
    const hasCrashed = this.#workerSince !== null && this.hasWorkerCrashed(now - this.#workerSince);
    const phase = owner !== this.name ? "standby" : hasCrashed ? "starting" : "running";
    return workers.map(({ name, unit }) => ({
      name,
      unit,
      state: "enabled",
      phase,
      owner,
      ...(hasCrashed && { failure: { cause: "exited", text: `${unit} exited with status 1` } }),
    }));
  }

  #reportHost(cluster: string, workers: readonly WorkerPolicy[] = []): void {
    const { team } = this;
    const ownedCount = this.isWorking ? 4096 / team.filter(({ isWorking }) => isWorking).length : 0;
    this.status = wlbsStatus({
      cluster,
      hostId: team.indexOf(this) + 1,
      state: this.isStopped ? "stopped" : "converged",
      ...(this.behindHosts.length > 0 && { behindHosts: this.behindHosts }),
      isDefaultHost: team.find(({ isStopped }) => !isStopped) === this,
      rules: [ruleView({ ownedCount, health: this.isBroken || this.#isRebooting ? "failing" : "healthy" })],
      ...(workers.length > 0 && { workers: this.#workerViews(workers) }),
      members: team.flatMap(({ name, isStopped }, index) =>
        isStopped ? [] : memberView(index + 1, { node: name }),
      ),
    });
  }

  #reportPair(): void {
    const nodes = this.team.map(({ name, isWorking }) =>
      !isWorking
        ? ({ name, state: "paused", pause: "drain" } as const)
        : ({ name, state: "up", pause: null } as const),
    );
    const groups = [sampleGroupView({ name: "sql", owner: this.#owner?.name ?? null, resources: [] })];
    this.status = mscsStatus(this.name, { nodes, groups });
  }

  #runScript(call: ReleaseCall): "done" | "failed" {
    const { phase, cluster, version } = call;
    this.#fleet.onTouch(this, phase);
    const state = this.script?.(call) ?? "failed";
    const unfinished = { cluster, version: this.installed?.version ?? null, unfinished: version };
    if (phase === "install")
      this.installed = state === "done" ? { cluster, version, unfinished: null } : unfinished;
    return state;
  }

  #restartApplication(): "done" | "failed" {
    const policy = this.bundles.find(({ generation }) => generation === this.generation)?.policy;
    const application = policy?.service === "wlbs" ? policy.wlbs.application : undefined;
    this.#fleet.onTouch(this, "install");
    const state = this.restart(application);
    this.settingsId = state === "done" ? settingsId(application) : pendingSettings;
    return state;
  }

  #obey({ verb, args }: Command): CommandResult {
    const ok = { code: "ok", message: "" } as const;
    if (verb === "patch.status") {
      if (this.#isRebooting) return { code: "failed", message: "Rebooting." };
      if (this.updateState === "silent") return { code: "failed", message: "systemd does not respond." };
      const result = this.#updates.get(args["id"]);
      const state = result ? (this.updateState ?? result) : "absent";
      const output = state === "failed" ? "unpacking\nno such file\n" : "";
      return {
        ...ok,
        data: { bootId: `${this.#boots}`, state, failure: null, reboot: { state: "required" }, output },
      };
    }
    if (verb === "patch.check" && args["update"] === "release" && !this.script)
      return { code: "refused", message: "/etc/bulkhead/release does not exist." };
    if (verb === "node.logs") return { ...ok, data: { entries: this.journal, hasMore: false } };
    const order = verb === "mscs.order" ? (JSON.parse(args["order"] ?? "") as PairCommand) : null;
    const target = (order && this.#fleet.machines.get(order.object.name)) ?? this;
    const action = order ? `mscs.${order.verb}` : verb;
    this.#fleet.onTouch(target, action);
    if (["wlbs.drainstop", "wlbs.stop", "mscs.pause"].includes(action)) target.isStopped = true;
    if (["wlbs.start", "mscs.resume"].includes(action)) target.isStopped = false;
    if (verb === "wlbs.behind")
      this.behindHosts = (args["hostIds"] ?? "").split(",").filter(Boolean).map(Number);
    if (verb === "node.update") this.release = newRelease();
    if (verb === "patch.start") this.#updates.set(args["id"], "done");
    if (verb === "patch.release" && args["restart"] && !this.#updates.has(args["id"]))
      this.#updates.set(args["id"], this.#restartApplication());
    if (verb === "patch.release" && !this.#updates.has(args["id"]))
      this.#updates.set(args["id"], this.#runScript(JSON.parse(args["call"] ?? "") as ReleaseCall));
    if (verb === "patch.reboot" && args["bootId"] === `${this.#boots}`)
      [this.#boots, this.#upAt] = [this.#boots + 1, this.#fleet.clock.nowMs() + rebootMs];
    for (const machine of this.team) machine.report();
    return ok;
  }
}
