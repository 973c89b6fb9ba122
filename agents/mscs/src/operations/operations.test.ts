/** Commands against a fake Pacemaker: each runs to completion, one at a time, and leaves nothing behind. */

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { PairCommand, PairOperation } from "@bulkhead/core/mscs";
import { primary, replica, replicatedGroup, staleReplica } from "@bulkhead/core/mscs/testing/sample-replicas";
import { renderXml } from "@bulkhead/pacemaker";
import { readOrNull } from "@bulkhead/runtime";
import { expect, it } from "vitest";
import { authkey, createHarness, type Harness, nodePolicy, policy } from "../testing/harness.ts";

const secrets = { corosyncAuthkey: authkey };
const command = (change: Partial<PairCommand>): PairCommand => ({
  verb: "move",
  object: { kind: "group", name: "sql" },
  to: null,
  mode: null,
  deadlineS: null,
  ...change,
});

let count = 0;
/** Sends a command and waits for it to finish. */
async function give(it: Harness, change: Partial<PairCommand>, wait = "true") {
  count += 1;
  const args = { id: `act-${count}`, by: "anna", order: JSON.stringify(command(change)), wait };
  const { code, message, data } = await it.module.command("mscs.order", args);
  return { code, message, act: data as PairOperation };
}

const cibOf = (it: Harness) => renderXml(it.runner.live);
const actsOf = (it: Harness) => {
  const status = it.module.status();
  return status.service === "mscs" ? status.mscs.acts : [];
};

it.each<{ verb: PairCommand["verb"]; object?: PairCommand["object"]; says: RegExp }>([
  { verb: "move", says: /online on db-2/ },
  { verb: "offline", says: /is offline/ },
  { verb: "restart", says: /is online on db-1/ },
  { verb: "offline", object: { kind: "resource", name: "sql/ip" }, says: /is offline/ },
  { verb: "clear", object: { kind: "pair", name: "data" }, says: /are cleared/ },
])("runs $verb to completion and reports the requester, times and result", async ({ verb, object, says }) => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  it.follow();
  const { code, act } = await give(it, { verb, ...(object ? { object } : {}) });
  expect({ code, state: act.state, by: act.by }).toEqual({ code: "ok", state: "done", by: "anna" });
  expect(act.message).toMatch(says);
  expect(act.steps.length).toBeGreaterThan(0);
  expect(act.endedAt).toBeGreaterThanOrEqual(act.startedAt);
  expect(actsOf(it)[0]).toEqual(act);
  expect(cibOf(it)).not.toContain("bulkhead-run-move");
});

it("restarts a group on its current node, not on its preferred one", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  const [group] = it.runner.view.groups;
  it.runner.view = { ...it.runner.view, groups: [{ ...group!, owner: "db-2" }] };
  const seen: string[] = [];
  it.runner.onOrder = () => seen.push(cibOf(it));
  expect(await give(it, { verb: "restart", deadlineS: 2 })).toMatchObject({ code: "timeout" });
  const stopped = seen.filter((cib) => cib.includes('name="target-role" value="Stopped"'));
  expect(stopped.length).toBeGreaterThan(0);
  for (const cib of stopped) expect(cib).toMatch(/bulkhead-run-move-db-1-sql-node" [^>]*value="db-2"/);
  expect(cibOf(it)).not.toMatch(/bulkhead-run-move|target-role/);
});

it("completes a switchover whose former primary is slow to become a replica, and says so", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  it.runner.view = { ...it.runner.view, groups: [replicatedGroup(primary, replica)] };
  it.runner.onOrder = () => {
    it.runner.view = { ...it.runner.view, groups: [replicatedGroup(staleReplica, primary)] };
  };
  expect(await give(it, { deadlineS: 2 })).toMatchObject({
    code: "ok",
    message: expect.stringContaining("data/sql is online on db-2. db-1 cannot take over yet"),
  });
});

