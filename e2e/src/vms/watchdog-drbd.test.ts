/** A pair with watchdog fencing and PostgreSQL on DRBD, as in docs/guides/drbd.md. A client commits rows throughout. */
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { pair, waitForHealthyPair } from "../fleet.ts";
import type { Background } from "../machines/background.ts";
import { expectSuccess } from "../machines/steps.ts";
import { bulkhead, until } from "../system.ts";
import { bmcLogin, startBmc } from "./bmc.ts";
import { createDrbdMachines, drbdFleetFile } from "./drbd-setup.ts";
import { Ledger } from "./ledger.ts";
import { expectNoRestart, move, onlineOn, ownerOf, peerOf } from "./owners.ts";
import { databaseAddress, db1, db2, witness } from "./pair-setup.ts";
import { enroll, reboot, startEmptyController, tryFleetFile, withFleetFile } from "./steps.ts";
import { slowMs, type Vm } from "./vm.ts";

const ledger = new Ledger(databaseAddress);
const patience = { timeout: slowMs, interval: 3000 };

const ipmi = `agent: fence_ipmilan, nodes: { db-1: { ip: 10.77.0.211 }, db-2: { ip: 10.77.0.212 } },
      parameters: { lanplus: true, cipher: 3, username: ${bmcLogin.username}, passwd_script: /root/ipmi-password }`;

const setSystemdWatchdog = (microseconds: number): string =>
  `busctl set-property org.freedesktop.systemd1 /org/freedesktop/systemd1 org.freedesktop.systemd1.Manager RuntimeWatchdogUSec t ${microseconds}`;

async function expectUnprotected(reason: RegExp): Promise<void> {
  await expect
    .poll(async () => (await pair())?.protection, { timeout: slowMs, interval: 500 })
    .toMatchObject({ isProtected: false, why: expect.arrayContaining([expect.stringMatching(reason)]) });
}

async function expectRecovery(): Promise<void> {
  await waitForHealthyPair(slowMs);
  expect(await ledger.lostRows()).toEqual([]);
}

/** Resolves with the time at which the node's disk is the primary. */
async function promotionOf(vm: Vm): Promise<number> {
  await vm.sh("until [[ $(</proc/drbd) = *ro:Primary* ]]; do sleep 0.5; done");
  return performance.now();
}

/** Breaks the owner in a way that leaves it running, and expects that it is gone before the other node takes over. */
async function expectResetBeforeTakeover(breakNode: (owner: Vm) => Promise<unknown>): Promise<Vm> {
  const owner = await ownerOf("sql");
  const times = Promise.all([owner.lastSignOfLife(), promotionOf(peerOf(owner))]);
  const boot = await owner.booted();
  await breakNode(owner);
  const brokenAt = performance.now();
  const [resetAt, promotedAt] = await times;
  console.log(`Reset after ${seconds(resetAt - brokenAt)}, takeover after ${seconds(promotedAt - brokenAt)}`);
  expect(resetAt).toBeLessThan(promotedAt);
  await onlineOn(peerOf(owner), "sql");
  await owner.booted(boot);
  return owner;
}

async function cutPowerOfOwner(): Promise<void> {
  const owner = await ownerOf("sql");
  await owner.switchPower("off");
  const offAt = performance.now();
  console.log(`First write ${seconds((await ledger.firstCommitAfter(offAt)) - offAt)} after the power loss`);
  await owner.switchPower("on");
  await expectRecovery();
}

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

