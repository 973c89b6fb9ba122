/** The first site's database on three virtual machines, without a fence device. */
import pg from "pg";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import type { Background } from "../machines/background.ts";
import { command } from "../machines/manual.ts";
import { applyFirstFleet } from "../machines/steps.ts";
import { until } from "../system.ts";
import { Ledger } from "./ledger.ts";
import { expectNoRestart, peerOf } from "./owners.ts";
import { db1, db2, witness } from "./pair-setup.ts";
import { enroll, startEmptyController } from "./steps.ts";
import { slowMs, type Vm } from "./vm.ts";

const machines = [db1, db2, witness];
const address = "10.77.0.51";
const login = { user: "app", password: "app-password" };
const ledger = new Ledger(address, login);

/**
 * Three emulated machines saturate two slow cores. Reloading systemd then takes longer than the agent waits, so it happens less
 * often and without generators.
 */
const forEmulation = `rm -f /etc/init.d/corosync* /etc/init.d/pacemaker /etc/systemd/system/*.requires/sbd.service
mkdir -p /run/systemd/system-generators
for generator in /lib/systemd/system-generators/*; do ln -s /dev/null /run/systemd/system-generators/\${generator##*/}; done
cat > /usr/local/bin/systemctl <<'END'
#!/bin/sh
case "$1" in enable | disable) set -- --no-reload "$@" ;; esac
exec /bin/systemctl "$@"
END
chmod +x /usr/local/bin/systemctl`;

async function create(vm: Vm): Promise<void> {
  await vm.create(vm === witness ? "witness" : "pair");
  if (vm !== witness) await vm.sh(`systemctl stop pacemaker; systemctl stop corosync; ${command(/pg_hba/)}`);
  await vm.sh(`${forEmulation}; sync`);
}

/** Waits until the replica is synchronous, and both nodes could win the witness's term. */
function protectedPrimary(): Promise<Vm> {
  const query =
    "sleep 5; for name in witness replication; do attrd_updater -QA -n bulkhead-$name-sql.db; done";
  const find = async () => {
    const attributes = await db1.sh(query);
    const replica = [db1, db2].find(({ name }) => attributes.includes(`host="${name}" value="synchronous"`));
    return replica && attributes.match(/"ready"/g)?.length === 2 ? peerOf(replica) : null;
  };
  return until("a protected primary", find, slowMs);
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
    await Promise.all(machines.map(create));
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
    // The agents add the gate, which resets waiting clients, once they know each other's version.
    await until("the address's gate", () => db1.sh("sleep 5; crm_resource --list-raw | grep gate"), slowMs);
    // A failover needs no agent. Emulated ones are never idle, and would make the replica's login time out.
    await Promise.all(machines.map((vm) => vm.sh("systemctl stop bulkhead-agent")));
    const typed = `printf '%s\\n' ${login.password} ${login.password}`;
    await (await protectedPrimary()).sh(`${typed} | ${command(/createuser/)}; ${command(/createdb/)}`);
    await ledger.start();
    expect(await ledger.lostRows()).toEqual([]);
  });

  it("replaces a primary that is paused for a minute, which then acknowledges nothing and rejoins", async () => {
    const former = await protectedPrimary();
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
      expect(await protectedPrimary()).toBe(peerOf(former));
    });
    const { rows } = await (await connect(former.address)).query(
      "SELECT pg_is_in_recovery() AS replica, count(*) AS late FROM ledger WHERE seq < 0",
    );
    expect(rows).toEqual([{ replica: true, late: "0" }]);
    expect(await ledger.lostRows()).toEqual([]);
  });
});
