/** Administering a pair: commands, manual changes to Pacemaker, and policies that a node cannot apply. */
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { applyEdited, groupOwner, owner, pairView, waitForHealthyPair } from "../fleet.ts";
import { resetLab } from "../reset.ts";
import { bulkhead, inNode, outputOf, query, tiers, until } from "../system.ts";

/** Runs `bulkhead mscs`, asserts its exit code, and returns its output. */
async function mscs(expected: number, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await bulkhead("mscs", ...args);
  expect(code, `bulkhead mscs ${args.join(" ")}\n${stdout}${stderr}`).toBe(expected);
  return stdout + stderr;
}

interface Row {
  group: string;
  startedAt: number;
  from: string | null;
  to: string | null;
  cause: string;
}

const historySince = async (time: number) =>
  (await query<Row[]>("mscs.history", { cluster: "data", group: "sql", limit: 20 }))
    .filter(({ startedAt }) => startedAt >= time)
    .map(({ from, to, cause }) => `${from} ${to} ${cause}`);

/** A resource's fail count on its current node. */
async function failures(group: string, resource: string): Promise<number | undefined> {
  const found = (await pairView())?.groups.find(({ name }) => name === group);
  return found?.resources.find(({ name }) => name === resource)?.failCount;
}

/** Temporary CIB entries that an operation must not leave behind: location constraints, pauses and target roles. */
async function leftovers(): Promise<string> {
  const { stdout } = await inNode("db-1", ["cibadmin", "--query", "--scope", "configuration"]);
  return (stdout.match(/bulkhead-run-[\w-]*|name="target-role"|name="standby"|bulkhead-pause/g) ?? []).join();
}

/** Changes a parameter directly with Pacemaker's tools. */
async function changeByHand(): Promise<void> {
  const set = ["--set-parameter", "cidr_netmask", "--parameter-value", "25"];
  const { code, stderr } = await inNode("db-2", ["crm_resource", "--resource", "sql.ip", ...set]);
  expect(code, stderr).toBe(0);
}

const soon = { timeout: 3_000 };

