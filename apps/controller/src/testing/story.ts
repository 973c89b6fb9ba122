/** The shared fixture for tests against a whole controller: its nodes, their reports and the audit log. */

import { join } from "node:path";
import { openDatabase, runningPostgres, type Tx } from "@bulkhead/db";
import { silentLogger } from "@bulkhead/runtime";
import { afterAll, beforeAll, expect, vi } from "vitest";
import { systemEvent } from "../base/audit-events.ts";
import type { FakeAgent } from "./fake-agent.ts";
import { fleetYaml, nodeNames } from "./fleet-file.ts";
import { must, type Outputs, type Rig, startRig } from "./rig.ts";
import { memberView, mscsStatus, wlbsStatus } from "./statuses.ts";
import { waitFor } from "./wait-for.ts";

export interface Story {
  /** Valid from the first test on. */
  readonly rig: Rig;
  agents: Map<string, FakeAgent>;
  agent(name: string): FakeAgent;
  snapshot(): Promise<Outputs["fleet"]["snapshot"]>;
  /** The audit events with this action, newest first. */
  auditOf(action: string): Promise<Outputs["audit"]["list"]>;
  /** All nodes of `fleetYaml` that have not joined yet. */
  joinAll(): Promise<void>;
  /** Healthy reports of all nodes; web-1 is the default host. */
  reportHealthy(): void;
  /** Joins all nodes, makes them report as healthy, and deploys `fleetYaml`. */
  deployAll(): Promise<void>;
  /** Writes rows as an earlier version would have. */
  store<T>(work: (tx: Tx) => Promise<T>): Promise<T>;
}

/** Starts one controller for a test file, and fails if it logs an error. Call this at the top of the file. */
export function startStory(): Story {
  vi.setConfig({ testTimeout: 60_000 });
  const errors: string[] = [];
  let rig: Rig | null = null;
  beforeAll(async () => {
    const error = (fields: Record<string, unknown>, message: string) => {
      errors.push(`${message} ${String(fields["err"])}`);
    };
    rig = await startRig({ ...silentLogger, error });
  }, 120_000);
  afterAll(async () => {
    await rig?.close();
    expect(errors).toEqual([]);
  }, 120_000);
  return storyOn(() => {
    if (!rig) throw new Error("the controller is not up yet");
    return rig;
  });
}

export function storyOn(rigNow: () => Rig): Story {
  const agents = new Map<string, FakeAgent>();
  const story: Story = {
    get rig() {
      return rigNow();
    },
    agents,
    agent(name) {
      const agent = agents.get(name);
      if (!agent) throw new Error(`${name} has not joined`);
      return agent;
    },
    snapshot: async () => (await rigNow().query<Outputs["fleet"]["snapshot"]>("fleet.snapshot")).data,
    async auditOf(action) {
      const { data } = await rigNow().query<Outputs["audit"]["list"]>("audit.list", { limit: 500 });
      return data.filter((record) => record.action === action);
    },
    async joinAll() {
      for (const name of nodeNames) if (!agents.has(name)) agents.set(name, await rigNow().join(name));
    },
    reportHealthy: () => reportHealthy(agents),
    async store(work) {
      const { dataDir } = rigNow();
      const db = openDatabase(
        runningPostgres({ dataDir: join(dataDir, "postgres"), secretsDir: join(dataDir, "secrets") }) ?? "",
      );
      try {
        return await db.change((tx) => {
          const object = { kind: "fleet", name: "test" };
          tx.audit.append(systemEvent({ at: Date.now(), action: "test.store", object, outcome: "done" }));
          return work(tx);
        });
      } finally {
        await db.close();
      }
    },
    async deployAll() {
      await story.joinAll();
      story.reportHealthy();
      const { state, why } = await rigNow().deploy(fleetYaml());
      must(state === "done", `deployed: ${why}`);
    },
  };
  return story;
}

function reportHealthy(agents: ReadonlyMap<string, FakeAgent>): void {
  const hosts = ["web-1", "web-2", "web-3"];
  for (const [name, agent] of agents) {
    if (name.startsWith("db-")) agent.status = mscsStatus(name);
    const hostId = hosts.indexOf(name) + 1;
    if (hostId === 0) continue;
    const members = [1, 2, 3].map((id) => memberView(id));
    agent.status = wlbsStatus({ isDefaultHost: hostId === 1, hostId, members });
  }
}

export function eventually<T>(check: () => T | Promise<T>): Promise<T> {
  return waitFor(check, 30_000);
}
