/**
 * The differences between the Linux distributions that nodes run: package names, install commands, units and file paths. Anything
 * that is the same everywhere, or that can be queried on the system, is omitted. Names come from the packages' build files.
 */

/** Software that a node may be missing. Resource types list their own packages separately. */
export type Requirement =
  | "pair"
  | "witness"
  | "resourceAgents"
  | "fenceAgents"
  | "fencing"
  | "ethtool"
  | "nftables"
  | "python"
  | "postgresql";

/** Space-separated package names, by distribution family. */
export type PackageNames = Readonly<Record<Distribution["family"], string>>;

/** For packages that have the same name in all distributions. */
export function forAllDistributions(names: string): PackageNames {
  return { debian: names, redhat: names, suse: names };
}

export interface Distribution {
  family: "debian" | "redhat" | "suse";
  /** The interactive install command, run as root and followed by package names. It skips those that are installed. */
  install: string;
  /** The non-interactive install script, followed by package names. It skips those that are installed, and starts no daemon. */
  installUnattended: string;
  /** Space-separated package names. */
  packages: Readonly<Record<Requirement, string>>;
  /** The agents of Bulkhead's fencing forms that no package of the distribution has. */
  lacksFenceAgents: readonly string[];
  /** The systemd units whose names vary by distribution. */
  units: { chrony: string; samba: string };
  /** The options file of the corosync-qnetd unit. */
  qnetdOptions: string;
  /** The options file of the sbd unit, which Pacemaker reads too. */
  sbdOptions: string;
  /** The log directory that the Corosync package creates and sets up rotation for. */
  corosyncLogs: string;
}

/**
 * Debian's packages start their daemons, which would form a cluster of their own. The policy that prevents this applies only to this
 * command, in case a power loss leaves it behind. The admin's own policy stays. An interrupted installation is completed first.
 */
const unattendedApt = `export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 BULKHEAD_INSTALL=1
policy=/usr/sbin/policy-rc.d
if [ ! -e $policy ] || grep -q BULKHEAD_INSTALL $policy; then
  trap 'rm -f $policy' EXIT
  trap 'exit 130' HUP INT TERM
  printf '#!/bin/sh\\n[ -z "$BULKHEAD_INSTALL" ] || exit 101\\n' >$policy
  chmod 755 $policy
fi
dpkg --configure --pending --force-confold || true
apt-get update -qq || true
apt-get install -q -y -o DPkg::Lock::Timeout=300 --fix-broken --no-remove --no-upgrade --no-install-recommends`;

const debian: Distribution = {
  family: "debian",
  install: "apt-get install --no-upgrade --no-install-recommends",
  installUnattended: unattendedApt,
  packages: {
    pair: "pacemaker pacemaker-cli-utils corosync corosync-qdevice resource-agents kmod psmisc nftables libnss3-tools openssl",
    witness: "corosync-qnetd libnss3-tools openssl",
    resourceAgents: "resource-agents",
    fenceAgents: "fence-agents",
    fencing: "sbd fence-agents ipmitool openssh-client",
    ethtool: "ethtool",
    nftables: "nftables",
    python: "python3-minimal",
    postgresql: "postgresql",
  },
  lacksFenceAgents: [],
  units: { chrony: "chrony", samba: "smbd" },
  qnetdOptions: "/etc/default/corosync-qnetd",
  sbdOptions: "/etc/default/sbd",
  corosyncLogs: "/var/log/corosync",
};

/** From Debian 13, all fence agents together take more than 1 GB. */
const singleFenceAgents = "fence-agents-ipmilan fence-agents-pve fence-agents-vmware-rest fence-agents-virsh";
const newerDebian: Distribution = {
  ...debian,
  packages: {
    ...debian.packages,
    fencing: debian.packages.fencing.replace("fence-agents", singleFenceAgents),
  },
};

