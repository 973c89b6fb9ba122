/** The views that the nodes of a pair would get while a group moves or a node is lost. It schedules nothing, unlike Pacemaker. */
import type { ClusterView, FenceReport, PairCommand, PairOperation } from "@bulkhead/core/mscs";
import {
  sampleGroupView,
  samplePairStatus,
  sampleResourceView,
  sampleView,
} from "@bulkhead/core/mscs/testing/sample";
import type { NodePolicy } from "@bulkhead/core/plan";
import type { CommandResult, CommandVerb, StatusReport } from "@bulkhead/protocol";
import { type Args, type ModelAgent, ok, type Tier } from "./model-agent.ts";
import type { World } from "./world.ts";

export const pairNodes = ["db-1", "db-2"] as const;
const otherNode = (node: string): string => (node === "db-1" ? "db-2" : "db-1");

export class ModelPair implements Tier {
  owner = "db-1";
  isMoving = false;
  readonly paused = new Set<string>();
  /** Clients cannot reach the group on this node. */
  firewalled: string | null = null;
  /** An old failure on record makes a move without a known cause look like a failover. */
  failCount = 0;
  shortestMoveMs = 500;
  /** Called when the group begins to move, with the node that runs the command. */
  onMove: (node: string) => void = () => {};
  onFence: (node: string) => void = () => {};
  readonly #world: World;
  readonly #agents = new Map<string, ModelAgent>();
  /** Each node's state, as the members see it. */
  readonly #members = new Map<string, "up" | "unclean" | "down">(pairNodes.map((node) => [node, "up"]));
  readonly #acts = new Map<string, PairOperation[]>();
  readonly #fences = new Map<string | undefined, FenceReport["state"]>();
  #groups = ["sql"];
  #dc = "db-1";
  #epoch = { configuration: 5, updates: 0 };

  constructor(world: World) {
    this.#world = world;
  }

  get isServing(): boolean {
    return !this.isMoving && this.owner !== this.firewalled && this.#agents.get(this.owner)?.isOn === true;
  }

  read({ name }: ModelAgent): StatusReport {
    if (!pairNodes.some((node) => node === name))
      return { service: "witness", witness: { running: true, lastError: null } };
    const readiness = { lacks: [], services: [], mentions: [] };
    const status = samplePairStatus(name, this.#view(name));
    return { service: "mscs", mscs: { ...status, readiness, acts: this.#acts.get(name) ?? [] } };
  }

  recheck(): Promise<void> {
    return this.#world.sleep(100, 2_000);
  }

  apply(_agent: ModelAgent, policy: NodePolicy): void {
    if (policy.service !== "mscs" || policy.mscs.groups.length === this.#groups.length) return;
    this.#groups = policy.mscs.groups.map(({ name }) => name);
    this.#reconfigure();
  }

  onPower(agent: ModelAgent): void {
    const { name, isOn, boots } = agent;
    this.#agents.set(name, agent);
    if (!this.#members.has(name) || (isOn && boots === 1)) return;
    this.#acts.delete(name);
    void (isOn ? this.#join(name) : this.#lose(name));
  }

  async obey({ name }: ModelAgent, verb: CommandVerb, args: Args): Promise<CommandResult> {
    if (verb === "mscs.wiring") return ok({ identities: [], targets: [] });
    if (verb === "mscs.fence") {
      if (args["target"] && !this.#fences.has(args["id"])) void this.#fence(args["id"], args["target"]);
      return ok({ state: this.#fences.get(args["id"]) ?? "absent", failedDevices: [], error: "" });
    }
    if (verb !== "mscs.order") return ok();
    const id = args["id"] ?? "";
    const finished = this.operate(name, id, JSON.parse(args["order"] ?? "") as PairCommand);
    if (args["wait"] === "true") await finished;
    return ok(this.#acts.get(name)?.find((act) => act.id === id));
  }

  /** Runs a command on this node. */
  async operate(node: string, id: string, order: PairCommand): Promise<void> {
    const world = this.#world;
    const put = (act: PairOperation): unknown =>
      this.#acts.set(node, [act, ...(this.#acts.get(node) ?? []).filter((each) => each.id !== id)]);
    const startedAt = world.clock.nowMs();
    const act = { id, order, by: "admin", startedAt, deadlineAt: startedAt + 600_000, message: "" };
    put({ ...act, state: "running", endedAt: null, steps: [] });
    world.log(`${node} runs ${order.verb} ${order.object.name}`);
    await world.sleep(50, 400);
    if (order.verb === "pause") this.paused.add(order.object.name);
    if (order.verb === "resume") this.paused.delete(order.object.name);
    this.#reconfigure();
    const to =
      order.verb === "move" ? order.to : this.paused.has(this.owner) ? otherNode(this.owner) : this.owner;
    if (to !== this.owner) {
      this.onMove(node);
      await this.#moveTo(to ?? otherNode(this.owner));
    }
    const endedAt = world.clock.nowMs();
    put({ ...act, state: "done", endedAt, steps: [{ at: endedAt, text: order.verb }] });
  }

  async #moveTo(node: string): Promise<void> {
    this.isMoving = true;
    this.#epoch.updates += 1;
    await this.#world.sleep(this.shortestMoveMs, 9_000);
    [this.isMoving, this.owner] = [false, node];
    this.#epoch.updates += 1;
    this.#world.log(`sql runs on ${node}`);
  }

  async #fence(id: string | undefined, target: string): Promise<void> {
    this.#fences.set(id, "running");
    await this.#world.sleep(100, 1_000);
    this.#agents.get(target)?.losePower(this.#world.random.between(2_000, 12_000));
    this.onFence(otherNode(target));
    await this.#world.sleep(100, 3_000);
    this.#fences.set(id, "done");
  }

  /** The epoch stands still until the survivor has fenced the node. */
  async #lose(node: string): Promise<void> {
    await this.#world.sleep(500, 1_000);
    this.#members.set(node, "unclean");
    await this.#world.sleep(500, 1_000);
    this.#members.set(node, "down");
    this.#dc = otherNode(node);
    this.#epoch.updates += 1;
    if (this.owner === node) await this.#moveTo(this.#dc);
  }

  async #join(node: string): Promise<void> {
    await this.#world.sleep(1_000, 4_000);
    this.#members.set(node, "up");
    this.#epoch.updates += 1;
    this.#world.log(`${node} has joined`);
  }

  #reconfigure(): void {
    this.#epoch = { configuration: this.#epoch.configuration + 1, updates: 0 };
  }

  /** A node that has not joined yet sees its peer as lost. */
  #view(from: string): ClusterView {
    const isMember = this.#members.get(from) === "up";
    const nodes = pairNodes.map((name) => {
      const seen = isMember ? (this.#members.get(name) ?? "down") : name === from ? "up" : "unclean";
      const isPaused = this.paused.has(name);
      return {
        name,
        state: seen === "up" && isPaused ? "paused" : seen,
        pause: isPaused ? "drain" : null,
      } as const;
    });
    const isUnknown = !isMember || this.#members.get(this.owner) === "unclean";
    const state = isUnknown ? "unknown" : this.isMoving ? "pending" : "online";
    const { owner, failCount } = this;
    const groups = this.#groups.map((name) =>
      sampleGroupView({ name, state, owner, resources: [sampleResourceView({ state, owner, failCount })] }),
    );
    const cibEpoch = isMember ? `0.${this.#epoch.configuration}.${this.#epoch.updates}` : "0.1.0";
    return sampleView({ nodes, groups, cibEpoch, hasQuorum: isMember, dc: isMember ? this.#dc : null });
  }
}