it("times out a move that never completes, and removes the pin", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  const { code, act } = await give(it, { deadlineS: 5 });
  expect(code).toBe("timeout");
  expect(act.message).toContain("Timed out after 5 s: data/sql is online, not online on db-2 yet");
  expect(cibOf(it)).not.toContain("bulkhead-run-move");
});

it.each([
  { verb: "revert" as const, says: "matches its deployed policy again" },
  { verb: "maintenance" as const, mode: "off" as const, says: "being monitored again" },
])("waits for restarts after $verb, and names them on a timeout", async ({ says, ...asked }) => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  const left = [["stop of sql.ip on db-1"], ["start of sql.ip on db-1"], []];
  it.runner.actions.pendingActions = async () => left.shift() ?? [];
  const given = { ...asked, object: { kind: "pair" as const, name: "data" } };
  expect(await give(it, given)).toMatchObject({ code: "ok", message: expect.stringContaining(says) });
  expect(left).toEqual([]);
  it.runner.actions.pendingActions = async () => ["start of sql.ip on db-1"];
  const late = await give(it, { ...given, deadlineS: 2 });
  expect(late).toMatchObject({
    code: "timeout",
    message: expect.stringContaining("start of sql.ip on db-1"),
  });
});

it("waits while Pacemaker is down, and continues when it is back", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  const seen = it.runner.view;
  it.runner.onOrder = () => {
    it.runner.onOrder = () => {};
    it.runner.view = { ...seen, engineBlind: "pacemakerd was restarted" };
    it.clock.after(900, () => {
      it.follow();
      it.runner.view = seen;
      it.runner.onOrder();
    });
  };
  expect(await give(it, {})).toMatchObject({ code: "ok" });
});

it("allows one operation at a time on a group and its resources", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  const first = await give(it, { deadlineS: 360_000 }, "");
  expect(first).toMatchObject({ code: "ok", act: { state: "running" } });
  const second = await give(it, { verb: "offline", object: { kind: "resource", name: "sql/ip" } });
  expect(second).toMatchObject({ code: "refused", act: { state: "refused" } });
  expect(second.message).toContain('"move" is still running on sql');
  expect(await give(it, { verb: "maintenance", object: { kind: "pair", name: "data" } })).toMatchObject({
    code: "ok",
  });
});

it("returns the same operation for a repeated command", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  it.follow();
  const args = { id: "same", by: "anna", order: JSON.stringify(command({})), wait: "true" };
  const first = await it.module.command("mscs.order", args);
  expect((await it.module.command("mscs.order", args)).data).toEqual(first.data);
  expect(actsOf(it)).toHaveLength(1);
});

it("cleans up after an agent that crashed during an operation", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  await give(it, { deadlineS: 360_000 }, "");
  await expect.poll(() => cibOf(it)).toContain("bulkhead-run-move-db-1-sql");
  await it.module.stop({ keepDataPlane: true });
  const next = it.restart();
  await next.apply(nodePolicy(), secrets);
  expect(cibOf(it)).not.toContain("bulkhead-run-move");
  const kept = JSON.parse(await readFile(join(it.stateDir, "acts.json"), "utf8")) as PairOperation[];
  expect(kept).toMatchObject([{ state: "failed", message: expect.stringContaining("agent restarted") }]);
  await next.stop({ keepDataPlane: true });
});

it("does not take a command that arrives during its startup for an interrupted one", async () => {
  await using it = await createHarness();
  // This is the last step of applying the first policy.
  it.runner.actions.detectColdStart = async () => {
    await give(it, { deadlineS: 360_000 }, "");
    await expect.poll(() => cibOf(it)).toContain("bulkhead-run-move-db-1-sql");
    return false;
  };
  await it.module.apply(nodePolicy(), secrets);
  expect(actsOf(it)).toMatchObject([{ state: "running" }]);
  expect(cibOf(it)).toContain("bulkhead-run-move-db-1-sql");
});

