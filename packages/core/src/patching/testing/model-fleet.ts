/** A model of three hosts, a pair and a witness that obeys a patch run's commands, on a simulated clock. */

import { render, verbatim } from "../../fleet/index.ts";
import type { ClusterView, MscsGroup } from "../../mscs/index.ts";
import type { NodeHealth, Service } from "../../services/index.ts";
import { advance } from "../advance.ts";
import type { Machine, PairState, PatchFleet, Standing } from "../fleet.ts";
import {
  type Action,
  type Decision,
  emptyWatch,
  needsReport,
  type Progress,
  type Reply,
  type UpdateReport,
} from "../progress.ts";
import { defaultSettings, type PatchSettings } from "../request.ts";

interface ModelNode {
  standing: Standing;
  /** Offline until this time. */
  offUntil: number;
  isBroken: boolean;
  /** Its own checks pass, but its clients fail. */
  isFirewalled: boolean;
  boots: number;
  updateEndsAt: number | null;
  connections: number;
}

const members = { web: ["web-1", "web-2", "web-3"], data: ["db-1", "db-2", "witness-1"] };
const pairNodes = ["db-1", "db-2"];

export class ModelFleet {
  /** How long the replicas on a resumed node need. */
  catchUpMs = 0;
  #caughtUpAt = 0;
  outsideMs = 0;
  /** The hosts that no outside check has reached. Null if none runs. */
  uncovered: string[] | null = null;
  #checkedAt = 0;
  now = 0;
  owners: Record<string, string> = { sql: "db-1", queue: "db-2" };
  moves = 0;
  updateMs = 20_000;
  rebootMs = 40_000;
  result: UpdateReport["state"] = "done";
  pendingReboot: UpdateReport["reboot"]["state"] = "required";
  /** Overrides parts of every update report. */
  reported: Partial<UpdateReport> = {};
  /** A node whose observations never arrive. */
  unconfirmed: string | null = null;
  /** Called when a node runs its health checks on request. */
  onHealthCheck: (others: readonly string[]) => void = () => {};
  /** Null for the first machine of a job. */
  known: string[] | null = [];
  isCanceled = false;
  isFinished = false;
  /** Every action that changed something, such as `patch.start web-1`. */
  readonly actions: string[] = [];
  readonly taken = new Map<string, string>();
  progress: Progress | null = null;
  /** A drill replaces these two. */
  advance = advance;
  onSend: (action: Action, group?: string) => void = () => {};
  readonly #nodes = new Map<string, ModelNode>();

  node(name: string): ModelNode {
    const fresh = {
      standing: "serving",
      offUntil: 0,
      isBroken: false,
      isFirewalled: false,
      boots: 0,
      updateEndsAt: null,
    } as const;
    const node = this.#nodes.get(name) ?? { ...fresh, connections: 0 };
    this.#nodes.set(name, node);
    return node;
  }

  machines(): Machine[] {
    return Object.values(members).flatMap((names) => names.map((name) => this.machine(name)));
  }

  machine(name: string): Machine {
    const cluster = name.startsWith("web") ? "web" : "data";
    const { standing, isBroken, connections } = this.node(name);
    return {
      name,
      role: cluster === "web" ? "wlbs" : pairNodes.includes(name) ? "mscs" : "witness",
      clusters: [cluster],
      peers: members[cluster].filter((peer) => peer !== name),
      isReporting: this.#isOn(name),
      bootId: this.#isOn(name) ? `${this.node(name).boots}` : null,
      hasForeignPair: false,
      machineId: name,
      keepalived: [],
      operation: null,
      standing: this.#isOn(name) ? standing : "unknown",
      openConnections: connections,
      defects: isBroken ? { server: verbatim(`${name} has no server.`) } : {},
    };
  }

