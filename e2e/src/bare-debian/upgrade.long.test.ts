/** A site on bare Debian is installed with the last release, and upgraded by the package while clients use it. */
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { beforeEach, describe, expect, it } from "vitest";
import { cli } from "../cli.ts";
import { deploy } from "../fleet.ts";
import { all, pair, sh } from "../machines/first-site.ts";
import { buildPackage, installController, runOn } from "../machines/installed.ts";
import { extractRelease } from "../machines/released.ts";
import { runLocally, startRequests, waitUntilOnline } from "../machines/steps.ts";
import { protectedPair, whileWriting } from "../replicated/pair.ts";
import { expectVerifiedReplication, trustDatabases } from "../replicated/tls.ts";
import { data } from "../system.ts";
import { changeToken } from "../timing-change.ts";
import { buildSite, controller, resetSite, servers, useBareMachines } from "./site.ts";

const { BULKHEAD_RELEASE: release = "" } = process.env;

async function packageRelease(): Promise<string> {
  const directory = join(data, "released");
  await extractRelease(release, directory);
  return buildPackage([join(import.meta.dirname, "../machines/package-program.ts"), directory], false);
}

async function expectNoDisruption(change: () => Promise<unknown>, commits = {}): Promise<void> {
  const before = await servers();
  const visited = await startRequests();
  const writing = whileWriting(async () => {
    await change();
    await waitUntilOnline(all);
    // A standby's agent would write to Pacemaker after 10 s.
    await pause(12_000);
    await protectedPair();
  }, commits);
  await Promise.allSettled([writing]);
  const visits = await visited();
  await writing;
  expect(visits).toMatch(/^0 of /);
  expect(await servers()).toEqual(before);
  await cli(0, "mscs", "drift", "data");
}

const tokens = (): Promise<string[]> =>
  Promise.all(
    pair.map((node) => sh(node, "corosync-cmapctl -g runtime.config.totem.token | awk '{ print $NF }'")),
  );

const machines = useBareMachines(packageRelease);
let isDeployed = false;

it("the manual's steps and playbook build a site with the last release", async () => {
  await buildSite(machines.packageFile);
  isDeployed = true;
});

describe("the site", () => {
  beforeEach(async ({ skip }) => {
    skip(!isDeployed, "there is no site");
    await resetSite();
  });

  it("the package upgrades the controller, and then one agent of each tier", async () => {
    const [file, { replica }] = await Promise.all([buildPackage(undefined, false), protectedPair()]);
    await runOn(
      controller,
      "cp -a /usr/lib/bulkhead /opt/released; sed s,/usr/lib/bulkhead,/opt/released,g /usr/bin/bulkhead > /opt/released/cli",
    );
    await runLocally("sed -i -E '/^ +(timing|heartbeat): virtual/d' my-fleet.yaml");
    await runLocally("bulkhead apply -f my-fleet.yaml --yes");
    await protectedPair();
    await runOn(controller, "systemctl stop bulkhead-server-backup.timer; rm -rf /var/backups/bulkhead");
    await expectNoDisruption(async () => {
      await installController(controller, file);
      const first = await runOn(controller, "ls /var/backups/bulkhead | head -n 1");
      expect(first, "a backup before the migration").toMatch(/^controller-.*\.backup\n$/);
      await waitUntilOnline(all);
      await protectedPair();
      expect(await cli(0, "nodes")).toContain("outdated");
      await cli(0, "nodes", "update", "web-1", replica);
    });
  });

  it("a file without timers keeps the released defaults until it is applied again, which no client notices", async () => {
    expect((await tokens()).map(Number)).toEqual([1000, 1000]);
    const exported = await runLocally("bulkhead export | tee exported.yaml");
    expect(exported).toMatch(/heartbeat: metal .*tokenMs: 1000 /s);
    const unchanged = JSON.parse(await runLocally("bulkhead --json plan -f exported.yaml"));
    // The pair gets its certificate only once both agents are updated.
    expect(unchanged.report.plan.changes).toMatchObject([
      { node: "web-1", lines: [expect.stringContaining("root.crt")] },
    ]);
    const plan = await runLocally("bulkhead plan -f my-fleet.yaml");
    console.log(plan);
    expect(plan).toMatch(/125 ms x 4.* (to|→) 250 ms x 8/);
    expect(plan).toMatch(/1000 ms (to|→) 5000 ms/);
    const apply = () => runLocally("bulkhead apply -f my-fleet.yaml");
    await expectNoDisruption(() => changeToken(5000, apply), { unknown: 0 });
    expect((await tokens()).map(Number)).toEqual([5000, 5000]);
  });

  it("the released command line reads the old data, and moves the database between versions", async () => {
    const released = (line: string) => runOn(controller, `sh /opt/released/cli ${line}`);
    expect(await released("export")).toBe(await runLocally("cat my-fleet.yaml"));
    await released("audit export -o audit.ndjson");
    expect(JSON.parse(await released("--json audit verify audit.ndjson"))).toMatchObject({ ok: true });
    const { primary, replica } = await protectedPair();
    await whileWriting(async () => void (await released("mscs move data:sql")));
    expect(await protectedPair()).toEqual({ primary: replica, replica: primary });
  });

  it("the other agents are updated without a restart", async () => {
    await expectNoDisruption(() => cli(0, "nodes", "update"));
    expect(await cli(0, "nodes")).not.toContain("outdated");
  });

  it("the next deployment makes the replica verify the primary, without a restart", async () => {
    await expectNoDisruption(async () => {
      await deploy((yaml) => yaml);
      await expectVerifiedReplication();
    });
    await trustDatabases("web-2");
  });
});