describe.skipIf(!tiers.includes("back"))("pair commands", () => {
  let scratch = "";
  beforeAll(async () => {
    scratch = await mkdtemp(join(tmpdir(), "bulkhead-pair-"));
  });
  beforeEach(resetLab);
  afterAll(() => rm(scratch, { recursive: true, force: true }));

  it("moves a group and restarts it in place, and records only the move in the history", {
    tags: "long",
  }, async () => {
    const begin = Date.now();
    const first = await until("an owner", owner);
    const peer = first === "db-1" ? "db-2" : "db-1";
    await mscs(0, "move", "data:sql");
    expect(await groupOwner("sql")).toBe(peer);
    expect(await mscs(0, "restart", "data:sql")).toContain(`online on ${peer}`);
    for (const restart of [1, 2, 3]) {
      expect(await mscs(0, "fail", "data:sql/db")).toContain(`online again on ${peer}`);
      await expect.poll(() => failures("sql", "db"), soon).toBe(restart);
    }
    await mscs(0, "clear", "data:sql");
    await until("the snapshot to show that the restarts have finished", async () =>
      (await groupOwner("sql")) === peer ? true : null,
    );
    expect(await historySince(begin)).toEqual([`${first} ${peer} move`]);
    expect(await leftovers()).toBe("");
  });

  it("moves no group to a paused node until it is resumed", { tags: "long" }, async () => {
    const first = await until("an owner", owner);
    const peer = first === "db-1" ? "db-2" : "db-1";
    await mscs(0, "pause", `data:${peer}`);
    expect(await mscs(1, "move", "data:sql")).toContain(`${peer} is paused`);
    expect(await groupOwner("sql")).toBe(first);
    await mscs(0, "resume", `data:${peer}`);
    await until("no node to be paused", async () =>
      (await pairView())?.nodes.every(({ state }) => state === "up") === true ? true : null,
    );
    expect(await leftovers()).toBe("");
  });

  it("gets a command to the coordinator from a node that has missed an update", async () => {
    const dc = await until("a coordinator", async () => (await pairView())?.dc ?? null);
    const peer = dc === "db-1" ? "db-2" : "db-1";
    // A joining node misses updates like this one, which reaches only the coordinator.
    const update = `<node_state id="${dc.at(-1)}" crm-debug-origin="test"/>`;
    await outputOf(dc, ["cibadmin", "--modify", "--scope", "status", "--node", dc, "--xml-text", update]);
    try {
      await outputOf(peer, ["bulkhead-agent", "mscs", "maintenance", "data", "on"]);
      expect(await outputOf(dc, ["crm_mon", "--one-shot"])).toContain("Resource management is DISABLED");
    } finally {
      await mscs(0, "maintenance", "data", "off");
    }
    await waitForHealthyPair();
  });

  it("shows a manual change as drift, exports it, and reverts it", { tags: "long" }, async () => {
    await changeByHand();
    expect(await mscs(1, "drift", "data")).toMatch(/primitive sql\.ip: cidr_netmask .*24 +25/);
    const part = join(scratch, "part.yaml");
    expect(await mscs(0, "drift", "data", "-o", part)).toContain("The fleet file changes from 24 to 25");
    expect(await readFile(part, "utf8")).toContain("address: 10.77.0.50/25");
    await mscs(0, "revert", "data");
    // Pacemaker has already restarted the address and its dependents, so nothing is pending.
    expect((await inNode("db-1", ["crm_resource", "--wait", "--timeout", "1"])).code).toBe(0);
    await mscs(0, "drift", "data");
  });

  it("removes the old address when it changes after its failures were cleared", {
    tags: "long",
  }, async () => {
    const change = (from: string, to: string) =>
      applyEdited((yaml) => yaml.replace(`${from}/24`, `${to}/24`));
    const addresses = async () => {
      const lists = await Promise.all(["db-1", "db-2"].map((node) => inNode(node, ["ip", "-o", "address"])));
      return lists.flatMap(({ stdout }) => stdout.match(/10\.77\.0\.[56]0\b/g) ?? []);
    };
    await mscs(0, "fail", "data:sql/ip");
    await mscs(0, "clear", "data:sql");
    await waitForHealthyPair();
    expect(await change("10.77.0.50", "10.77.0.60")).toMatchObject({ state: "done" });
    const found = await addresses();
    expect(await change("10.77.0.60", "10.77.0.50")).toMatchObject({ state: "done" });
    expect([found, await addresses()]).toEqual([["10.77.0.60"], ["10.77.0.50"]]);
    expect(await leftovers()).toBe("");
  });

  it("says that a deployment during maintenance is not in effect yet", { tags: "long" }, async () => {
    const node = await until("an owner", owner);
    const change = (from: number, to: number) =>
      applyEdited((yaml) => yaml.replace(`10.77.0.50/${from}`, `10.77.0.50/${to}`));
    await mscs(0, "maintenance", "data", "on");
    try {
      expect(await change(24, 25)).toMatchObject({
        state: "done",
        why: expect.stringMatching(/sql could not be verified.* takes effect when maintenance ends/),
      });
      expect((await inNode(node, ["ip", "-o", "address"])).stdout).toContain("10.77.0.50/24");
      expect(await change(25, 24)).toMatchObject({ state: "done" });
    } finally {
      await mscs(0, "maintenance", "data", "off");
    }
    await waitForHealthyPair();
  });

  it("rejects a policy that a node cannot apply, without affecting running groups", {
    tags: "long",
  }, async () => {
    const before = await until("an owner", owner);
    const script = "{ type: genericScript, script: /nowhere/script, dependsOn: [ip] }";
    const refused = await applyEdited((yaml) =>
      yaml.replace(
        /^( +)ip: \{ type: ipAddress, address: 10\.77\.0\.50\/24 \}\n/m,
        `$&$1broken: ${script}\n`,
      ),
    );
    expect(refused.state).toBe("refused");
    expect(refused.why).toMatch(/Resource broken of group sql runs \/nowhere\/script.*Copy it to both nodes/);
    expect(await owner()).toBe(before);
    const fixed = await applyEdited((yaml) => yaml.replace(/^ +broken: .*\n/m, ""));
    expect(fixed).toMatchObject({ state: "done" });
    expect(await owner()).toBe(before);
  });
});
