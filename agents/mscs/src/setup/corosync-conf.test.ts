/** New heartbeat addresses reach a running Corosync one link at a time. */
import { readFile } from "node:fs/promises";
import { hostname } from "node:os";
import type { MscsPolicy } from "@bulkhead/core/mscs";
import { renderXml } from "@bulkhead/pacemaker";
import { expect, it } from "vitest";
import { authkey, createHarness, type Harness, nodePolicy, policy } from "../testing/harness.ts";
import { sleep } from "../wait.ts";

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

it("reloads a new token twice, so that the links' timers follow it", async () => {
  await using it = await createHarness();
  const files = await running(it);
  await it.module.apply(nodePolicy({ ...policy, tokenMs: 4_321 }), secrets);
  expect(files.map((file) => /token: (\d+)/.exec(file)?.[1])).toEqual(["4321", "4321"]);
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
