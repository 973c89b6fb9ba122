/**
 * The service module against a fake Pacemaker: start order, files, single writer, drift, release and
 * commands.
 */

import { readFile, stat, writeFile } from "node:fs/promises";
import { compileCib, stockModel } from "@bulkhead/core/mscs";
import { secretReference } from "@bulkhead/core/secrets";

import { modelDigest, newCib, renderXml } from "@bulkhead/pacemaker";
import { readOrNull } from "@bulkhead/runtime";
import { expect, it } from "vitest";
import { authkey, createHarness, healthyView, nodePolicy, policy } from "./testing/harness.ts";

const secrets = { corosyncAuthkey: authkey };

it("sets up an empty node: files, CIB, and daemons in order", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  expect(it.runner.calls).toEqual(["start corosync", "start corosync-qdevice", "start pacemaker"]);
  expect(await readFile(it.paths.corosyncConf, "utf8")).toContain("cluster_name: data");
  expect((await stat(it.paths.authkey)).mode & 0o777).toBe(0o400);
  expect((await readFile(it.paths.authkey)).length).toBe(256);
  expect((await stat(`${it.paths.cibDirectory}/cib.xml`)).mode & 0o777).toBe(0o600);
  expect(await readFile(`${it.paths.cibDirectory}/cib.xml`, "utf8")).toContain("10.77.0.50");
});

it("writes the value of a named secret into the CIB, and writes again for a new value", async () => {
  await using it = await createHarness();
  const apply = (id: string, value: string) => {
    const fencing = { agent: "fence_test", parameters: { password: secretReference(id) }, nodes: {} };
    return it.module.apply(nodePolicy({ ...policy, fencing }), { ...secrets, named: { [id]: value } });
  };
  await apply("ipmi@1", "a<b");
  expect(await readFile(`${it.paths.cibDirectory}/cib.xml`, "utf8")).toContain(
    'name="password" value="a&#60;b"',
  );
  await apply("ipmi@2", "c");
  expect(it.runner.written).toHaveLength(2);
});

it("changes nothing when it is applied again", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  it.runner.calls.length = 0;
  await it.module.apply(nodePolicy(), {});
  expect(it.runner.calls.filter((call) => !call.endsWith("corosync-qdevice"))).toEqual([]);
  expect(it.runner.written).toHaveLength(1);
});

it("waits for the peer before the first start, but not forever", async () => {
  await using it = await createHarness();
  it.runner.members = [1];
  const start = it.clock.monotonicMs();
  await it.module.apply(nodePolicy(), secrets);
  expect(it.clock.monotonicMs() - start).toBeGreaterThanOrEqual(45_000);
  expect(it.runner.running).toContain("pacemaker");
});

it("lets the coordinator write first, then writes after a grace period", async () => {
  await using it = await createHarness("db-2");
  await it.module.apply(nodePolicy(), secrets);
  expect(it.clock.monotonicMs()).toBeGreaterThan(10_000);
  expect(it.runner.written).toHaveLength(1);
});

it("does not write an older policy back after a restart", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  const newer = structuredClone(policy);
  newer.groups[0]!.preferredOwners = ["db-2"];
  await it.runner.apply(newer);
  await it.module.apply(nodePolicy(), secrets);
  expect(it.runner.written).toHaveLength(2);
  await it.module.apply(nodePolicy(newer), secrets);
  await it.module.apply(nodePolicy(), secrets);
  expect(it.runner.written).toHaveLength(3);
});

it("starts a new pair at the latest revision", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  expect(await readFile(`${it.paths.cibDirectory}/cib.xml`, "utf8")).toBe(newCib(compileCib(policy)));
});

it("reads the record of 0.6.0, and replaces it once its policy is in effect", async () => {
  await using it = await createHarness();
  const record = `${it.stateDir}/policy-in-force`;
  await it.module.apply(nodePolicy(), secrets);
  await writeFile(record, modelDigest(stockModel(policy)));
  await it.runner.apply({ ...policy, groups: [] });
  await it.module.apply(nodePolicy(), secrets);
  expect(it.runner.written).toHaveLength(2);
  await it.runner.apply(policy);
  await it.module.apply(nodePolicy(), secrets);
  expect(await readFile(record, "utf8")).toBe(modelDigest(compileCib(policy)));
});

it("reports a manual change and does not undo it", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  it.runner.drift = ["group sql was changed"];
  await it.module.apply(nodePolicy(), secrets);
  const status = it.module.status();
  expect(status).toMatchObject({ mscs: { drift: ["group sql was changed"], lastError: null } });
  expect(it.runner.written).toHaveLength(1);
});

