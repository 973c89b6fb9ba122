/** A pair on Debian's kernel with shared disks, PostgreSQL, NFS and fence_ipmilan. A client commits rows throughout. */

import { once } from "node:events";
import { connect } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { waitForHealthyPair } from "../fleet.ts";
import type { Background } from "../machines/background.ts";
import { expectSuccess } from "../machines/steps.ts";
import { bulkhead, query, runProgram, until } from "../system.ts";
import { Ledger } from "./ledger.ts";
import { move, onlineOn, ownerOf, peerOf } from "./owners.ts";
import { createMachines, databaseAddress, db1, db2, fleetFile, shareAddress, witness } from "./pair-setup.ts";
import { enroll, reboot, startEmptyController, withFleetFile } from "./steps.ts";
import { diskFile, slowMs, type Vm } from "./vm.ts";

/** Connects to the database once a second during `action`. Resolves with the errors. */
async function connectDuring(action: Promise<void>): Promise<string[]> {
  const attempts: Promise<string[]>[] = [];
  const timer = setInterval(() => {
    const socket = connect({ host: databaseAddress, port: 5432 });
    const errors = once(socket, "connect").then(
      () => [],
      (error: unknown) => [String(error)],
    );
    attempts.push(errors.finally(() => socket.destroy()));
  }, 1000);
  await action.finally(() => clearInterval(timer));
  console.log(`${attempts.length} connections`);
  return (await Promise.all(attempts)).flat();
}

async function expectCause(group: string, from: Vm, cause: RegExp): Promise<void> {
  const newest = async () =>
    (await query<unknown[]>("mscs.history", { cluster: "data", group, limit: 1 }))[0];
  await expect
    .poll(newest, { timeout: 60_000 })
    .toMatchObject({ from: from.name, detail: expect.stringMatching(cause) });
}

/** The kernel lists a file system in sysfs for as long as it can write to it, in whichever namespace it is mounted. */
async function hasDisk(vm: Vm, disk: string): Promise<boolean> {
  const device = `$(basename $(readlink /dev/disk/by-id/virtio-${disk}))`;
  return (await vm.sh(`[ -e /sys/fs/ext4/${device} ] && echo yes || echo no`)) === "yes";
}

