/** The programs that the lab needs, and their packages. Must import no npm package. */

import { distributionOf } from "../../../packages/core/src/fleet/distributions.ts";
import { backupProgramPath } from "./backup-program.ts";
import { brokerPath } from "./broker.ts";
import { poolerPath } from "./pooler.ts";
import { postgresBinDir } from "./postgres-bin-dir.ts";
import type { Tier } from "./topology.ts";

export interface LabProgram {
  program: string;
  /** Space-separated names. */
  packages: string;
  tier: Tier;
}

/** Path of systemd, relative to a system's root directory. */
export const systemdPath = "/usr/lib/systemd/systemd";

/** The lab installs only with apt, so any other system gets Debian's names. The software of a node is named as for a real node. */
export function labPrograms(osRelease: string): LabProgram[] {
  const own = distributionOf(osRelease);
  const { packages } = own.family === "debian" ? own : distributionOf("");
  return [
    { program: "nft", packages: packages.nftables, tier: "front" },
    { program: "python3", packages: packages.python, tier: "front" },
    { program: "ip", packages: "iproute2", tier: "front" },
    { program: "nsenter", packages: "util-linux", tier: "front" },
    { program: "unshare", packages: "util-linux", tier: "front" },
    { program: "setpriv", packages: "util-linux", tier: "front" },
    { program: "ps", packages: "procps", tier: "front" },
    { program: "nginx", packages: "nginx-light", tier: "front" },
    { program: "curl", packages: "curl", tier: "front" },
    { program: systemdPath, packages: "systemd", tier: "back" },
    { program: "modprobe", packages: packages.pair, tier: "back" },
    { program: "corosync", packages: packages.pair, tier: "back" },
    { program: "corosync-qdevice", packages: packages.pair, tier: "back" },
    { program: "corosync-qnetd", packages: packages.witness, tier: "back" },
    { program: "pacemakerd", packages: packages.pair, tier: "back" },
    { program: "crm_mon", packages: packages.pair, tier: "back" },
    { program: "/usr/lib/ocf/resource.d/heartbeat/pgsql", packages: packages.resourceAgents, tier: "back" },
    {
      program: "/usr/lib/ocf/resource.d/heartbeat/Filesystem",
      packages: packages.resourceAgents,
      tier: "back",
    },
    { program: `${postgresBinDir() ?? ""}/initdb`, packages: packages.postgresql, tier: "back" },
    { program: "mkfs.ext4", packages: "e2fsprogs", tier: "back" },
    { program: "losetup", packages: "mount", tier: "back" },
  ];
}

/** The lab runs without these, but omits the parts that need them. */
export const optionalPrograms: readonly LabProgram[] = [
  { program: brokerPath, packages: "mosquitto", tier: "back" },
  { program: poolerPath, packages: "pgbouncer", tier: "back" },
  { program: backupProgramPath, packages: "pgbackrest", tier: "back" },
];

export function packagesOf(programs: readonly LabProgram[]): string[] {
  return [...new Set(programs.flatMap(({ packages }) => packages.split(" ")))];
}