/** Ubuntu splits the resource agents: Filesystem and exportfs are in the second package. */
const ubuntuAgents = "resource-agents-base resource-agents-extra";
/** Ubuntu 24.10 dropped the package that has both. */
const ubuntuFenceAgents = "fence-agents-base fence-agents-extra";
const ubuntu: Distribution = {
  ...debian,
  packages: {
    ...debian.packages,
    pair: debian.packages.pair.replace("resource-agents", ubuntuAgents),
    resourceAgents: ubuntuAgents,
    fenceAgents: ubuntuFenceAgents,
    fencing: debian.packages.fencing.replace("fence-agents", ubuntuFenceAgents),
  },
};

/** The ways in which Debian and its derivatives package the same programs. */
const packagings = [
  [singleFenceAgents, ubuntuFenceAgents, "fence-agents"],
  [ubuntuAgents, "resource-agents"],
];

/** Replaces the names that the machine doesn't offer, if it has the same programs under others. */
export function offeredPackages(names: string, offered: readonly string[]): string {
  const isOffered = (form: string): boolean => form.split(" ").every((name) => offered.includes(name));
  return packagings.reduce((text, forms) => {
    const listed = forms.find((form) => ` ${text} `.includes(` ${form} `));
    if (listed === undefined || isOffered(listed)) return text;
    return text.replace(listed, forms.find(isOffered) ?? listed);
  }, names);
}

/**
 * The IDs of the High Availability repository, which is disabled by default. A wider pattern would select its variants for other
 * subscriptions. They are enabled with --setopt, because --enablerepo fails if one doesn't exist.
 */
export const clusterRepositories = ["highavailability", "rhel-*-highavailability-rpms"];
const withClusterRepository = clusterRepositories.map((id) => `--setopt='${id}.enabled=1'`).join(" ");

/** An upgrade of these RPMs can restart a running cluster, so no install may pull one in. */
const clusterRpms = "'pacemaker*' 'corosync*' sbd";
const updateFirst = "Update this machine's packages while it serves no clients, and try again.";

/** Without --nobest, dnf upgrades the packages that it is given. Naming an installed version makes it choose others that fit, or fail. */
const dnfInstall = (kept: string): string =>
  `dnf install --nobest ${withClusterRepository} $(rpm -qa ${kept})`;

const unattendedDnf = `install_missing() {
  ${dnfInstall(`${clusterRpms} "$@"`)} -y "$@" && return
  echo "If dnf reports a conflict with an installed version: ${updateFirst}" >&2
  return 1
}
install_missing`;

/** zypper upgrades the packages that it is given. With --capability it doesn't, but may choose a substitute such as BusyBox. */
const missingRpms = "$(for p; do rpm -q --quiet $p || echo $p; done)";
const zypperInstall = "install --no-recommends";

/** zypper's locks would outlast an interrupted script, so a dry run looks for upgrades instead. */
const unattendedZypper = `install_missing() {
  new=${missingRpms}
  [ -n "$new" ] || return 0
  if ! plan=$(zypper --non-interactive --xmlout ${zypperInstall} --dry-run $new); then
    printf '%s\\n' "$plan" | sed 's/<[^>]*>//g' | grep . >&2
    return 1
  fi
  for name in $(rpm -qa --queryformat '%{NAME} ' ${clusterRpms} "$@"); do
    printf '%s\\n' "$plan" | grep -F ' edition-old=' | grep -qF " name=\\"$name\\"" || continue
    echo "Nothing was installed, because zypper would upgrade $name. ${updateFirst}" >&2
    return 1
  done
  zypper --non-interactive --no-refresh ${zypperInstall} $new
}
install_missing`;

const redhat: Distribution = {
  family: "redhat",
  install: dnfInstall(clusterRpms),
  installUnattended: unattendedDnf,
  packages: {
    pair: "pacemaker pacemaker-cli corosync corosync-qdevice resource-agents nftables nss-tools openssl",
    witness: "corosync-qnetd nss-tools openssl",
    resourceAgents: "resource-agents",
    fenceAgents: "fence-agents-all fence-agents-virsh",
    fencing: "sbd fence-agents-ipmilan fence-agents-vmware-rest fence-agents-virsh ipmitool",
    ethtool: "ethtool",
    nftables: "nftables",
    python: "python3",
    // The second has pg_waldump.
    postgresql: "postgresql-server postgresql-contrib",
  },
  lacksFenceAgents: ["fence_pve"],
  units: { chrony: "chronyd", samba: "smb" },
  qnetdOptions: "/etc/sysconfig/corosync-qnetd",
  sbdOptions: "/etc/sysconfig/sbd",
  corosyncLogs: "/var/log/cluster",
};