describe("a pair on virtual machines", () => {
  const ledger = new Ledger(databaseAddress);
  const running: Background[] = [];

  beforeAll(async () => {
    running.push(await startEmptyController());
    running.push(...(await createMachines()));
  });
  afterAll(async () => {
    await ledger.stop();
    await Promise.all([db1, db2, witness].map((vm) => vm.switchPower("off")));
    await Promise.all(running.map((background) => background.stop()));
  });

  it("passes validation on fresh machines, and forms a protected pair", async () => {
    await Promise.all([db1, db2, witness].map(enroll));
    const { id } = JSON.parse(await withFleetFile(fleetFile, "plan", "--json")) as { id: string };
    await expectSuccess(bulkhead("mscs", "validate", "data", "--plan", id));
    await withFleetFile(fleetFile, "apply", "--yes");
    await waitForHealthyPair(slowMs);
    await ledger.start();
    expect(await ledger.lostRows()).toEqual([]);
  });

  it("loses no row and refuses no connection in a move", async () => {
    const hasGates = () => db1.sh("crm_mon -1 | grep 'sql.ip.gate.*Started'");
    await until("the gates to be added", () => pause(3000).then(hasGates), slowMs);
    await waitForHealthyPair(slowMs);
    expect(await connectDuring(move("sql"))).toEqual([]);
    expect(await ledger.lostRows()).toEqual([]);
  });

  it("keeps the group's address when the network manager restarts", async () => {
    const owner = await ownerOf("sql");
    const server = () => owner.sh("head -n 1 /srv/sql/data/postmaster.pid");
    const before = await server();
    await owner.sh("systemctl restart systemd-networkd");
    await pause(20_000);
    expect(await ledger.lostRows()).toEqual([]);
    expect(await server()).toBe(before);
  });

  it.each(["sql", "files"])(
    "mounts the disk of %s only after a container on the other node has released it",
    async (group) => {
      const owner = await ownerOf(group);
      const writes =
        "while date >> /mnt/container.log && sync /mnt/container.log; do touch /run/wrote; sleep 1; done";
      const container = `mount --bind /srv/${group} /mnt; umount -l /srv/${group}; ${writes}`;
      await owner.sh(
        `rm -f /run/wrote; systemd-run --collect unshare --mount --propagation private sh -c '${container}'`,
      );
      await until("the container to write", () => owner.sh("ls /run/wrote"));
      // The new owner is checked first, so if both checks succeed, both nodes had the disk at once.
      const watch = async () => {
        await until(
          "the other node to mount",
          async () => ((await hasDisk(peerOf(owner), group)) ? true : pause(1000, null)),
          slowMs,
        );
        return hasDisk(owner, group);
      };
      const [hadBoth] = await Promise.all([watch(), move(group)]);
      expect(hadBoth).toBe(false);
      expect(await ledger.lostRows()).toEqual([]);
    },
  );

  // If the disk depends on the address, only the hold keeps the address from answering without the export.
  it.each([
    ["4.2", "share"],
    ["3", "share"],
    ["4.2", "address"],
  ])(
    "moves an NFS %s share there and back under a client with an open file, starting the %s first",
    async (version, first) => {
      if (first === "address") {
        await withFleetFile(fleetFile.replace("quickMount: true", "$&, dependsOn: [ip]"), "apply", "--yes");
        await waitForHealthyPair(slowMs);
      }
      const name = `open-${version}-${first}`;
      const file = `/mnt/${name}`;
      const options = `vers=${version},addr=${shareAddress},proto=tcp,${version === "3" ? "mountproto=tcp,nolock" : `clientaddr=${witness.address}`}`;
      await witness.sh(`mount -t nfs -o ${options} ${shareAddress}:/srv/files/public /mnt`);
      // dd keeps the file open, and exits at the first write that fails.
      const numbers =
        "n=0; while [ ! -e /run/stop ]; do n=$((n + 1)); echo $n; echo $n > /run/count; sleep 1; done";
      await witness.write(
        "/root/writer",
        `{ ${numbers}; } | dd of=${file} bs=4k oflag=sync 2> /run/errors; echo $? > /run/result`,
      );
      await witness.sh("rm -f /run/stop /run/result; systemd-run --collect sh /root/writer");
      const writtenOn = async (vm: Vm) => {
        const count = () => vm.sh(`wc -l < /srv/files/public/${name}`).then(Number);
        const lines = await until("the file", count);
        await until("more lines", async () => ((await count()) > lines + 2 ? true : null), 180_000);
      };
      await writtenOn(await ownerOf("files"));
      for (let moves = 0; moves < 2; moves += 1) {
        await move("files");
        await writtenOn(await ownerOf("files"));
      }
      await witness.sh("touch /run/stop");
      expect(
        await until("the writer to exit", () => witness.sh("cat /run/result")),
        await witness.sh("cat /run/errors"),
      ).toBe("0");
      await witness.sh(`seq $(cat /run/count) | cmp - ${file}; umount /mnt`);
    },
  );

  it("recovers from a file system that turns read-only", async () => {
    const owner = await ownerOf("files");
    await owner.sh("mount -o remount,abort /srv/files");
    const write = () => Promise.any([db1, db2].map((vm) => vm.sh("touch /srv/files/public/again")));
    // Poll slowly: each command takes CPU time that the emulated machine needs for its recovery.
    await until("the disk to be writable", () => pause(3000).then(write), 120_000);
    await waitForHealthyPair(slowMs);
  });

  it("loses no row in a power loss, and the BMC powers the node back on", async () => {
    const owner = await ownerOf("sql");
    await owner.switchPower("off");
    await onlineOn(peerOf(owner), "sql");
    expect(await ledger.lostRows()).toEqual([]);
    await expectCause("sql", owner, /lost|fenced/);
    await owner.booted();
    await waitForHealthyPair(slowMs);
  });

  it("loses no row in a clean reboot", async () => {
    const owner = await ownerOf("sql");
    await reboot(owner);
    await onlineOn(peerOf(owner), "sql");
    expect(await ledger.lostRows()).toEqual([]);
    await expectCause("sql", owner, /shut down|reboot/);
    await waitForHealthyPair(slowMs);
  });

  it("leaves both file systems intact", async () => {
    for (const group of ["sql", "files"]) {
      await expectSuccess(bulkhead("mscs", "offline", `data:${group}`, "--yes"));
      await expectSuccess(runProgram("e2fsck", ["-f", "-n", diskFile(group)]));
    }
  });
});
