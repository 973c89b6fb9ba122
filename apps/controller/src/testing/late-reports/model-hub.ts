/** Stands in for `AgentHub`: the same commands and reports, over simulated channels and without a handshake. */
import type { NodePolicy } from "@bulkhead/core/plan";
import type { CommandResult, CommandVerb, StatusReport, ToController } from "@bulkhead/protocol";
import type { Base } from "../../base/feature.ts";
import { Hook } from "../../base/hook.ts";
import type { BundleResult } from "../../features/nodes/links/hub.ts";
import { offlineResult, PendingCommands } from "../../features/nodes/links/pending-commands.ts";
import type { Args, ModelAgent } from "./model-agent.ts";

export class ModelHub {
  readonly onStatus = new Hook<[node: string, status: StatusReport]>();
  readonly onBundleResult = new Hook<[result: BundleResult]>();
  readonly #base: Pick<Base, "live" | "clock">;
  readonly #agents: ReadonlyMap<string, ModelAgent>;
  readonly #commands: PendingCommands;
  readonly #generations = new Map<string, number>();

  constructor(base: Pick<Base, "live" | "clock">, agents: ReadonlyMap<string, ModelAgent>) {
    this.#base = base;
    this.#agents = agents;
    this.#commands = new PendingCommands(base.clock);
    for (const [node, agent] of agents) {
      agent.onFrame = (frame) => this.#frame(node, frame);
      agent.channel.onConnect = () => {
        this.#generations.set(node, agent.generation);
        base.live.online(node);
      };
      agent.channel.onClose = () => {
        this.#commands.abandon(node);
        base.live.offline(node);
      };
    }
  }

  isOnline(node: string): boolean {
    return this.#agents.get(node)?.channel.isConnected ?? false;
  }

  appliedGeneration(node: string): number | null {
    return this.isOnline(node) ? (this.#generations.get(node) ?? null) : null;
  }

  ping(node: string): Promise<boolean> {
    return new Promise((resolve) =>
      this.#send(node, ({ isOn, channel }) => isOn && channel.send("up", () => resolve(true))),
    );
  }

  async command(order: {
    node: string;
    verb: CommandVerb;
    args: Args;
    timeoutMs: number;
  }): Promise<CommandResult> {
    const { node, verb, args, timeoutMs } = order;
    if (!this.isOnline(node)) return offlineResult(node);
    return await this.#commands.run(node, timeoutMs, (id) =>
      this.#send(node, (agent) => agent.command(id, verb, args)),
    );
  }

  /** The envelope is the plain policy. */
  pushBundle(node: string, { generation, policy }: { generation: number; policy: NodePolicy }): boolean {
    return this.#send(node, (agent) => agent.offer(generation, policy));
  }

  #send(node: string, deliver: (agent: ModelAgent) => unknown): boolean {
    const agent = this.#agents.get(node);
    agent?.channel.send("down", () => deliver(agent));
    return this.isOnline(node);
  }

  #frame(node: string, frame: ToController): void {
    const { live } = this.#base;
    if (frame.type === "inventory") live.inventory(node, frame.inventory);
    if (frame.type === "commandResult") this.#commands.settle(node, frame.id, frame.result);
    if (frame.type === "status") {
      live.status(node, frame.status, frame);
      this.onStatus.emit(node, frame.status);
    }
    if (frame.type === "bundleResult") {
      this.#generations.set(node, frame.generation);
      live.answeredBundle(node, frame);
      this.onBundleResult.emit({ ...frame, node });
    }
  }
}
