/** An agent on a model machine. Reading its state takes time, so it answers before its report can show the effect. */
import type { Depth } from "@bulkhead/core/evidence";
import type { NodePolicy } from "@bulkhead/core/plan";
import {
  type CommandResult,
  type CommandVerb,
  type InventoryReport,
  type StatusReport,
  stampedVerbs,
  statusEpoch,
  type ToController,
} from "@bulkhead/protocol";
import { Observations, silentLogger } from "@bulkhead/runtime";
import { addressOf } from "../fleet-file.ts";
import { Channel } from "./channel.ts";
import type { World } from "./world.ts";

export type Args = Record<string, string>;

/** The tier's part of an agent. */
export interface Tier {
  /** The true state, as this machine would find it now. */
  read(agent: ModelAgent): StatusReport;
  /** Resolves once its checks have seen the true state. */
  recheck(agent: ModelAgent): Promise<void>;
  obey(agent: ModelAgent, verb: CommandVerb, args: Args): Promise<CommandResult>;
  apply(agent: ModelAgent, policy: NodePolicy): void;
  onPower(agent: ModelAgent): void;
}

export interface AgentOptions {
  world: World;
  tier: Tier;
  /** It stamps nothing. */
  isReleased: boolean;
  /** Whether a connection to this address is served. */
  serves(address: string): boolean;
}

export const ok = (data?: unknown): CommandResult => ({
  code: "ok",
  message: "",
  ...(data !== undefined && { data }),
});
export const blockedText = "blocked by a firewall";

export class ModelAgent {
  readonly name: string;
  readonly channel: Channel;
  isOn = false;
  boots = 0;
  generation = 1;
  needsReboot = false;
  /** Called when an update ends. */
  onUpdate: () => void = () => {};
  /** Called with every frame that reaches the controller. */
  onFrame: (frame: ToController) => void = () => {};
  readonly #options: AgentOptions;
  readonly #updates = new Map<string | undefined, "running" | "done">();
  #status: StatusReport = { service: "none" };
  #observations: Observations | null = null;
  #reads: Promise<void> = Promise.resolve();

  constructor(name: string, options: AgentOptions) {
    this.name = name;
    this.#options = options;
    this.channel = new Channel(options.world, name);
  }

  get inventory(): InventoryReport {
    const reboot = { state: "none", reason: null } as const;
    return {
      machineId: this.name,
      hostname: this.name,
      agentVersion: "0.6.0",
      kernel: "6.1",
      system: { name: "Model", bootId: `boot-${this.boots}`, bootedAt: 1, reboot },
      addresses: [{ interface: "eth0", address: addressOf(this.name), prefixLength: 24 }],
      servicesSeen: [],
    };
  }

  boot(): void {
    const { world, tier, isReleased } = this.#options;
    const boot = ++this.boots;
    this.isOn = true;
    this.#status = { service: "none" };
    tier.onPower(this);
    this.#observations = isReleased
      ? null
      : new Observations({
          boot: `${this.name}-${boot}`,
          clock: world.clock,
          log: silentLogger,
          generation: () => this.generation,
          read: () => this.#read(),
          epoch: () => statusEpoch(this.#status),
          onObserved: () => this.#report(),
        });
    this.connect();
    void this.#poll(boot);
  }

  connect(): void {
    if (!this.isOn) return;
    this.channel.connect();
    this.#send({ type: "inventory", inventory: this.inventory });
    this.#report();
  }

  /** The controller notices only when the link times out, and what was sent before may still arrive. */
  losePower(bootsAfterMs: number): void {
    const { world, tier } = this.#options;
    const { boots } = this;
    world.log(`${this.name} loses power`);
    this.isOn = false;
    this.#observations?.stop();
    tier.onPower(this);
    world.clock.after(15_000, () => boots === this.boots && this.channel.drop());
    world.clock.after(bootsAfterMs, () => this.boot());
  }

  async command(id: string, verb: CommandVerb, args: Args): Promise<void> {
    const { boots } = this;
    if (!this.isOn) return;
    const result = await this.#obey(verb, args);
    if (boots !== this.boots) return;
    const stamp = stampedVerbs.includes(verb) && this.#observations?.next();
    if (!this.#observations && stampedVerbs.includes(verb)) await this.#read();
    this.#send({ type: "commandResult", id, result: { ...result, ...(stamp && { stamp }) } });
  }

  async offer(generation: number, policy: NodePolicy): Promise<void> {
    const { world, tier } = this.#options;
    await world.sleep(50, 500);
    tier.apply(this, policy);
    this.generation = generation;
    const stamp = this.#observations?.next();
    if (!stamp) await this.#read();
    this.#send({ type: "bundleResult", generation, accepted: true, refusal: null, ...(stamp && { stamp }) });
  }

  async #obey(verb: CommandVerb, args: Args): Promise<CommandResult> {
    const { world, tier, serves } = this.#options;
    const bootId = `boot-${this.boots}`;
    switch (verb) {
      case "node.observe":
        if ((args["depth"] as Depth) === "health") await tier.recheck(this);
        return ok();
      case "outside.check": {
        const checks = JSON.parse(args["checks"] ?? "") as { address: string }[];
        const seen = { source: addressOf(this.name), ms: 1 };
        return ok(
          checks.map(({ address }) =>
            serves(address)
              ? { ...seen, outcome: "passed", text: "connection accepted", isConnected: true }
              : { ...seen, outcome: "failed", text: blockedText, isConnected: false },
          ),
        );
      }
      case "patch.check":
        return ok();
      case "patch.start":
        if (this.#updates.has(args["id"])) return ok();
        this.#updates.set(args["id"], "running");
        void world.sleep(500, 3_000).then(() => {
          this.#updates.set(args["id"], "done");
          this.onUpdate();
        });
        return ok();
      case "patch.status": {
        const reboot = { state: this.needsReboot ? "required" : "none" };
        const state = this.#updates.get(args["id"]) ?? "absent";
        return ok({ bootId, state, failure: null, reboot, output: "" });
      }
      case "patch.reboot":
        if (args["bootId"] === bootId)
          world.clock.after(200, () => this.isOn && this.losePower(world.random.between(3_000, 20_000)));
        return ok();
      default:
        return await tier.obey(this, verb, args);
    }
  }

  async #poll(boot: number): Promise<void> {
    while (this.isOn && this.boots === boot) {
      await this.#read();
      this.#report();
      await this.#options.world.sleep(200, 500);
    }
  }

  /** Reads are serialized, and each shows the state at its beginning. */
  #read(): Promise<void> {
    const { world, tier } = this.#options;
    this.#reads = this.#reads.then(async () => {
      const [found, { boots }] = [tier.read(this), this];
      await world.sleep(20, 600);
      if (boots === this.boots) this.#status = found;
    });
    return this.#reads;
  }

  #report(): void {
    const stamp = this.#observations?.latest;
    const at = this.#options.world.clock.nowMs();
    this.#send({ type: "status", at, status: this.#status, ...(stamp && { stamp }) });
  }

  #send(frame: ToController): void {
    if (this.isOn) this.channel.send("up", () => this.onFrame(frame));
  }
}