  fleet(): PatchFleet {
    const groups = Object.entries(this.owners).map(([name, owner]) =>
      this.#service(`data/${name}`, pairNodes, [owner]),
    );
    return {
      services: [this.#service("web/http", members.web, members.web), ...groups],
      clusters: Object.keys(members),
      pairs: [this.#pair()],
      taken: this.taken,
      machine: (name) => this.machine(name),
    };
  }

  /** Drives one machine as the controller does. `each` runs before every turn, and restarts the controller by returning true. */
  run(
    name: string,
    change: Partial<PatchSettings> = {},
    each: (progress: Progress | null) => boolean | void = () => {},
  ): Omit<Extract<Decision, { kind: "end" }>, "message"> & { message: string } {
    const fixed = {
      settings: { ...defaultSettings, ...change },
      clusters: ["web", "data"],
      known: this.known,
    };
    let [watch, watchedSince] = [emptyWatch, this.now];
    for (let turns = 0; turns < 10_000; turns += 1) {
      if (each(this.progress)) [watch, watchedSince] = [emptyWatch, this.now];
      const { now, isCanceled, isFinished, progress } = this;
      const report = needsReport(progress) ? this.#report(name) : null;
      const live = { fleet: this.fleet(), machine: this.machine(name), now, watchedSince };
      const flags = { isCanceled, isFinished, isHeld: isCanceled };
      const next = this.advance(progress, { ...fixed, ...live, ...flags, watch: { ...watch, report } });
      const { decision } = next;
      watch = next.watch;
      if (decision.kind === "end") {
        if (decision.state !== "pending") this.#store(name, null);
        return { ...decision, message: render(decision.message) };
      }
      if (decision.kind === "store")
        this.#store(name, JSON.parse(JSON.stringify(decision.progress)) as Progress);
      else if (decision.kind === "send") watch = { ...watch, reply: this.#obey(name, decision) };
      else {
        this.#tick();
        const { observe: depth } = decision;
        const missing = this.unconfirmed ?? (this.#isOn(name) ? null : name);
        if (depth && depth !== "state") this.onHealthCheck(decision.alsoProbe ?? []);
        if (depth) watch = { ...watch, observation: { since: now, depth, missing } };
      }
    }
    throw new Error(`The run never ended: ${JSON.stringify(this.progress)}`);
  }

  #store(name: string, progress: Progress | null): void {
    this.progress = progress;
    if (progress) this.taken.set(name, "patch run 1");
    else this.taken.delete(name);
  }

  #tick(): void {
    this.now += 1_000;
    for (const node of this.#nodes.values()) {
      if (node.standing !== "draining") continue;
      if (node.connections === 0) node.standing = "out";
      else node.connections -= 1;
    }
  }

  #obey(name: string, { action, group: moved }: { action: Action; group?: string }): Reply {
    const node = this.node(name);
    const before = JSON.stringify(node);
    const peer = pairNodes.find((other) => other !== name) ?? "";
    this.onSend(action, moved);
    if (action === "patch.start") node.updateEndsAt ??= this.now + this.updateMs;
    if (action === "patch.reboot") [node.boots, node.offUntil] = [node.boots + 1, this.now + this.rebootMs];
    if (action === "wlbs.drainstop" || action === "mscs.pause") node.standing = "draining";
    if (action === "wlbs.start" || action === "mscs.resume") node.standing = "serving";
    if (action === "wlbs.start") this.#checkedAt = this.now + this.outsideMs;
    if (action === "mscs.resume") this.#caughtUpAt = this.now + this.catchUpMs;
    if (action === "wlbs.resume") node.standing = "out";
    if (action === "wlbs.suspend") node.standing = "suspended";
    for (const group of action === "mscs.pause" ? this.#groupsOn(name) : []) {
      this.owners[group] = peer;
      this.moves += 1;
    }
    if (JSON.stringify(node) !== before) this.actions.push(`${action} ${name}`);
    return { action, group: moved, at: this.now, outcome: "accepted", message: verbatim("") };
  }

  #report(name: string): UpdateReport | null {
    const { boots, updateEndsAt } = this.node(name);
    const state = updateEndsAt === null ? "absent" : this.now < updateEndsAt ? "running" : this.result;
    const failure = state === "failed" ? "apt-get exited with code 100." : null;
    return this.#isOn(name)
      ? {
          bootId: `${boots}`,
          state,
          failure,
          reboot: { state: this.pendingReboot },
          ...this.reported,
        }
      : null;
  }

  #isOn(name: string): boolean {
    return this.now >= this.node(name).offUntil;
  }

  #groupsOn(node: string): string[] {
    return Object.keys(this.owners).filter((group) => this.owners[group] === node);
  }

  #health(name: string): NodeHealth {
    const { standing, isBroken } = this.node(name);
    return standing !== "serving" ? "off" : !this.#isOn(name) ? "lost" : isBroken ? "fails" : "works";
  }

  #service(id: string, names: string[], owners: string[]): Service {
    const [cluster = "", name = ""] = id.split("/");
    const nodes = names.map((node) => {
      const health = this.#health(node);
      return { node, health, share: Number(health === "works" && owners.includes(node)), detail: health };
    });
    const isUp = nodes.some(({ share }) => share > 0);
    const isOff = nodes.every(({ health }) => health === "off");
    const identity = { id, cluster, name, title: name, tier: cluster === "web" ? "wlbs" : "mscs" } as const;
    const state = isUp ? "up" : isOff ? "off" : "down";
    const status = { state, cause: "serving", reason: "as modeled", fix: null, isPlanned: isOff } as const;
    const service = {
      ...identity,
      ...status,
      affectsClients: state === "down",
      since: 0,
      isNew: false,
      nodes,
    };
    return this.#withFirewalls(service);
  }

  /** The observers need `outsideMs` for a verdict on a node that has begun to serve. */
  #withFirewalls(service: Service): Service {
    if (this.now < this.#checkedAt)
      return { ...service, outside: { state: "pending", uncovered: [], hint: null } };
    const nodes = service.nodes.map((one) =>
      one.share > 0 && this.node(one.node).isFirewalled ? { ...one, health: "fails" as const } : one,
    );
    const outside = this.uncovered && { state: "passing" as const, uncovered: this.uncovered, hint: null };
    if (nodes.every((one, index) => one === service.nodes[index]))
      return { ...service, ...(outside && { outside }) };
    return { ...service, nodes, state: "degraded", cause: "outside-check", affectsClients: true };
  }

  #pair(): PairState {
    const nodes = pairNodes.map((name) => {
      const isPaused = this.node(name).standing !== "serving";
      return {
        name,
        state: !this.#isOn(name) ? "down" : isPaused ? "paused" : "up",
        pause: isPaused ? "drain" : null,
      };
    });
    const votes = this.#health("witness-1") === "works";
    const why = [
      ...nodes.filter(({ state }) => state !== "up").map(({ name, state }) => `${name} is ${state}`),
      ...(this.now < this.#caughtUpAt ? ["A replica is catching up"] : []),
      ...(votes ? [] : ["Witness witness-1 is not voting"]),
    ];
    const groups = Object.entries(this.owners).map(([name, owner]) => ({
      name,
      owner,
      resources: [],
      failover: { threshold: 10 },
    }));
    return {
      name: "data",
      nodes,
      witness: { node: "witness-1" },
      groups: groups as unknown as MscsGroup[],
      view: { hasQuorum: true, witness: { votes }, nodes, groups } as unknown as ClusterView,
      protection: { isProtected: why.length === 0, why, warnings: [] },
    };
  }
}
