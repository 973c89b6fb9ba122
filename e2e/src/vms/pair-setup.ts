/** A pair of VMs with a witness, IPMI fencing, and shared disks for PostgreSQL and NFS. The disks have no multiple mount protection. */
import type { Background } from "../machines/background.ts";
import { bmcLogin, startBmc } from "./bmc.ts";
import { createDisk, Vm } from "./vm.ts";

export const db1 = new Vm("db-1", 11);
export const db2 = new Vm("db-2", 12);
export const witness = new Vm("witness-1", 20);
export const databaseAddress = "10.77.0.50";
export const shareAddress = "10.77.0.51";

/** One group with the distribution's disk agent and one with Bulkhead's. The timers allow for emulation. */
export const fleetFile = `
version: 1
mscs:
  data:
    nodes: [db-1, db-2]
    witness: witness-1
    tokenMs: 10000
    fencing:
      agent: fence_ipmilan
      parameters: { lanplus: true, cipher: 3, username: ${bmcLogin.username}, passwd_script: /root/ipmi-password }
      nodes: { db-1: { ip: 10.77.0.211 }, db-2: { ip: 10.77.0.212 } }
    groups:
      sql:
        preferredOwners: [db-1]
        resources:
          disk: { type: filesystem, device: /dev/disk/by-id/virtio-sql, mount: /srv/sql, looksAliveS: 10 }
          ip: { type: ipAddress, address: ${databaseAddress}/24, looksAliveS: 10 }
          db: { type: postgresql, dataDir: /srv/sql/data, dependsOn: [disk, ip], looksAliveS: 10, isAliveS: 60 }
      files:
        preferredOwners: [db-2]
        resources:
          disk: { type: filesystem, device: /dev/disk/by-id/virtio-files, mount: /srv/files, quickMount: true, looksAliveS: 10 }
          ip: { type: ipAddress, address: ${shareAddress}/24, looksAliveS: 10 }
          share: { type: nfsShare, directory: /srv/files/public, clients: 10.77.0.0/24, fsid: 1, looksAliveS: 60, dependsOn: [disk, ip] }
`;

export const createDatabase = `
install -d -o postgres -m 700 /srv/sql/data
cd /; runuser -u postgres -- /usr/lib/postgresql/*/bin/initdb --no-sync --auth=trust /srv/sql/data
echo "listen_addresses = '*'" >> /srv/sql/data/postgresql.conf
echo 'host all all 10.77.0.0/24 trust' >> /srv/sql/data/pg_hba.conf`;

const fillDisks = `
for disk in sql files; do
  mkfs.ext4 -q -O ^mmp /dev/disk/by-id/virtio-$disk
  mkdir -p /srv/$disk
  mount /dev/disk/by-id/virtio-$disk /srv/$disk
done
install -d -m 777 /srv/files/public
${createDatabase}
umount /srv/sql /srv/files`;

/** Boots the machines and prepares them as an admin would. Resolves with their BMCs. */
export async function createMachines(): Promise<Background[]> {
  const disks = ["sql", "files"];
  for (const disk of disks) createDisk(disk, 2 ** 29);
  await Promise.all([createNode(db1, disks), createNode(db2, disks), witness.create("witness")]);
  await db1.sh(fillDisks);
  return [startBmc(db1, "10.77.0.211"), startBmc(db2, "10.77.0.212")];
}

async function createNode(vm: Vm, disks: string[]): Promise<void> {
  await vm.create("pair", { disks });
  await vm.write("/root/ipmi-password", `#!/bin/sh\necho ${bmcLogin.password}\n`);
  await vm.sh("chmod 700 /root/ipmi-password; sync");
}