describe("a pair with watchdog fencing and DRBD", () => {
  const running: Background[] = [];

  beforeAll(async () => {
    running.push(await startEmptyController());
    await createDrbdMachines();
  });
  afterAll(async () => {
    await ledger.stop();
    await Promise.all([db1, db2, witness].map((vm) => vm.switchPower("off")));
    await Promise.all(running.map((background) => background.stop()));
  });

  it("passes validation on fresh machines", async () => {
    await Promise.all([db1, db2, witness].map(enroll));
    const { id } = JSON.parse(await withFleetFile(drbdFleetFile, "plan", "--json")) as { id: string };
    await expectSuccess(bulkhead("mscs", "validate", "data", "--plan", id));
  });

  it("refuses a missing watchdog, one that is in use, and asynchronous DRBD", async () => {
    await db1.sh("rmmod i6300esb");
    await db2.sh(`${setSystemdWatchdog(600e6)}; sed -i 's/protocol C/protocol A/' /etc/drbd.d/sql.res`);
    const { code, stdout, stderr } = await tryFleetFile(drbdFleetFile, "apply", "--yes");
    expect(code).not.toBe(0);
    for (const text of ["/dev/watchdog, which does not exist", "which systemd is using", "protocol C"])
      expect(stdout + stderr).toContain(text);
    for (const vm of [db1, db2])
      expect(await vm.sh("cat /etc/default/sbd /etc/corosync/corosync.conf")).not.toContain("bulkhead");
    await db1.sh("modprobe i6300esb");
    await db2.sh(`${setSystemdWatchdog(0)}; sed -i 's/protocol A/protocol C/' /etc/drbd.d/sql.res; sync`);
  });

  it("forms a protected pair", async () => {
    await withFleetFile(drbdFleetFile, "apply", "--yes");
    await ledger.start();
    await expectRecovery();
  });

  it("resets no node when the cluster software stops, or a node is evicted and rebuilt", async () => {
    const standby = peerOf(await ownerOf("sql"));
    await expectNoRestart(async () => {
      // Longer than the watchdog's timeout.
      await standby.sh("systemctl stop pacemaker; sleep 50; systemctl start pacemaker");
      await standby.sh("systemctl restart bulkhead-agent");
      await expectRecovery();
      await expectSuccess(bulkhead("mscs", "evict", `data:${standby.name}`, "--yes"));
      expect(await standby.sh("cat /sys/class/watchdog/watchdog0/state")).toBe("inactive");
      await expectSuccess(bulkhead("mscs", "rebuild", `data:${standby.name}`, "--yes"));
      await expectRecovery();
    });
  });

  it("shuts down cleanly in a reboot, and waits for a watchdog driver that is deny-listed and loads late", async () => {
    const owner = await ownerOf("sql");
    // sbd's boot delay is 121 s. Ubuntu deny-lists every watchdog driver.
    const wait = "while [ $(cut -d . -f 1 /proc/uptime) -lt 145 ]; do sleep 1; done";
    await owner.write(
      "/etc/modprobe.d/late.conf",
      `blacklist i6300esb\ninstall i6300esb ${wait}; modprobe --ignore-install i6300esb\n`,
    );
    await reboot(owner);
    await owner.sh("rm /etc/modprobe.d/late.conf; sync");
    expect(await owner.sh("journalctl --boot -1 --lines 50")).toContain("reboot.target");
    await expectRecovery();
    expect(await owner.sh("journalctl --boot --unit sbd")).not.toContain("Failed to start");
  });

  it("resets a lone node that loses the witness, and starts again once both are back", async () => {
    const owner = await ownerOf("sql");
    const boot = await owner.booted();
    await peerOf(owner).setConnected(false);
    await expectUnprotected(/is (down|lost)/);
    await witness.setConnected(false);
    await owner.booted(boot);
    await Promise.all([peerOf(owner), witness].map((vm) => vm.setConnected(true)));
    await expectRecovery();
  });

  it("loses no row in a power loss, and copies the changes to the returning node", cutPowerOfOwner);

  it("takes over from a node whose cluster software hangs only after its watchdog has reset it", async () => {
    await expectResetBeforeTakeover((owner) =>
      owner.sh("for name in sbd corosync pacemaker; do pkill -STOP $name; done"),
    );
    await expectRecovery();
  });

  it("takes over from an isolated node only after it has reset itself", async () => {
    const former = await expectResetBeforeTakeover((owner) => owner.setConnected(false));
    await former.setConnected(true);
    await expectRecovery();
  });

  it("loses no row in a move", async () => {
    await move("sql");
    await expectRecovery();
  });

  it("never promotes a disk that was disconnected", async () => {
    const owner = await ownerOf("sql");
    const standby = peerOf(owner);
    await standby.sh(
      "nft add table ip cut '{ chain in { type filter hook input priority 0; tcp dport 7788 drop; tcp sport 7788 drop; }; }'",
    );
    await expectUnprotected(/replica of mirror/);
    expect(await ledger.lostRows()).toEqual([]);
    expect((await bulkhead("mscs", "move", "data:sql", "--to", standby.name)).code).not.toBe(0);
    await expectSuccess(bulkhead("mscs", "clear", "data:sql"));
    await owner.switchPower("off");
    const isSettled = `crm_mon -1 | grep 'OFFLINE: . ${owner.name}'; crm_resource --wait`;
    await until("Pacemaker to finish", () => pause(3000).then(() => standby.sh(isSettled)), slowMs);
    expect(await standby.sh("nft delete table ip cut; drbdadm role sql")).toMatch(/^Secondary/);
    await owner.switchPower("on");
    await expectRecovery();
  });

  it("stops relying on the watchdog while sbd is not running", async () => {
    await expectNoRestart(async () => {
      await db2.sh("mount --bind /bin/false /usr/sbin/sbd; kill $(cat /run/sbd.pid)");
      await expectUnprotected(/Watchdog fencing is not active/);
      expect(await db1.sh("cibadmin --query --scope crm_config")).not.toContain("watchdog-timeout");
      await db2.sh("umount --lazy /usr/sbin/sbd");
      await expectRecovery();
    });
  });

  it("restarts a fencer that has not loaded the watchdog", async () => {
    const fencer = "/usr/lib/pacemaker/pacemaker-fenced";
    const devices = () => db2.sh("stonith_admin --list-registered 2>&1 || true");
    // Only the next start is without the CIB.
    await db2.write("/root/fencer", `#!/bin/sh\numount --lazy ${fencer}\nCIB_file=/none exec ${fencer}\n`);
    await expectNoRestart(async () => {
      await db2.sh(`chmod +x /root/fencer; mount --bind /root/fencer ${fencer}; pkill pacemaker-fence`);
      await expect.poll(devices, patience).toContain("0 fence devices");
      await expect.poll(devices, patience).toContain("watchdog");
      await expectRecovery();
    });
  });

  // These come late, because the checks of an IPMI device take most of an emulated CPU.
  it("resets no node when the watchdog is turned off, or on with other timers", async () => {
    running.push(startBmc(db1, "10.77.0.211"), startBmc(db2, "10.77.0.212"));
    for (const vm of [db1, db2]) {
      await vm.write("/root/ipmi-password", `#!/bin/sh\necho ${bmcLogin.password}\n`);
      await vm.sh("chmod 700 /root/ipmi-password; sync");
    }
    const both = drbdFleetFile.replace("watchdog: true", `${ipmi}, $&`);
    const steps = [
      { file: both.replace(", watchdog: true", ""), watchdog: /^inactive/ },
      { file: drbdFleetFile, watchdog: /^active 32$/ },
      { file: both, watchdog: /^active 32$/ },
      { file: both.replace("tokenMs: 10000", "tokenMs: 11000"), watchdog: /^active 35$/ },
    ];
    const server = async () => (await ownerOf("sql")).sh("head -n 1 /srv/sql/data/postmaster.pid");
    const before = await server();
    await expectNoRestart(async () => {
      for (const { file, watchdog } of steps) {
        console.log(await withFleetFile(file, "apply", "--yes"));
        await expectRecovery();
        for (const vm of [db1, db2])
          expect(await vm.sh("cd /sys/class/watchdog/watchdog0; echo $(cat state timeout)")).toMatch(
            watchdog,
          );
      }
    });
    expect(await server()).toBe(before);
  });

  it("falls back to the watchdog if the BMC has lost power too", async () => {
    await Promise.all(running.splice(-2).map((bmc) => bmc.stop()));
    await cutPowerOfOwner();
  });

  it("resets no node when the agent is uninstalled", async () => {
    const standby = peerOf(await ownerOf("sql"));
    await expectNoRestart(async () => {
      await standby.sh("bulkhead-agent uninstall --force");
      expect(await standby.sh("sleep 60; cat /sys/class/watchdog/watchdog0/state")).toBe("inactive");
      await expectUnprotected(/is down/);
      expect(await ledger.lostRows()).toEqual([]);
    });
  });
});
