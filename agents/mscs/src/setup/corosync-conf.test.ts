/** New heartbeat addresses reach a running Corosync one link at a time. */

import { readFile, writeFile } from "node:fs/promises";
import { hostname } from "node:os";
import type { MscsPolicy } from "@bulkhead/core/mscs";
import { renderXml } from "@bulkhead/pacemaker";
import { sleep } from "@bulkhead/runtime";
import { expect, it } from "vitest";
import { authkey, createHarness, type Harness, nodePolicy, policy } from "../testing/harness.ts";

const secrets = { corosyncAuthkey: authkey };
const [first, second] = policy.nodes;
const moved: MscsPolicy = { ...policy, nodes: [first, { ...second, address: "10.77.0.99" }] };

/** Applies the usual policy. From then on, records Corosync's file at each reload. */
async function running(it: Harness): Promise<string[]> {
  await it.module.apply(nodePolicy(), secrets);
  const files: string[] = [];
  it.runner.reloadCorosync = async () => void files.push(await readFile(it.paths.corosyncConf, "utf8"));
  return files;
}

/** The links of db-2, as "link:last byte". */
function linksIn(file: string): string {
  const rows = [...(file.split("nodeid: 2")[1] ?? "").matchAll(/ring(\d)_addr: .*\.(\d+)$/gm)];
  return rows.map(([, link, byte]) => `${link}:${byte}`).join(" ");
}

it("changes the only link at once when the other node is offline, and always leaves Corosync a link", async () => {
  await using it = await createHarness();
  const files = await running(it);
  it.runner.members = [1];
  await it.module.apply(nodePolicy(moved), secrets);
  expect(files.map(linksIn)).toEqual(["0:12", "0:12 1:99", "1:99", "0:99 1:99", "0:99", "0:99"]);
  expect(files[2]).toContain(`name: ${hostname()}\n`);
  expect(files[3]).toContain("name: db-1\n");
  expect(it.module.status()).not.toHaveProperty("mscs.pendingLinks");
});

it.each([
  [1_000, 5_000, ["5000 200 2500", "5000 1000 2500"]],
  [10_000, 3_000, ["3000 600 5000", "3000 600 1500"]],
  [3_001, 30_000, ["30000 400 600 15000", "30000 400 6000 15000"]],
])("changes the token from %i to %i through timers that suit both", async (from, to, expected) => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy({ ...policy, tokenMs: from }), secrets);
  const reloads: { timers: string | undefined; at: number }[] = [];
  it.runner.reloadCorosync = async () => {
    const file = await readFile(it.paths.corosyncConf, "utf8");
    reloads.push({
      timers: file.match(/(?<=(token|hold|knet_ping_\w+): )\d+/g)?.join(" "),
      at: it.clock.monotonicMs(),
    });
  };
  await it.module.apply(nodePolicy({ ...policy, tokenMs: to }), secrets);
  expect(reloads.map(({ timers }) => timers)).toEqual(expected);
  expect((reloads[1]?.at ?? 0) - (reloads[0]?.at ?? 0)).toBeGreaterThan(1_000);
});

it.each([
  [5_000, { members: [1] }, 10_000],
  [6_000, { members: [1] }, 6_000],
  [3_000, { members: [1], quorate: false }, 3_000],
  [3_000, { members: [1, 2] }, 3_000],
])(
  "lowers the token to %i with %o only if that keeps the groups running",
  async (tokenMs, quorum, loaded) => {
    await using it = await createHarness();
    const witness = { node: "witness-1", address: "10.77.0.20" };
    await it.module.apply(nodePolicy({ ...policy, witness, tokenMs: 10_000 }), secrets);
    Object.assign(it.runner, { ...quorum, voteIntervalMs: 5_000 });
    const error = await it.module.apply(nodePolicy({ ...policy, witness, tokenMs }), secrets).catch(String);
    expect(error).toEqual(
      loaded === tokenMs ? undefined : expect.stringContaining("Start the other node first"),
    );
    expect(await readFile(it.paths.corosyncConf, "utf8")).toContain(`token: ${loaded}\n`);
  },
);

it.each([
  ["a shorter token", [500], ["200 2500", "1000 2500"]],
  ["a longer token", [5_000], ["1000 5000", "1000 2500"]],
  ["this token", [2_500], []],
  ["this token, beside a removed link", [2_500, 500], []],
])("reloads an unchanged file only for old ping timers: those of %s", async (_, timeoutsMs, expected) => {
  await using it = await createHarness();
  const files = await running(it);
  const unchanged = nodePolicy({ ...policy, tokenMs: 5_001 });
  await it.module.apply(unchanged, secrets);
  files.length = 0;
  it.runner.pingTimeouts = async () => new Map(timeoutsMs.entries());
  await it.module.apply(unchanged, secrets);
  expect(files.map((file) => file.match(/(?<=knet_ping_\w+: )\d+/g)?.join(" "))).toEqual(expected);
});

it("loads its timers in place of a released agent's, with one reload", async () => {
  await using it = await createHarness();
  const slow = nodePolicy({ ...policy, tokenMs: 10_000 });
  await it.module.apply(slow, secrets);
  const file = await readFile(it.paths.corosyncConf, "utf8");
  await writeFile(
    it.paths.corosyncConf,
    file.replace("consensus: 2500", "consensus: 5000").replace(/ {2}interface \{[^}]*\}\n/, ""),
  );
  await it.module.apply(slow, secrets);
  expect(await readFile(it.paths.corosyncConf, "utf8")).toBe(file);
  expect(it.runner.calls.filter((call) => call === "reload corosync")).toHaveLength(1);
});

it("keeps the old link until the other node responds on the new one, and reports that", async () => {
  await using it = await createHarness();
  const files = await running(it);
  it.runner.connected = [0];
  const wait = async () => {
    for (let looks = 0; looks < 12; looks += 1) {
      await sleep(it.clock, 500);
      await it.module.command("mscs.groups", {});
    }
  };
  await it.module.apply(nodePolicy(moved), secrets);
  await wait();
  expect(files.map(linksIn).at(-1)).toBe("0:12 1:99");
  expect(it.module.status()).toHaveProperty("mscs.pendingLinks", expect.stringContaining("10.77.0.99"));
  it.runner.connected = [0, 1];
  await wait();
  expect(files.map(linksIn).at(-1)).toBe("0:99");
  expect(it.module.status()).not.toHaveProperty("mscs.pendingLinks");
});

it("refuses to swap the IDs of running nodes", async () => {
  await using it = await createHarness();
  const files = await running(it);
  const nodes: MscsPolicy["nodes"] = [
    { ...second, nodeId: 1 },
    { ...first, nodeId: 2 },
  ];
  await expect(it.module.apply(nodePolicy({ ...policy, nodes }), secrets)).rejects.toThrow("previous order");
  expect(files).toEqual([]);
});

it("keeps a forced quorum, and the groups, through a reload", async () => {
  await using it = await createHarness();
  await running(it);
  it.runner.members = [1];
  it.runner.isForced = true;
  const isInMaintenance = () => renderXml(it.runner.live).includes("maintenance-mode");
  const atReload: boolean[] = [];
  it.runner.reloadCorosync = async () => void atReload.push(isInMaintenance());
  await it.module.apply(nodePolicy({ ...policy, tokenMs: 5000 }), secrets);
  expect(atReload).toEqual([true, true]);
  expect(it.runner.tools).toContain("corosync-quorumtool -e 1");
  expect(isInMaintenance()).toBe(false);
});
