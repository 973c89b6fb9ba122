/** Upgrades a fleet from a released version, node by node, while clients use the front tier and write to the database. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { groupOwner, servedBy, waitForHealthyPair, webHosts } from "../fleet.ts";
import type { Background } from "../machines/background.ts";
import { hasRelease, release, releasedCli, releasedFile, startRelease } from "../machines/released.ts";
import {
  apply,
  enroll,
  expectSuccess,
  isControllerUp,
  startController,
  startMachines,
  startRequests,
  tokenFromApi,
  waitUntilOnline,
} from "../machines/steps.ts";
import { bulkhead, data, inClient, inNode, until } from "../system.ts";

const pair = ["db-1", "db-2"];
const all = [...webHosts, ...pair, "witness-1"];

/** That release's lab fleet, with the distribution's disk agent in one group and an IPv6 address in the other. */
async function releasedFleet(): Promise<string> {
  const yaml = await releasedFile("apps/lab/fleet.yaml");
  return yaml
    .replace(", quickMount: true", "")
    .replace(
      "    witness: witness-1\n",
      '      six: { subnet: "fd77::/64", role: client }\n    tokenMs: 3000\n$&',
    )
    .replace(/^( +)broker:/m, '$1six: { type: ipAddress, address: "fd77::51/64" }\n$&');
}

/** A fingerprint that changes if a server restarts or a disk is remounted. */
async function running(): Promise<string[]> {
  const script =
    "pgrep -ox postgres; pgrep -ox mosquitto; grep ' /srv/[a-z]' /proc/1/mountinfo; ip -o address | grep -oE '(10.77.0.|fd77::)5./'";
  return Promise.all(pair.map(async (node) => (await inNode(node, ["sh", "-c", script])).stdout));
}

const configuration = () =>
  expectSuccess(inNode("db-1", ["cibadmin", "--query", "--scope", "configuration"]));

/** Waits until the fleet is healthy and the agents have stopped writing to Pacemaker. A standby's agent writes after 10 s. */
async function settled(): Promise<void> {
  await waitUntilOnline(all);
  await until("all hosts to serve", () => servedBy(webHosts));
  await pause(20_000);
  await waitForHealthyPair();
  const before = await configuration();
  await pause(15_000);
  expect(await configuration()).toBe(before);
  await expectSuccess(bulkhead("mscs", "drift", "data"));
}

/** Starts committing rows. The returned function stops that, and resolves with the failed and lost commits. */
async function commits(): Promise<() => Promise<{ unknown: number; missing: unknown[] | null }>> {
  const stop = "/tmp/stop-ledger";
  const writing = inClient<{ unknown: number; missing: unknown[] | null }>(
    "ledger-writer.mjs",
    "10.77.0.50",
    stop,
    "100",
  );
  await until("the first commit", async () =>
    (await inNode("client", ["test", "-e", `${stop}.running`])).code === 0 ? true : null,
  );
  return async () => {
    await inNode("client", ["touch", stop]);
    return writing;
  };
}

const skipReason = hasRelease ? "" : " (needs the full git history)";

describe.skipIf(!hasRelease)(`an upgrade from ${release}${skipReason}`, () => {
  let machines: Background;
  let controller: Background;

  /** Runs `change` under traffic, and expects that no client and no group notices. */
  async function expectNoDisruption(change: () => Promise<unknown>): Promise<void> {
    const before = await running();
    expect(before.join()).toContain(" /srv/sql ");
    const [visited, committed] = await Promise.all([startRequests(), commits()]);
    await change();
    await settled();
    expect(await visited()).toMatch(/^0 of /);
    expect(await committed()).toMatchObject({ unknown: 0, missing: [] });
    expect(await running()).toEqual(before);
  }

  const update = (...nodes: string[]): Promise<string> =>
    expectSuccess(bulkhead("nodes", "update", ...nodes));

  beforeAll(async () => {
    machines = startMachines();
    controller = await startRelease();
    await machines.waitForLine('"ready":true');
    await until("the released controller to respond", isControllerUp, 120_000);
    await Promise.all(all.map(async (node) => enroll(node, await tokenFromApi(node))));
    await waitUntilOnline(all);
    await apply(await releasedFleet());
    await until("all hosts to serve", () => servedBy(webHosts));
    await waitForHealthyPair();
  });
  afterAll(async () => {
    await controller.stop();
    await machines.stop();
  });

  it("replaces the controller and one agent of each tier", () =>
    expectNoDisruption(async () => {
      await controller.stop();
      controller = await startController();
      await waitUntilOnline(all);
      await waitForHealthyPair();
      await update("web-1", "db-1");
    }));

  it("serves the released command line, which plans the released fleet file and verifies the old audit log", async () => {
    expect(await releasedCli("nodes")).toContain("witness-1");
    expect(await releasedCli("wlbs", "query", "web")).toContain("web-3");
    expect(await releasedCli("mscs", "show", "data")).toContain("sql");
    const [fleet, log] = [join(data, "fleet.yaml"), join(data, "audit.ndjson")];
    const yaml = await releasedCli("export");
    expect(yaml).toBe(await releasedFleet());
    writeFileSync(fleet, yaml);
    await releasedCli("plan", "-f", fleet);
    await releasedCli("audit", "export", "-o", log);
    expect(JSON.parse(await releasedCli("--json", "audit", "verify", log))).toMatchObject({ ok: true });
  });

  it("moves groups and clients between released and new agents", async () => {
    for (const to of ["db-2", "db-1"]) {
      await releasedCli("mscs", "move", "data:sql", "--to", to);
      await until(`sql to be online on ${to}`, async () => ((await groupOwner("sql")) === to ? true : null));
    }
    const visited = await startRequests();
    for (const host of ["web-1", "web-2"]) {
      await expectSuccess(bulkhead("wlbs", "drainstop", `web:${host}`, "--wait"));
      await until("the other hosts to serve", () => servedBy(webHosts.filter((name) => name !== host)));
      await releasedCli("wlbs", "start", `web:${host}`);
      await until("all hosts to serve", () => servedBy(webHosts));
    }
    expect(await visited()).toMatch(/^0 of /);
  });

  it("updates the other agents", () =>
    expectNoDisruption(() => update("web-2", "web-3", "db-2", "witness-1")));

  it("releases the disk of a group that was started before the upgrade, even if a container holds it", async () => {
    const container =
      "mount --bind /srv/sql /mnt && umount -l /srv/sql && cd /mnt && touch /run/held && sleep 300";
    await expectSuccess(
      inNode("db-1", [
        "systemd-run",
        "--collect",
        "unshare",
        "-m",
        "--propagation",
        "private",
        "sh",
        "-c",
        container,
      ]),
    );
    await until("the container to hold the disk", async () =>
      (await inNode("db-1", ["test", "-e", "/run/held"])).code === 0 ? true : null,
    );
    // The lab's disks have multiple mount protection, so the move would fail if db-1 still had the disk.
    await expectSuccess(bulkhead("mscs", "move", "data:sql", "--to", "db-2"));
    expect((await inNode("db-1", ["pgrep", "-f", "^sleep 300"])).stdout).toBe("");
  });
});
