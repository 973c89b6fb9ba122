/** Runs a witness and a pair's node against the directory layout of each distribution family. */
import { chown, mkdir, mkdtemp, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { distributionOf } from "@bulkhead/core/fleet";
import type { NodePolicy } from "@bulkhead/core/plan";
import { installKeys } from "@bulkhead/pacemaker";
import { FakePacemakerRunner } from "@bulkhead/pacemaker/testing/fake-runner";
import { type Execute, silentLogger, systemClock } from "@bulkhead/runtime";
import { expect, it } from "vitest";
import { type ClusterPaths, clusterPaths } from "../files.ts";
import { authkey, createHarness, nodePolicy } from "../testing/harness.ts";
import { createQnetdModule } from "../witness/witness-module.ts";

/** An arbitrary UID for the user that the corosync-qnetd package creates. */
const qnetdId = 7010;
const isRoot = process.getuid?.() === 0;

const policy: NodePolicy = {
  service: "witness",
  witness: { cluster: "data", address: "10.77.0.20" },
  wall: { vips: [], mscsAddresses: [] },
};

/** Stubs for the system programs that create the certificate database. */
const programs: Execute = async (program, args) => {
  if (program === "id") return { code: 0, stdout: `${qnetdId}\n`, stderr: "" };
  const directory = args[args.indexOf("-d") + 1];
  if (args[0] === "-N" && directory !== undefined) await writeFile(join(directory, "cert9.db"), "");
  return { code: 0, stdout: "", stderr: "" };
};

/** All cluster paths under `root`. */
function below(root: string, paths: ClusterPaths): ClusterPaths {
  const entries = Object.entries(paths).map(([name, path]) => [name, join(root, String(path))]);
  return Object.fromEntries(entries) as ClusterPaths;
}

async function witnessOn(os: string) {
  const root = await mkdtemp(join(tmpdir(), "bulkhead-layout-"));
  const paths = below(root, clusterPaths("/var/lib/bulkhead", distributionOf(`ID=${os}`)));
  await mkdir(dirname(paths.qnetdDefaults), { recursive: true });
  await writeFile(paths.qnetdDefaults, 'COROSYNC_QNETD_OPTIONS=""\n');
  await mkdir(dirname(paths.qnetdKeys), { recursive: true });
  const keys = { caCert: "authority", cert: "own", key: "secret" };
  const context = { node: "w", clock: systemClock, log: silentLogger, stateDir: root, onStatus() {} };
  const half = createQnetdModule(context, {
    units: new FakePacemakerRunner("data").units,
    paths,
    installKeys: (place) => installKeys(programs, place, keys),
    isInstalled: () => Promise.resolve(true),
    isRunning: () => Promise.resolve(true),
  });
  return {
    root,
    paths,
    half,
    async [Symbol.asyncDispose]() {
      await half.stop({ keepDataPlane: true });
      await rm(root, { recursive: true });
    },
  };
}

it.skipIf(!isRoot).each([
  ["debian", "etc/default/corosync-qnetd"],
  ["almalinux", "etc/sysconfig/corosync-qnetd"],
  ["sles", "etc/sysconfig/corosync-qnetd"],
])("a witness on %s requires TLS in %s, and its user can read the certificates", async (os, options) => {
  await using it = await witnessOn(os);
  // Only the Debian package creates the directory, with its own group.
  if (os === "debian") {
    await mkdir(it.paths.qnetdKeys);
    await chown(it.paths.qnetdKeys, 0, qnetdId);
  }
  await it.half.apply(policy, {});
  expect(await readFile(join(it.root, options), "utf8")).toBe('COROSYNC_QNETD_OPTIONS="-s req -c on"\n');
  for (const path of [it.paths.qnetdKeys, join(it.paths.qnetdKeys, "cert9.db")])
    expect((await stat(path)).gid).toBe(qnetdId);
});

it("Corosync logs to the directory that its package created", async () => {
  await using it = await createHarness();
  it.paths.corosyncLogs = clusterPaths("", distributionOf("ID=rocky")).corosyncLogs;
  await it.module.apply(nodePolicy(), { corosyncAuthkey: authkey });
  expect(await readFile(it.paths.corosyncConf, "utf8")).toContain("logfile: /var/log/cluster/corosync.log");
});
