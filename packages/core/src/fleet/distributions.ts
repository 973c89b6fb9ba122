/**
 * What differs between the Linux distributions that nodes run: packages and how they are installed, units, files. Everything
 * that is the same everywhere, or that a program of the system answers itself, is not here. Names are those of the packages' own
 * build files.
 */

/** What a node may lack besides the programs of resources, whose types name their packages. */
export type Need = "pair" | "witness" | "resourceAgents" | "fenceAgents" | "nftables" | "postgresql";

/** Names of packages, separated by blanks. */
export type PackageNames = Readonly<Record<Distribution["family"], string>>;

/** Where all distributions have one name for it. */
export function sameEverywhere(names: string): PackageNames {
  return { debian: names, redhat: names, suse: names };
}

export interface Distribution {
  family: "debian" | "redhat" | "suse";
  /** For a person, as root; names of packages follow. */
  install: string;
  /** The same for a program: asks nothing. */
  installUnattended: string;
  /** Names of packages, separated by blanks. */
  packages: Readonly<Record<Need, string>>;
  /** Units whose names differ. */
  units: { chrony: string; samba: string };
  /** Where the unit of corosync-qnetd reads its options. */
  qnetdOptions: string;
  /** A directory that the package of Corosync brings, with the rotation of what is in it. */
  corosyncLogs: string;
}

const debian: Distribution = {
  family: "debian",
  install: "apt-get install --no-install-recommends",
  installUnattended:
    "export DEBIAN_FRONTEND=noninteractive; apt-get update -q && apt-get install -q -y --no-install-recommends",
  packages: {
    pair: "pacemaker pacemaker-cli-utils corosync corosync-qdevice resource-agents kmod psmisc libnss3-tools openssl",
    witness: "corosync-qnetd libnss3-tools openssl",
    resourceAgents: "resource-agents",
    fenceAgents: "fence-agents",
    nftables: "nftables",
    postgresql: "postgresql",
  },
  units: { chrony: "chrony", samba: "smbd" },
  qnetdOptions: "/etc/default/corosync-qnetd",
  corosyncLogs: "/var/log/corosync",
};

/** Ubuntu splits the resource agents: Filesystem and exportfs are in the second package. */
const ubuntuAgents = "resource-agents-base resource-agents-extra";
const ubuntu: Distribution = {
  ...debian,
  packages: {
    ...debian.packages,
    pair: debian.packages.pair.replace("resource-agents", ubuntuAgents),
    resourceAgents: ubuntuAgents,
  },
};

/** The engine's packages are in the High Availability repository, which is off until somebody asks for it. */
const redhat: Distribution = {
  family: "redhat",
  install: "dnf install --enablerepo='*highavailability*'",
  installUnattended: "dnf install -y --enablerepo='*highavailability*'",
  packages: {
    pair: "pacemaker pacemaker-cli corosync corosync-qdevice resource-agents nss-tools openssl",
    witness: "corosync-qnetd nss-tools openssl",
    resourceAgents: "resource-agents",
    fenceAgents: "fence-agents-all",
    nftables: "nftables",
    postgresql: "postgresql-server",
  },
  units: { chrony: "chronyd", samba: "smb" },
  qnetdOptions: "/etc/sysconfig/corosync-qnetd",
  corosyncLogs: "/var/log/cluster",
};

const suse: Distribution = {
  ...redhat,
  family: "suse",
  install: "zypper install --no-recommends",
  installUnattended: "zypper --non-interactive install --no-recommends",
  packages: {
    ...redhat.packages,
    pair: "pacemaker pacemaker-cli corosync corosync-qdevice resource-agents mozilla-nss-tools openssl",
    witness: "corosync-qnetd mozilla-nss-tools openssl",
    fenceAgents: "fence-agents",
  },
};

/** By `ID` and `ID_LIKE`: the derivatives that do not name their origin, and reports that carry the ID alone. */
const families: readonly [RegExp, Distribution][] = [
  [/^debian$/, debian],
  [/^ubuntu$/, ubuntu],
  [/^(rhel|centos|fedora|almalinux|rocky|ol)$/, redhat],
  [/^(suse|sle.*|opensuse.*)$/, suse],
];

/** `osRelease`: the text of /etc/os-release. A system that is not known is taken for Debian, whose names most others share. */
export function distributionOf(osRelease: string): Distribution {
  const field = (name: string) => new RegExp(`^${name}=["']?([^"'\\n]*)`, "m").exec(osRelease)?.[1] ?? "";
  const ids = `${field("ID")} ${field("ID_LIKE")}`.toLowerCase().split(/\s+/);
  for (const id of ids) {
    const known = families.find(([form]) => form.test(id));
    if (known !== undefined) return known[1];
  }
  return debian;
}

/** One command for all that is missing. */
export function installCommand(
  { install, family, packages }: Distribution,
  needs: readonly (Need | PackageNames)[],
): string {
  const names = needs.flatMap((need) =>
    (typeof need === "string" ? packages[need] : need[family]).split(" "),
  );
  return `${install} ${[...new Set(names)].join(" ")}`;
}

/** The oldest versions that work: Corosync 2 has no knet, Pacemaker 2.0 no `critical` and no degraded results. */
const minimumVersions: Readonly<Record<string, string>> = { nft: "1.0", corosync: "3.0", pacemakerd: "2.1" };

/** The version in what a program prints about itself; null = there is none. */
export function versionIn(text: string): string | null {
  return /\d+\.\d+[\w.+~-]*/.exec(text)?.[0] ?? null;
}

/** A sentence if this version of the program is too old, otherwise null. A version that cannot be read passes. */
export function tooOld(program: string, version: string | null): string | null {
  const minimum = minimumVersions[program];
  if (minimum === undefined || version === null || !/^\d/.test(version)) return null;
  const rank = (text: string): number => {
    const [major = 0, minor = 0] = text.split(".").map((part) => Number.parseInt(part, 10));
    return major * 1000 + minor;
  };
  return rank(version) < rank(minimum)
    ? `${program} ${version} is too old: Bulkhead needs ${minimum} or newer`
    : null;
}

export const tooOldFix = "Upgrade to a supported system, such as Debian 12, Ubuntu 24.04, RHEL 9 or SUSE 16";
