/** Runs in a temporary root directory, with the recording service module instead of a real one. */
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { AgentFixture, wlbsPolicy } from "../testing/agent-fixture.ts";
import { uninstall } from "./uninstall.ts";

let fixture: AgentFixture;
beforeEach(async () => {
  fixture = await AgentFixture.open();
});
afterEach(() => fixture.close());

const remove = (isForced = false) =>
  uninstall({
    paths: fixture.paths,
    isForced,
    loadModule: async (service) => fixture.serviceModule.create(service),
  });
const files = () =>
  readdirSync(fixture.root, { recursive: true, withFileTypes: true }).filter((e) => e.isFile());

async function servingNode(): Promise<void> {
  await fixture.linkedAgent();
  await fixture.push(wlbsPolicy, 1);
  await fixture.stopAgents();
  fixture.serviceModule.calls.length = 0;
}

it("refuses on a cluster member and changes nothing", async () => {
  await servingNode();
  const before = files().length;
  expect(await remove()).toMatchObject({ ok: false, problem: expect.stringContaining("--force") });
  expect(files()).toHaveLength(before);
  expect(fixture.serviceModule.calls).toEqual([]);
});

it("with --force, leaves the cluster and then removes everything", async () => {
  await servingNode();
  expect(await remove(true)).toMatchObject({ ok: true });
  expect(fixture.serviceModule.calls).toEqual(["stop, data plane goes"]);
  expect(files()).toEqual([]);
});

it("starts the agent again if a later step fails", async () => {
  await servingNode();
  const verbs: (string | undefined)[] = [];
  mkdirSync(join(fixture.root, "etc/bulkhead-postgresql"), { recursive: true });
  const result = await uninstall({
    paths: fixture.paths,
    isForced: true,
    loadModule: async (service) => fixture.serviceModule.create(service),
    loadDatabases: () => Promise.reject(new Error("no such file")),
    systemctl: async (verb) => String(verbs.push(verb)),
  });
  expect(result).toMatchObject({ ok: false, problem: expect.stringContaining("units that take backups") });
  expect(verbs).toEqual(["stop", "start"]);
  expect(existsSync(fixture.paths.identity)).toBe(true);
});

it.each(["server.yaml", "backup-passphrase"])(
  "keeps the %s of a controller on the same machine",
  async (file) => {
    await fixture.linkedAgent();
    await fixture.stopAgents();
    writeFileSync(join(fixture.root, "etc/bulkhead", file), "text\n");
    expect(await remove()).toMatchObject({ ok: true });
    expect(files().map(({ name }) => name)).toEqual([file]);
  },
);

it("treats a node without keys as a cluster member if it has service state", async () => {
  await servingNode();
  mkdirSync(fixture.paths.moduleState("wlbs"), { recursive: true });
  writeFileSync(join(fixture.paths.moduleState("wlbs"), "before"), "");
  rmSync(fixture.paths.identity);
  expect(await remove()).toMatchObject({ ok: false });
  expect(await remove(true)).toMatchObject({ ok: true });
});

it("removes a broken installation, but keeps resource agents that Pacemaker still uses", async () => {
  const agents = join(fixture.root, "usr/lib/ocf/resource.d/bulkhead");
  const cib = join(fixture.root, "var/lib/pacemaker/cib");
  const state = join(fixture.root, "run/resource-agents/bulkhead-sql.db.d");
  const foreignState = join(fixture.root, "run/resource-agents/IPaddr2");
  for (const folder of [agents, cib, state, foreignState, join(fixture.root, "opt/bulkhead/releases")])
    mkdirSync(folder, { recursive: true });
  writeFileSync(join(cib, "cib.xml"), '<primitive class="ocf" provider="bulkhead" type="script"/>');
  expect(await remove()).toEqual({ ok: true, value: [join(fixture.root, "opt/bulkhead")] });
  expect(existsSync(agents)).toBe(true);
  rmSync(cib, { recursive: true });
  expect(await remove()).toEqual({ ok: true, value: [agents, state] });
});
