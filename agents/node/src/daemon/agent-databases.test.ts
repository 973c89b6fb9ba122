/** How the agent core loads and calls the code for databases, which a recorder replaces here. */
import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { backupPort, type Repository } from "@bulkhead/core/fleet";
import type { NodePolicy } from "@bulkhead/core/plan";
import { afterEach, beforeEach, expect, it } from "vitest";
import { uninstall } from "../enrollment/uninstall.ts";
import { declaredDirectory } from "../modules/databases.ts";
import { AgentFixture, mscsForUs, wall, wlbsPolicy } from "../testing/agent-fixture.ts";
import { until } from "../testing/fake-controller.ts";

const repository: Repository = {
  cluster: "data",
  group: "sql",
  stanza: "data-sql",
  machine: { node: "web-1", address: "192.0.2.1" },
  nodes: [],
  port: 5432,
  directory: "/var/lib/bulkhead-backups",
  encryptionKey: "key",
  s3: null,
  dailyAt: "02:00",
  keepDays: 14,
};
const backupMachine: NodePolicy = { service: "none", wall, repositories: [repository] };
const backedUpNode = { ...mscsForUs, repositories: [repository] } as NodePolicy;

let fixture: AgentFixture;
let applied: string[];
let failure: string | null;

beforeEach(async () => {
  fixture = await AgentFixture.open();
  [applied, failure] = [[], null];
  fixture.databases = {
    async apply({ policy }) {
      if (failure !== null) throw new Error(failure);
      applied.push(
        `${policy.service}, ${policy.repositories?.length ?? 0} repositories, ${fixture.serviceModule.calls.length} calls`,
      );
    },
    answer: async ({ policy }) => ({ code: "ok", message: policy.service }),
    readLog: async () => [],
  };
});
afterEach(() => fixture.close());

it("does not load it for a pair that declares nothing", async () => {
  fixture.databases = null;
  await fixture.linkedAgent();
  expect(await fixture.push(mscsForUs, 1)).toMatchObject({ accepted: true });
});

it("applies it before the service, and refuses a new policy if that fails", async () => {
  await fixture.linkedAgent();
  failure = "no pgBackRest";
  expect(await fixture.push(backedUpNode, 1)).toMatchObject({ accepted: false });
  failure = null;
  expect(await fixture.push(backedUpNode, 2)).toMatchObject({ accepted: true });
  expect(applied).toEqual(["mscs, 1 repositories, 0 calls"]);
});

it("resumes the service in spite of a failure, and tries again later", async () => {
  await fixture.linkedAgent();
  await fixture.push(backedUpNode, 1);
  await fixture.stopAgents();
  fixture.serviceModule.calls.length = 0;
  failure = "disk full";
  const agent = await fixture.startAgent();
  await until("the service", () => fixture.serviceModule.calls.length > 0);
  const warnings = () => agent.facts().warnings.filter(({ name }) => name === "databases");
  expect(warnings()).toMatchObject([{ text: expect.stringContaining("disk full") }]);
  const calls = [...fixture.serviceModule.calls];
  failure = null;
  fixture.skippedMs = 61_000;
  await until("the retry", () => warnings().length === 0);
  expect(fixture.serviceModule.calls).toEqual(calls);
});

it("answers on a machine without a policy, but not on a front-tier host", async () => {
  const agent = await fixture.linkedAgent();
  expect(await agent.command("node.database", {})).toMatchObject({ code: "ok", message: "none" });
  await fixture.push(wlbsPolicy, 1);
  expect(await agent.command("node.database", {})).toMatchObject({ code: "refused" });
});

it("uninstalls a backup machine only by force, and keeps its backups", async () => {
  const agent = await fixture.linkedAgent();
  await fixture.push(backupMachine, 1);
  expect(agent.facts().replicationPorts).toEqual([backupPort]);
  await fixture.stopAgents();
  const directories = [declaredDirectory(fixture.root), join(fixture.root, repository.directory)];
  for (const directory of directories) mkdirSync(directory, { recursive: true });
  const remove = (isForced: boolean) =>
    uninstall({
      paths: fixture.paths,
      isForced,
      loadModule: async (service) => fixture.serviceModule.create(service),
      loadDatabases: fixture.loadDatabases,
    });
  expect(await remove(false)).toMatchObject({
    ok: false,
    problem: expect.stringContaining("backups of data/sql"),
  });
  expect(await remove(true)).toMatchObject({ ok: true });
  expect(applied.at(-1)).toBe("none, 0 repositories, 0 calls");
  expect(directories.map((directory) => existsSync(directory))).toEqual([false, true]);
});
