/** The first site's database on three virtual machines, without a fence device. */
import pg from "pg";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { waitForHealthyPair } from "../fleet.ts";
import type { Background } from "../machines/background.ts";
import { command } from "../machines/manual.ts";
import { applyFirstFleet } from "../machines/steps.ts";
import { Ledger } from "./ledger.ts";
import { expectNoRestart, ownerOf, peerOf } from "./owners.ts";
import { db1, db2, witness } from "./pair-setup.ts";
import { enroll, startEmptyController } from "./steps.ts";
import { slowMs, type Vm } from "./vm.ts";

const machines = [db1, db2, witness];
const address = "10.77.0.51";
const login = { user: "app", password: "app-password" };
const ledger = new Ledger(address, login);

async function createNode(vm: Vm): Promise<void> {
  await vm.create("pair");
  // With these scripts, enabling or disabling a unit reloads systemd three times, which takes an emulated CPU over 90 s.
  await vm.sh(
    "systemctl stop pacemaker; systemctl stop corosync; rm -f /etc/init.d/corosync* /etc/init.d/pacemaker",
  );
  await vm.sh(`${command(/pg_hba/)}; sync`);
}

async function connect(host: string): Promise<pg.Client> {
  const client = new pg.Client({ host, ...login });
  client.on("error", () => undefined);
  await client.connect();
  onTestFinished(() => client.end());
  return client;
}

const outcomeOf = (client: pg.Client, statement: string): Promise<string> =>
  client.query(statement).then(
    () => "acknowledged",
    () => "failed",
  );

describe("a replicated database without a fence device", () => {
  let controller: Background | undefined;

  beforeAll(async () => {
    controller = await startEmptyController();
    await Promise.all([createNode(db1), createNode(db2), witness.create("witness")]);
  });
  afterAll(async () => {
    await ledger.stop();
    await Promise.all(machines.map((vm) => vm.switchPower("off")));
    await controller?.stop();
  });

  it("serves clients", async () => {
    await Promise.all(machines.map(enroll));
    await applyFirstFleet({
      without: ["wlbs", "intranet", "fencing"],
      // Emulated CPUs cannot run every check once a second.
      adapt: (text) => text.replaceAll(/type: \w+,/g, "$& looksAliveS: 10,"),
    });
    await waitForHealthyPair(slowMs);
    const typed = `printf '%s\\n' ${login.password} ${login.password}`;
    await (await ownerOf("sql")).sh(`${typed} | ${command(/createuser/)}; ${command(/createdb/)}`);
    await ledger.start();
    expect(await ledger.lostRows()).toEqual([]);
  });

  it("replaces a primary that is paused for a minute, which then acknowledges nothing and rejoins", async () => {
    const former = await ownerOf("sql");
    const [waiting, direct] = await Promise.all([connect(address), connect(former.address)]);
    const endless = outcomeOf(waiting, "SELECT pg_sleep(3600)");
    await direct.query("SELECT pg_sleep(1)");
    await expectNoRestart(async () => {
      const [pausedAt, resumed] = [performance.now(), former.pause(60_000)];
      const outageS = ((await ledger.firstCommitAfter(pausedAt + 100)) - pausedAt) / 1000;
      console.log(`First write ${outageS.toFixed(1)} s after the pause began`);
      expect(outageS, "before the machine resumes").toBeLessThan(60);
      const late = outcomeOf(direct, "INSERT INTO ledger VALUES (-1)");
      await resumed;
      expect([await late, await endless]).toEqual(["failed", "failed"]);
      await waitForHealthyPair(slowMs);
    });
    expect(await ownerOf("sql")).toBe(peerOf(former));
    expect(await ledger.lostRows()).toEqual([]);
  });
});