it("pauses a node so that it keeps its groups but accepts no new ones, and resumes it", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  it.runner.live = nodesIn(it);
  it.follow();
  const object = { kind: "node", name: "db-2" } as const;
  expect(await give(it, { verb: "pause", object })).toMatchObject({ code: "ok" });
  expect(cibOf(it)).toContain('id="bulkhead-run-pause-db-2-sql" rsc="sql" node="db-2" score="-INFINITY"');
  expect(cibOf(it)).toContain('name="bulkhead-pause" value="keep"');
  expect(await give(it, { verb: "resume", object })).toMatchObject({ code: "ok" });
  expect(cibOf(it)).not.toMatch(/bulkhead-run-pause|bulkhead-pause/);
});

it("drains a node, and names the groups that are still on it", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  it.runner.live = nodesIn(it);
  const object = { kind: "node", name: "db-1" } as const;
  const late = await give(it, { verb: "pause", object, mode: "drain", deadlineS: 2 });
  expect(late).toMatchObject({ code: "timeout" });
  expect(late.message).toContain("sql (online) is still on db-1");
  expect(cibOf(it)).toContain('name="standby" value="on"');
});

it("confirms that a lost node is off, and waits for its groups", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  const healthy = it.runner.view;
  const [group] = healthy.groups;
  const nodes = (state: "unclean" | "down") =>
    healthy.nodes.map((seen) => (seen.name === "db-2" ? { ...seen, state } : seen));
  it.runner.view = {
    ...healthy,
    nodes: nodes("unclean"),
    groups: [{ ...group!, state: "unknown", owner: null }],
  };
  it.runner.onOrder = () => {
    it.runner.view = { ...healthy, nodes: nodes("down") };
  };
  const object = { kind: "node", name: "db-2" } as const;
  expect(await give(it, { verb: "confirmOff", object })).toMatchObject({
    code: "ok",
    message: "data/sql is online on db-1",
  });
  expect(it.runner.tools).toContain("stonith_admin --confirm db-2");
  expect(await give(it, { verb: "confirmOff", object })).toMatchObject({ code: "refused" });
});

it("forces quorum for a lone node, unless the other one responds on the network", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  const healthy = it.runner.view;
  const nodes = (state: "unclean" | "down") =>
    healthy.nodes.map((node) => (node.name === "db-2" ? { ...node, state } : node));
  const groups = healthy.groups.map((group) => ({ ...group, state: "unknown" as const, owner: null }));
  it.runner.view = { ...healthy, hasQuorum: false, isQuorumForced: false, nodes: nodes("unclean"), groups };
  const forcing = ["stonith_admin --confirm db-2", "corosync-quorumtool -e 1"];
  it.runner.onOrder = () => {
    if (it.runner.tools.some((line) => forcing.includes(line)))
      it.runner.view = { ...healthy, nodes: nodes("down") };
  };
  const command = { verb: "confirmOff", object: { kind: "node", name: "db-2" } } as const;
  it.respondingAddresses.add("10.77.0.12");
  expect(await give(it, command)).toMatchObject({
    code: "refused",
    message: expect.stringContaining("db-2 is not off: 10.77.0.12 is responding"),
  });
  it.respondingAddresses.clear();
  expect(await give(it, command)).toMatchObject({
    code: "ok",
    message: expect.stringContaining("data/sql is online on db-1. Quorum is forced on db-1"),
  });
  expect(it.runner.tools.filter((line) => forcing.includes(line))).toEqual(forcing);
});

it("keeps all running operations and the newest finished ones", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  await give(it, { deadlineS: 360_000 }, "");
  const pair = { kind: "pair", name: "data" } as const;
  for (let turn = 0; turn < 20; turn += 1)
    await give(it, { verb: "maintenance", mode: turn % 2 === 0 ? "on" : "off", object: pair });
  const operations = actsOf(it);
  expect(operations).toHaveLength(16);
  expect(operations.filter(({ state }) => state === "running")).toHaveLength(1);
});

