/** Detecting a foreign pair from its files, using the real Pacemaker tools on a stored CIB. */

import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { samplePair } from "@bulkhead/core/mscs/testing/sample";
import { corosyncConf } from "@bulkhead/pacemaker";
import { type Execute, execute, missingPrograms } from "@bulkhead/runtime";
import { afterEach, beforeEach, expect, it } from "vitest";
import { handleUnpairedCommand, readAdoption, readForeignPair } from "./foreign.ts";

const hasTools = (await missingPrograms(["crm_mon", "cibadmin"])).length === 0;
const cibFile = fileURLToPath(
  new URL("../../../../packages/pacemaker/src/testdata/foreign.cib.xml", import.meta.url),
);
/** Runs the real tools on a stored CIB, without Corosync. */
const run: Execute = (command, args, options) =>
  execute("env", [`CIB_file=${cibFile}`, command, ...args], options);
const silent: Execute = () => Promise.reject(new Error("not connected"));

const conf = `totem {
  version: 2
  cluster_name: shop
}
nodelist {
  node {
    nodeid: 1
    ring0_addr: 10.88.0.11
  }
  node {
    nodeid: 2
    ring0_addr: 10.88.0.12
  }
}
`;

let directory = "";
let confFile = "";

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "bulkhead-foreign-"));
  confFile = join(directory, "corosync.conf");
  await writeFile(confFile, conf);
});
afterEach(() => rm(directory, { recursive: true }));

it.skipIf(!hasTools)(
  "is reported with its nodes and groups, using Pacemaker's names for unnamed nodes",
  async () => {
    const pair = await readForeignPair({ run, confFile });
    expect(pair).toMatchObject({
      cluster: "shop",
      nodes: [
        { name: "alpha", nodeId: 1, addresses: ["10.88.0.11"] },
        { name: "beta", nodeId: 2, addresses: ["10.88.0.12"] },
      ],
      witness: null,
    });
    expect(pair?.view.groups.map((group) => group.name)).toContain("grp_web");
  },
);

it("is not reported if Pacemaker is down, Bulkhead set it up, or there is no file", async () => {
  expect(await readForeignPair({ run: silent, confFile })).toBeNull();
  await writeFile(confFile, corosyncConf(samplePair()));
  expect(await readForeignPair({ run: silent, confFile })).toBeNull();
  await rm(confFile);
  expect(await readForeignPair({ run: silent, confFile })).toBeNull();
});

it.skipIf(!hasTools)("gets an adoption report that drops nothing silently", async () => {
  const report = await readAdoption({ run, confFile, ownCidrs: () => ["10.88.0.11/24"] });
  expect(report.obstacles).toEqual([]);
  const objects = [...report.asIs, ...report.changes, ...report.kept].map((item) => item.object);
  const primitives = ["st-alpha", "st-beta", "vip", "data", "site", "ping", "dlm"].map(
    (id) => `primitive ${id}`,
  );
  expect(objects).toEqual(expect.arrayContaining([...primitives, "group grp_web", "rsc_location loc-web"]));
  expect(report.kept.map((item) => item.object)).toEqual([
    "settings of site",
    "rsc_location loc-ping",
    "rsc_ticket web-ticket",
  ]);
  expect(report.counts).toEqual({ resources: 5, adopted: 5, fenceDevices: 2 });
  expect(report.policy?.networks[0]?.subnet).toBe("10.88.0.0/24");
});

it.skipIf(!hasTools)("keeps the running token timeout, or falls back to Corosync's default", async () => {
  const tokenIn = async (tool: Execute) => (await readAdoption({ run: tool, confFile })).policy?.tokenMs;
  const done = { code: 0, stdout: "runtime.config.totem.token (u32) = 5000\n", stderr: "" };
  const corosync: Execute = (command, args, options) =>
    command === "corosync-cmapctl" ? Promise.resolve(done) : run(command, args, options);
  expect(await tokenIn(corosync)).toBe(5000);
  expect(await tokenIn(run)).toBe(3000);
});

it("rejects other commands on an unpaired node", async () => {
  expect(await handleUnpairedCommand("wlbs.start", {})).toMatchObject({ code: "bad-params" });
  expect(await handleUnpairedCommand("mscs.whatIf", { from: "live", event: "{}" })).toMatchObject({
    code: "bad-params",
  });
});
