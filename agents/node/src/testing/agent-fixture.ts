/**
 * Fixture for tests of the running agent: a fresh root directory, a fake controller on loopback, a recording
 * service module, and the real agent between them. Use one per test.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { NodePolicy } from "@bulkhead/core/plan";
import type { InventoryReport } from "@bulkhead/protocol";
import { sampleMscsPolicy, samplePolicies } from "@bulkhead/protocol/testing/samples";
import { type DatabaseModule, silentLogger, systemClock } from "@bulkhead/runtime";
import { storeConfig } from "../base/config.ts";
import { loadIdentity } from "../base/identity.ts";
import { type NodePaths, nodePaths } from "../base/paths.ts";
import { Agent } from "../daemon/agent.ts";
import { enroll } from "../enrollment/enroll.ts";
import type { LoadDatabases } from "../modules/databases.ts";
import { loaders } from "../modules/service-modules.ts";
import { FakeController, ModuleRecorder, until } from "./fake-controller.ts";

export const machineId = "0123456789abcdef0123456789abcdef";
export const wlbsPolicy = policyOf("wlbs");
export const none = policyOf("none");

function policyOf(service: NodePolicy["service"]): NodePolicy {
  const found = samplePolicies.find((policy) => policy.service === service);
  if (!found) throw new Error(`There is no sample policy for service ${service}.`);
  return found;
}
export const wall = wlbsPolicy.wall;

/** A pair policy whose first member is the node under test. */
export const mscsForUs: NodePolicy = {
  service: "mscs",
  wall,
  mscs: {
    ...sampleMscsPolicy,
    nodes: [{ ...sampleMscsPolicy.nodes[0], node: "web-1" }, sampleMscsPolicy.nodes[1]],
  },
};

export class AgentFixture {
  readonly root = mkdtempSync(join(tmpdir(), "bulkhead-agent-"));
  readonly controller = new FakeController();
  readonly serviceModule = new ModuleRecorder();
  readonly paths: NodePaths = nodePaths(this.root);
  /** The daemons that the fake machine reports. */
  seen: InventoryReport["servicesSeen"] = [];
  releases = 0;
  /** It is loaded only if a policy or a command needs it. */
  databases: DatabaseModule | null = null;
  /** Moves the agent's monotonic clock ahead. */
  skippedMs = 0;
  readonly loadDatabases: LoadDatabases = async () => () => {
    if (this.databases === null) throw new Error("The code for databases was loaded.");
    return this.databases;
  };
  #agents: Agent[] = [];

  readonly system = {
    machineId: () => machineId,
    inventory: async (): Promise<InventoryReport> => ({
      machineId,
      hostname: "test",
      agentVersion: "0.1.0",
      kernel: "test",
      addresses: [],
      servicesSeen: this.seen,
    }),
  };

  static async open(): Promise<AgentFixture> {
    const fixture = new AgentFixture();
    await fixture.controller.start();
    return fixture;
  }

  async close(): Promise<void> {
    await this.stopAgents();
    await this.controller.stop();
    rmSync(this.root, { recursive: true, force: true });
  }

  enrollAs(name: string, token = this.controller.token(name), controllerUrl = this.controller.url) {
    return enroll({ controllerUrl, token, paths: this.paths, system: this.system, environment: {} });
  }

  async startAgent(): Promise<Agent> {
    const identity = loadIdentity(this.paths.identity);
    if (!identity.ok) throw new Error(identity.problem);
    const agent = new Agent({
      identity: identity.value,
      controllers: [this.controller.url],
      saveControllers: (controllers) => storeConfig(this.paths.config, { controllers }),
      environment: {},
      paths: this.paths,
      system: this.system,
      clock: { ...systemClock, monotonicMs: () => systemClock.monotonicMs() + this.skippedMs },
      log: silentLogger,
      periods: { resumeMs: 50, inventoryMs: 50 },
      loadModule: async (service) => this.serviceModule.create(service),
      readPolicy: loaders(new URL("../main.ts", import.meta.url).href).readPolicy,
      loadDatabases: this.loadDatabases,
      onReleased: () => {
        this.releases += 1;
      },
    });
    this.#agents.push(agent);
    await agent.listen();
    return agent;
  }

  async linkedAgent(): Promise<Agent> {
    await this.enrollAs("web-1");
    const agent = await this.startAgent();
    await until("the link", () => agent.facts().linked);
    return agent;
  }

  /** Simulates stopping the service or rebooting the machine. */
  async stopAgents(): Promise<void> {
    const agents = this.#agents;
    this.#agents = [];
    await Promise.all(agents.map((agent) => agent.stop()));
  }

  /** Offers a bundle over the link and waits for the result. */
  async push(policy: NodePolicy, generation: number, over = {}) {
    const { controller } = this;
    const before = controller.frames.length;
    controller.send({ type: "bundle", envelope: controller.bundle(policy, generation, over) });
    await until("a bundle result", () =>
      controller.frames.slice(before).some(({ type }) => type === "bundleResult"),
    );
    return controller.frame("bundleResult");
  }
}