it("stops a removed group before deleting it from the CIB", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  const seen: string[] = [];
  it.runner.onOrder = () => {
    seen.push(cibOf(it));
    it.clock.after(400, () => {
      const [group] = it.runner.view.groups;
      const resources = group!.resources.map((item) => ({ ...item, owner: null, state: "offline" as const }));
      it.runner.view = {
        ...it.runner.view,
        groups: [{ ...group!, state: "offline", owner: null, resources }],
      };
    });
  };
  await it.module.apply(nodePolicy({ ...policy, groups: [] }), secrets);
  expect(seen[0]).toMatch(/<group id="sql">\s*<meta_attributes[^>]*>\s*<nvpair [^>]*value="Stopped"/);
  expect(it.runner.written[0]?.groups).toEqual([]);
  expect(cibOf(it)).not.toContain('<group id="sql">');
});

it("keeps a removed group that does not stop, and names it", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  await expect(it.module.apply(nodePolicy({ ...policy, groups: [] }), secrets)).rejects.toThrow(
    /Could not stop sql, which the new policy removes/,
  );
  expect(cibOf(it)).toContain('<group id="sql">');
  expect(cibOf(it)).not.toContain("target-role");
});

it("rejects an invalid command", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  expect(await it.module.command("mscs.order", { order: "{" })).toMatchObject({ code: "bad-params" });
  expect(await it.module.command("mscs.order", { order: "{}" })).toMatchObject({ code: "bad-params" });
});

/** The CIB after both nodes have joined. */
function nodesIn(it: Harness) {
  const nodes = ["db-1", "db-2"].map((uname, index) => ({
    name: "node",
    attributes: { id: String(index + 1), uname },
    children: [],
  }));
  const children = it.runner.live.children.map((part) => ({
    ...part,
    children: part.children.map((item) => (item.name === "nodes" ? { ...item, children: nodes } : item)),
  }));
  return { ...it.runner.live, children };
}

const db2 = { kind: "node", name: "db-2" } as const;
const states = (it: Harness, second: "up" | "down" | null) => {
  const [first] = it.runner.view.nodes;
  const nodes = second === null ? [first!] : [first!, { name: "db-2", state: second, pause: null }];
  it.runner.view = { ...it.runner.view, nodes };
};

it("removes an evicted peer once it has left, and adds it back when it is rebuilt", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  it.clock.after(400, () => states(it, "down"));
  const forget = "crm_node --force --remove db-2";
  it.runner.onOrder = () => {
    if (it.runner.tools.includes(forget)) states(it, null);
  };
  const evict = await give(it, { verb: "evict", object: db2 });
  expect(evict).toMatchObject({ code: "ok", message: "db-2 was removed from the pair" });
  expect(await readFile(it.paths.corosyncConf, "utf8")).not.toContain("db-2");
  expect(it.runner.calls).toContain("reload corosync");
  expect(it.runner.calls).not.toContain("restart corosync-qdevice");
  it.runner.onOrder = () => {};
  it.runner.reloadCorosync = () => Promise.resolve(states(it, "up"));
  expect(await give(it, { verb: "rebuild", object: db2 })).toMatchObject({ code: "ok" });
  expect(await readFile(it.paths.corosyncConf, "utf8")).toContain("name: db-2");
});

it("does not remove a peer that is still running", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  const late = await give(it, { verb: "evict", object: db2, deadlineS: 3 });
  expect(late).toMatchObject({ code: "timeout" });
  expect(late.message).toContain("run the command on db-2 itself or power it off");
  expect(await readFile(it.paths.corosyncConf, "utf8")).toContain("name: db-2");
});

