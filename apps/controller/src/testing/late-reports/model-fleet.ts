/** Six model machines and a controller, with the faults that a seed chooses for their links. */
import type { Service } from "@bulkhead/core/services";
import type { JobRow } from "@bulkhead/db";
import { fleetYaml, nodeNames } from "../fleet-file.ts";
import { type ModelController, startModelController } from "./controller.ts";
import { ModelAgent } from "./model-agent.ts";
import { hostNames, ModelCluster } from "./model-cluster.ts";
import { ModelPair } from "./model-pair.ts";
import type { World } from "./world.ts";

/**
 * `released`: agents without stamps, on good links. `late`: links stall, and healthy work must still succeed. `rough`: links also
 * drop, so work may fail, but no result may be false.
 */
export type Weather = "released" | "late" | "rough";

export const modelYaml = (probePath = "/ok"): string =>
  fleetYaml()
    .replace("affinity: none }", `affinity: none, probe: { http: { path: ${probePath} } } }`)
    .replace(/ +(disk|db): .*\n/g, "")
    .replace("        resources:", "        outsideCheck: { port: 5432 }\n$&");

export class ModelFleet {
  readonly world: World;
  readonly weather: Weather;
  readonly pair: ModelPair;
  readonly cluster: ModelCluster;
  controller!: ModelController;
  readonly #agents = new Map<string, ModelAgent>();

  constructor(world: World, weather: Weather) {
    this.world = world;
    this.weather = weather;
    this.pair = new ModelPair(world);
    this.cluster = new ModelCluster(world);
    const serves = (address: string): boolean =>
      (address.endsWith(".100") ? this.cluster : this.pair).isServing;
    for (const name of nodeNames) {
      const tier = hostNames.some((host) => host === name) ? this.cluster : this.pair;
      this.#agents.set(
        name,
        new ModelAgent(name, { world, tier, serves, isReleased: weather === "released" }),
      );
    }
  }

  /** Resolves when every service is up, and has passed its outside checks. */
  async start(): Promise<void> {
    this.controller = await startModelController(this.world, this.#agents, modelYaml());
    const { monitor, snapshots } = this.controller;
    monitor.onChange.add(({ id, service }) =>
      this.world.log(
        `shown: ${id} is ${service?.state}${service?.isPlanned ? " as planned" : ""}: ${service?.reason}`,
      ),
    );
    for (const agent of this.#agents.values()) agent.boot();
    await this.world.until(
      () =>
        monitor.list().every(({ state, outside }) => state === "up" && outside?.state === "passing") &&
        snapshots.now().mscs.every(({ protection }) => protection.isProtected),
    );
  }

  agent(name: string): ModelAgent {
    const agent = this.#agents.get(name);
    if (!agent) throw new Error(`There is no machine ${name}.`);
    return agent;
  }

  service(id: "data/sql" | "web/http"): Service {
    const service = this.controller.monitor.list().find((each) => each.id === id);
    if (!service) throw new Error(`There is no service ${id}.`);
    return service;
  }

  /** The nodes that are shown with a share of the service's clients. */
  shownOn(id: "data/sql" | "web/http"): string[] {
    return this.service(id).nodes.flatMap(({ node, share }) => (share > 0 ? node : []));
  }

  /** From now on, one of these links has a fault every few seconds. */
  async disturb(nodes: readonly string[]): Promise<void> {
    const { random } = this.world;
    while (this.weather !== "released") {
      await this.world.sleep(0, 5_000);
      const node = random.pick(nodes);
      if (this.weather === "rough" && random.chance(0.3))
        await this.dropLink(node, random.between(200, 6_000));
      else this.agent(node).channel.stall(random.between(200, this.weather === "rough" ? 6_000 : 1_000));
      await this.world.sleep(1_000, 1_000);
    }
  }

  async dropLink(node: string, forMs: number): Promise<void> {
    const agent = this.agent(node);
    agent.channel.drop();
    await this.world.sleep(forMs, forMs);
    if (!agent.channel.isConnected) agent.connect();
  }

  /** The job that a request has started, once it has ended. */
  async finished(started: object): Promise<JobRow> {
    const row = "id" in started ? this.controller.runner.get(String(started.id))?.row : undefined;
    if (!row) throw new Error(`The job was not started: ${JSON.stringify(started)}`);
    await this.world.until(() => row.state !== "running");
    for (const { name, state, message } of row.steps) this.world.log(`${name}: ${state}. ${message}`);
    return row;
  }
}
