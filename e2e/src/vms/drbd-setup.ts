/** A pair of VMs with watchdogs and no shared disk, set up with the commands and files in docs/guides/drbd.md. */
import { blocksOf } from "./page-blocks.ts";
import { createDatabase, db1, db2, witness } from "./pair-setup.ts";
import { createDisk, type Vm } from "./vm.ts";

const block = blocksOf("docs/guides/drbd.md");

/** The page's fleet file, with timers that allow for emulation. */
export const drbdFleetFile = block("type: drbd")
  .replace(/timing: .*/, "tokenMs: 10000")
  .replaceAll(/type: \w+,/g, "$& looksAliveS: 10,");

export async function createDrbdMachines(fillDisk = createDatabase): Promise<void> {
  await Promise.all([createNode(db1), createNode(db2), witness.create("witness")]);
  await db1.sh(block("mkfs.ext4"));
  await db1.sh(`mount /dev/drbd0 /srv/sql\n${fillDisk}\numount /srv/sql`);
  await db1.sh(block("drbdadm secondary"));
}

async function createNode(vm: Vm): Promise<void> {
  createDisk(vm.name, 2 ** 28);
  await vm.create("pair", { disks: [vm.name], hasWatchdog: true });
  await vm.write("/etc/drbd.d/sql.res", block("resource sql {"));
  await vm.sh(`mkdir /srv/sql\n${block("create-md")}\nsync`);
}
