/** The rows of the table of faults that need their own kernel: an NFS share on DRBD. Emulation makes the times meaningless. */
import { cellOf } from "@bulkhead/core/doctor/coverage";
import { afterAll, beforeAll, beforeEach, expect, it } from "vitest";
import { losePackets, repairLink } from "../coverage/cells.ts";
import { shown } from "../coverage/judge.ts";
import { pairView } from "../fleet.ts";
import type { Background } from "../machines/background.ts";
import { until } from "../system.ts";
import { createDrbdMachines, drbdFleetFile } from "./drbd-setup.ts";
import { ownerOf } from "./owners.ts";
import { databaseAddress as address, db1, db2, witness } from "./pair-setup.ts";
import { enroll, startEmptyController, startObserver, withFleetFile } from "./steps.ts";
import { slowMs } from "./vm.ts";

const client = witness;
const machines = [db1, db2, witness];
const observers = ["edge-1", "edge-2"];
const patience = { timeout: slowMs, interval: 1_000 };
const share =
  "share: { type: nfsShare, directory: /srv/sql, clients: 10.77.0.0/24, fsid: 1, looksAliveS: 30, dependsOn: [disk, ip] }";
const fleetFile = drbdFleetFile
  .replace(/db: \{.*/, share)
  .replace(/( +)resources:/, `$1outsideCheck: { observers: [${observers.join()}] }\n$&`);

const status = () => shown({ service: "data/sql" });
const write = () => client.sh("date >/mnt/file && sync /mnt/file");
const running: Background[] = [];

beforeAll(async () => {
  running.push(await startEmptyController());
  for (const name of observers) running.push(await startObserver(name));
  await createDrbdMachines("chmod 777 /srv/sql");
  await Promise.all(machines.map(enroll));
  await withFleetFile(fleetFile, "apply", "--yes");
  // A new pair changes its configuration once more, and Pacemaker runs no checks meanwhile.
  await until("the gate", () => db1.sh("crm_resource -r sql.ip.gate --locate | grep 'running on'"), slowMs);
  await db1.sh("crm_resource --wait");
  await client.sh(
    `mount -t nfs -o vers=3,addr=${address},proto=tcp,mountproto=tcp,nolock ${address}:/srv/sql /mnt`,
  );
});
afterAll(async () => {
  await Promise.all(machines.map((vm) => vm.switchPower("off")));
  await Promise.all(running.map((each) => each.stop()));
});
beforeEach(async () => {
  await expect.poll(status, patience).toMatchObject({ state: "up" });
  await write();
});

it.each([
  {
    fault: "stalled disk",
    cause: "stalled",
    script: "fsfreeze --freeze /srv/sql",
    repair: "fsfreeze --unfreeze /srv/sql",
  },
  {
    fault: "full disk",
    cause: "impaired",
    script: "fallocate -l 1G /srv/sql/fill || true",
    repair: "rm /srv/sql/fill",
  },
  {
    fault: "lossy link",
    cause: "outside-check",
    script: losePackets(20, "ens3"),
    repair: repairLink,
  },
] as const)("nfsShare, $fault: reported", async ({ fault, cause, script, repair }) => {
  expect(cellOf("nfsShare", fault)).toContain("reported");
  const owner = await ownerOf("sql");
  await owner.sh(script);
  try {
    await expect.poll(status, patience).toMatchObject({ cause, affectsClients: true });
  } finally {
    await owner.sh(repair);
  }
});

it.each([
  { kind: "nfsShare", name: "share", script: "exportfs -ua" },
  { kind: "drbd", name: "mirror", script: "exportfs -ua; exportfs -f; umount /srv/sql; drbdadm down sql" },
] as const)("$kind, dead: recovered", async ({ kind, name, script }) => {
  expect(cellOf(kind, "dead")).toContain("recovered");
  const resource = async () => (await pairView())?.groups[0]?.resources.find((one) => one.name === name);
  await (await ownerOf("sql")).sh(script);
  await expect.poll(async () => (await resource())?.failCount, patience).toBeGreaterThan(0);
  await expect.poll(() => write().then(status), patience).toMatchObject({ state: "up" });
});