const suse: Distribution = {
  ...redhat,
  family: "suse",
  install: `sh -c 'new=${missingRpms}; [ -z "$new" ] || zypper ${zypperInstall} $new' -`,
  installUnattended: unattendedZypper,
  lacksFenceAgents: [],
  packages: {
    ...redhat.packages,
    pair: "pacemaker pacemaker-cli corosync corosync-qdevice resource-agents nftables mozilla-nss-tools openssl",
    witness: "corosync-qnetd mozilla-nss-tools openssl",
    fenceAgents: "fence-agents",
    fencing: "sbd fence-agents ipmitool",
    python: "python3-base",
  },
};

/** Matched against `ID` and `ID_LIKE`. Derivatives are listed because some do not name their parent, and some reports have only the ID. */
const families: readonly [RegExp, Distribution][] = [
  [/^debian$/, debian],
  [/^ubuntu$/, ubuntu],
  [/^(rhel|centos|fedora|almalinux|rocky|ol)$/, redhat],
  [/^(suse|sle.*|opensuse.*)$/, suse],
];

/** A field of /etc/os-release, whose content is `osRelease`. Empty if it is missing. */
export function osReleaseField(osRelease: string, name: string): string {
  return new RegExp(`^${name}=["']?([^"'\\n]*)`, "m").exec(osRelease)?.[1] ?? "";
}

/** Null if the system is none of the supported distributions or their derivatives. */
export function knownDistribution(osRelease: string): Distribution | null {
  const ids = `${osReleaseField(osRelease, "ID")} ${osReleaseField(osRelease, "ID_LIKE")}`;
  for (const id of ids.toLowerCase().split(/\s+/)) {
    const known = families.find(([form]) => form.test(id));
    if (known?.[1] === debian && Number(osReleaseField(osRelease, "VERSION_ID")) >= 13) return newerDebian;
    if (known !== undefined) return known[1];
  }
  return null;
}

/** Unknown systems are treated as Debian, whose package names are the most common. */
export function distributionOf(osRelease: string): Distribution {
  return knownDistribution(osRelease) ?? debian;
}

/** A single command that installs all missing packages. */
export function installCommand(
  { install, family, packages }: Distribution,
  needs: readonly (Requirement | PackageNames)[],
): string {
  const names = needs.flatMap((need) =>
    (typeof need === "string" ? packages[need] : need[family]).split(" "),
  );
  return `${install} ${[...new Set(names)].join(" ")}`;
}

/** What a machine can be used for, and the software that it needs for that. */
export const nodePurposes = [
  { service: "wlbs", title: "front host", need: "nftables" },
  { service: "mscs", title: "pair node", need: "pair" },
  { service: "witness", title: "witness", need: "witness" },
] as const satisfies readonly { service: string; title: string; need: Requirement }[];

interface SupportedSystem {
  title: string;
  distribution: Distribution;
}

/** The systems to choose from before a machine has reported its own. */
export const supportedSystems: readonly [SupportedSystem, ...SupportedSystem[]] = [
  { title: "Debian 12", distribution: debian },
  { title: "Debian 13 or newer", distribution: newerDebian },
  { title: "Ubuntu", distribution: ubuntu },
  { title: "RHEL, AlmaLinux or Rocky Linux", distribution: redhat },
  { title: "SUSE", distribution: suse },
];

/** The oldest supported versions. Corosync 2 lacks knet, and Pacemaker 2.0 lacks `critical` and degraded results. */
const minimumVersions: Readonly<Record<string, string>> = { nft: "1.0", corosync: "3.0", pacemakerd: "2.1" };

/** Extracts the version from a program's version output. Returns null if there is none. */
export function extractVersion(text: string): string | null {
  return /\d+\.\d+[\w.+~-]*/.exec(text)?.[0] ?? null;
}

/** Returns a message if this version of the program is too old, or null. An unparsable version is accepted. */
export function checkMinimumVersion(program: string, version: string | null): string | null {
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