it("detects a manual change when the CIB epoch changes", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  it.runner.drift = ["group sql was changed"];
  it.runner.view = { ...it.runner.view, cibEpoch: "0.2.0" };
  await it.module.command("mscs.groups", {});
  // The tracker may have just seen the new epoch on its own and still be checking it.
  await expect
    .poll(() => it.module.status())
    .toMatchObject({ mscs: { drift: ["group sql was changed"], lastError: null } });
});

it("refuses a node that is in a foreign cluster, and changes nothing", async () => {
  await using it = await createHarness();
  await writeFile(it.paths.corosyncConf, "totem {\n  cluster_name: theirs\n}\n");
  await expect(it.module.apply(nodePolicy(), secrets)).rejects.toThrow("Bulkhead did not set up");
  expect(it.runner.calls).toEqual([]);
});

it("replaces the package's example cluster and restores it on release", async () => {
  await using it = await createHarness();
  const example = "totem {\n  cluster_name: debian\n}\n";
  await writeFile(it.paths.corosyncConf, example);
  await writeFile(`${it.paths.cibDirectory}/cib.xml`, "<cib/>");
  it.runner.running.add("corosync").add("pacemaker");
  await it.module.apply(nodePolicy(), secrets);
  expect(it.runner.calls.slice(0, 2)).toEqual(["stop pacemaker", "stop corosync"]);
  await it.module.stop({ keepDataPlane: false });
  expect(it.runner.running.size).toBe(0);
  expect(await readFile(it.paths.corosyncConf, "utf8")).toBe(example);
  expect(await readOrNull(it.paths.authkey)).toBeNull();
  expect(await readOrNull(`${it.paths.cibDirectory}/cib.xml`)).toBeNull();
});

it("leaves everything running when only the agent stops", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  await it.module.stop({ keepDataPlane: true });
  expect([...it.runner.running]).toEqual(["corosync", "corosync-qdevice", "pacemaker"]);
  expect(await readOrNull(it.paths.authkey)).not.toBeNull();
});

const stranger = { ...policy.nodes[0], node: "db-9" };
it.each([
  { what: "another pair", mscs: { ...policy, nodes: [stranger, policy.nodes[1]] as const }, given: secrets },
  { what: "no key", mscs: policy, given: {} },
  { what: "a short key", mscs: policy, given: { corosyncAuthkey: "AAAA" } },
])("rejects $what before any daemon is started", async ({ mscs, given }) => {
  await using it = await createHarness();
  await expect(it.module.apply(nodePolicy({ ...mscs, nodes: [...mscs.nodes] }), given)).rejects.toThrow(
    /pair/,
  );
  expect(it.runner.running.size).toBe(0);
});

function move(to: string | null): Record<string, string> {
  const command = { verb: "move", object: { kind: "group", name: "sql" }, to, mode: null, deadlineS: null };
  return { order: JSON.stringify(command), wait: "true" };
}

it("moves a group to the peer of its owner, and lists groups", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  it.follow();
  expect(await it.module.command("mscs.order", move(null))).toMatchObject({
    code: "ok",
    message: "data/sql is online on db-2",
  });
  expect(await it.module.command("mscs.order", move("db-2"))).toMatchObject({ code: "ok" });
  expect(await it.module.command("mscs.groups", {})).toMatchObject({ code: "ok", data: [{ name: "sql" }] });
  expect(await it.module.command("mscs.order", {})).toMatchObject({ code: "bad-params" });
  expect(await it.module.command("wlbs.query", {})).toMatchObject({ code: "bad-params" });
});

it("refuses a move that immediate failback would undo", async () => {
  await using it = await createHarness();
  const mscs = structuredClone(policy);
  mscs.groups[0]!.failback = { allow: true, windowHours: null };
  await it.module.apply(nodePolicy(mscs), secrets);
  const before = renderXml(it.runner.live);
  const refused = await it.module.command("mscs.order", move("db-2"));
  expect(refused).toMatchObject({ code: "refused", refusal: { rule: "B-order" } });
  expect(refused.message).toContain("failback.allow");
  expect(renderXml(it.runner.live)).toBe(before);
});

it("reports the view, and has no service before its first policy", async () => {
  await using it = await createHarness();
  expect(it.module.status()).toEqual({ service: "none" });
  await it.module.apply(nodePolicy(), secrets);
  const status = it.module.status();
  const groups = [{ name: "sql", owner: "db-1", failovers: { count: 0, isHalted: false } }];
  const view = { ...healthyView("db-1"), groups };
  expect(status).toMatchObject({ service: "mscs", mscs: { node: "db-1", view } });
});
