/** The system programs that tests use, and their installation. */
import fs from "node:fs";
import path from "node:path";
import { canInstall, installSystemPackages } from "../apt.ts";
import { missingChromiumPackages } from "../chromium.ts";
import { labCheck } from "../lab.ts";

/** Space-separated package names, by the name of a program or by the absolute path of a file. A path can be a glob pattern. */
export type Programs = Readonly<Record<string, string>>;

export const keepalived: Programs = { keepalived: "keepalived", killall: "psmisc" };

export const ansible: Programs = { "ansible-playbook": "ansible-core" };

/** On Ubuntu, mmdebstrap doesn't bring the keys of Debian's archive along. */
export const systemBuilder: Programs = {
  mmdebstrap: "mmdebstrap",
  "/usr/share/keyrings/debian-archive-keyring.*": "debian-archive-keyring",
};

export const fileSystems: Programs = { "mkfs.ext4": "e2fsprogs", "mkfs.btrfs": "btrfs-progs" };

export const integrationPrograms: Programs = {
  curl: "curl",
  jq: "jq",
  "/usr/sbin/nginx": "nginx-light",
  zsh: "zsh",
  fish: "fish",
  ...keepalived,
  "iptables-restore": "iptables",
  ...fileSystems,
  bindfs: "bindfs",
  dnf: "dnf",
  pgbackrest: "pgbackrest",
  zypper: "zypper",
  rpmbuild: "rpm",
  createrepo_c: "createrepo-c",
  rsyslogd: "rsyslog",
  "/usr/lib/*/rsyslog/lmnsd_gtls.so": "rsyslog-gnutls",
  "/usr/lib/*/rsyslog/lmnsd_ossl.so": "rsyslog-openssl",
  aiosmtpd: "python3-aiosmtpd",
  webhook: "webhook",
  prometheus: "prometheus",
  "prometheus-alertmanager": "prometheus-alertmanager",
};

function missingPackages(programs: Programs): string[] {
  const folders = (process.env.PATH ?? "").split(path.delimiter);
  const isInstalled = (name: string): boolean =>
    path.isAbsolute(name)
      ? fs.globSync(name).length > 0
      : folders.some((folder) => fs.existsSync(path.join(folder, name)));
  return Object.entries(programs).flatMap(([name, names]) => (isInstalled(name) ? [] : names.split(" ")));
}

export const hasPrograms = (programs: Programs): boolean => missingPackages(programs).length === 0;

function install(packages: readonly string[]): Promise<boolean> {
  return installSystemPackages({ packages: [...new Set(packages)], purpose: "the tests", assumeYes: true });
}

/** Resolves with the packages whose programs are still missing. */
export async function installPrograms(programs: Programs): Promise<string[]> {
  await install(missingPackages(programs));
  return missingPackages(programs);
}

/** Installs these programs, the lab's and the browser in one call of apt. If that fails, each part still installs its own. */
export async function installAtOnce(programs: readonly Programs[]): Promise<void> {
  if (!(await canInstall())) return;
  const { missingPackages: ofLab = [] } = await labCheck();
  await install([...ofLab, ...missingChromiumPackages(), ...programs.flatMap(missingPackages)]);
}