it("stops Pacemaker when evicted, and stays out across restarts until it is rebuilt", async () => {
  await using it = await createHarness("db-2");
  await it.module.apply(nodePolicy(), secrets);
  expect(await give(it, { verb: "evict", object: db2 })).toMatchObject({ code: "ok" });
  expect(it.runner.running.size).toBe(0);
  expect(await readOrNull(it.paths.corosyncConf)).toBeNull();
  await it.module.apply(nodePolicy(), secrets);
  expect(it.runner.running.size).toBe(0);
  const status = it.module.status();
  expect(status.service === "mscs" && status.mscs.lastError).toContain("was evicted");
  expect(await give(it, { verb: "rebuild", object: db2 })).toMatchObject({ code: "ok" });
  expect([...it.runner.running]).toEqual(["corosync", "corosync-qdevice", "pacemaker"]);
});

it.each(["evict", "rebuild"] as const)("pauses its reconcilers while %s stops the daemons", async (verb) => {
  await using it = await createHarness("db-2");
  await it.module.apply(nodePolicy(), secrets);
  const { stop } = it.runner.units;
  const reported: unknown[] = [];
  it.runner.units.stop = async (unit) => {
    await stop(unit);
    // The drift check pauses along with the reconcilers, and needs no real daemon.
    it.runner.drift = ["group sql is missing"];
    it.runner.view = { ...it.runner.view, cibEpoch: `0.${reported.length + 2}.0` };
    await it.module.command("mscs.groups", {});
    const status = it.module.status();
    reported.push(status.service === "mscs" && status.mscs.drift);
  };
  expect(await give(it, { verb, object: db2 })).toMatchObject({ code: "ok" });
  expect(reported).toEqual([[], [], []]);
});

it.each([
  ["evict", []],
  ["rebuild", ["corosync", "corosync-qdevice", "pacemaker"]],
] as const)(
  "lets a policy that is being applied start no daemon that %s has stopped",
  async (verb, running) => {
    await using it = await createHarness("db-2");
    await it.module.apply(nodePolicy(), secrets);
    const { isActive, stop } = it.runner.units;
    const pacemakerStopped = Promise.withResolvers<void>();
    const reached = Promise.withResolvers<void>();
    // The policy is held just before it starts Pacemaker, for as long as the command can overtake it.
    it.runner.units.isActive = async (unit) => {
      if (unit === "pacemaker") {
        reached.resolve();
        await Promise.race([pacemakerStopped.promise, pause(200)]);
      }
      return isActive(unit);
    };
    const applied = it.module.apply(nodePolicy(), secrets);
    it.runner.units.stop = async (unit) => {
      await stop(unit);
      pacemakerStopped.resolve();
      await applied;
    };
    await reached.promise;
    expect(await give(it, { verb, object: db2 })).toMatchObject({ code: "ok" });
    expect([...it.runner.running]).toEqual(running);
  },
);

it("does not restart qdevice on a lone node, which would lose quorum", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  const moved = { ...policy, witness: { node: "witness-2", address: "10.77.0.21" } };
  it.runner.members = [1];
  await it.module.apply(nodePolicy(moved), secrets);
  expect(it.runner.calls).not.toContain("restart corosync-qdevice");
  it.runner.members = [1, 2];
  await it.module.apply(nodePolicy(policy), secrets);
  expect(it.runner.calls).toContain("restart corosync-qdevice");
});

it.each([true, false])(
  "keeps a group offline after a cold start of the pair: %s",
  async (persistentState) => {
    await using it = await createHarness();
    const groups = policy.groups.map((group) => ({ ...group, persistentState }));
    await it.module.apply(nodePolicy({ ...policy, groups }), secrets);
    await it.runner.actions.setOffline("sql", true);
    const next = it.restart();
    await next.apply(nodePolicy({ ...policy, groups }), secrets);
    expect(cibOf(it).includes('name="target-role"')).toBe(persistentState);
    await next.stop({ keepDataPlane: true });
  },
);
