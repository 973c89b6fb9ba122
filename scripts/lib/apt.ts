/**
 * Installs system packages on Debian and Ubuntu, after listing them and without recommended packages. Their services are neither
 * started nor enabled: the lab runs its own copies inside its namespaces.
 */
import fs from "node:fs";
import { errorMessage } from "./errors.ts";
import { throwIfInterrupted, uninterruptible } from "./interrupt.ts";
import { ask, canAsk } from "./prompt.ts";
import { attempt, run } from "./run.ts";
import { Canceled, print, step } from "./steps.ts";

const policyFile = "/usr/sbin/policy-rc.d";
const policyMark = "# Bulkhead's set-up: no service starts while it installs packages.";
/** Debian enables these on installation, so they would start at the next boot. */
const services = [
  "corosync",
  "pacemaker",
  "corosync-qdevice",
  "corosync-qnetd",
  "nginx",
  "postgresql",
  "keepalived",
  "haproxy",
  "patroni",
  "etcd",
  "mosquitto",
  "openipmi",
  "pgbackrest",
  "pgbouncer",
  "rsyslog",
  "ssh",
  "webhook",
  "prometheus",
  "prometheus-alertmanager",
];

/** The content of /etc/os-release; empty on a system without it. */
export function osRelease(): string {
  return fs.existsSync("/etc/os-release") ? fs.readFileSync("/etc/os-release", "utf8") : "";
}

export async function canInstall(): Promise<boolean> {
  return (
    process.platform === "linux" &&
    process.getuid?.() === 0 &&
    (await attempt("apt-get", ["--version"])).code === 0
  );
}

interface PackageRequest {
  packages: string[];
  /** Completes the sentence "These packages are needed for ...". */
  purpose: string;
  assumeYes: boolean;
}

/** Returns whether the packages are installed afterwards. If they cannot be installed, prints how to fix that. */
export async function installSystemPackages(request: PackageRequest): Promise<boolean> {
  return request.packages.length === 0 || ((await confirmPackages(request)) && installConfirmed(request));
}

const installCommand = (packages: string[]): string =>
  `apt-get install --no-install-recommends ${packages.join(" ")}`;

/** Lists the packages, and returns whether they can and may be installed. It may prompt, so no step must be running. */
export async function confirmPackages({ packages, purpose, assumeYes }: PackageRequest): Promise<boolean> {
  const list = packages.join(" ");
  if (!(await canInstall())) {
    print(
      `\n  Missing packages for ${purpose}: ${list}\n  How to fix: sudo ${installCommand(packages)}   (Debian, Ubuntu; on other systems, install the same programs)\n`,
    );
    return false;
  }
  print(
    `\n  These system packages are needed for ${purpose}. They come from the system's repository, and none of their` +
      ` services will be started or enabled:\n    ${list}\n`,
  );
  return assumeYes || confirm("  Install them now? [Y/n] ");
}

/** Call after `confirmPackages`. Returns whether the installation succeeded, and prints the fix if it did not. */
export async function installConfirmed({ packages, purpose }: PackageRequest): Promise<boolean> {
  const install = () => step("Install system packages", () => installQuietly(packages));
  try {
    await uninterruptible("apt-get", install);
    return true;
  } catch (error) {
    if (error instanceof Canceled) throw error;
    print(
      `${errorMessage(error)}\n  The packages are needed for ${purpose}. How to fix: run ${installCommand(packages)}, then start again.\n`,
    );
    return false;
  }
}

async function installQuietly(packages: string[]): Promise<void> {
  const unitsBefore = await presentUnits();
  try {
    await aptInstall(packages);
  } finally {
    await disableNewUnits(unitsBefore);
  }
}

async function aptInstall(packages: string[]): Promise<void> {
  const removePolicy = forbidServiceStarts();
  const env = { DEBIAN_FRONTEND: "noninteractive", LC_ALL: "C" };
  try {
    await attempt("apt-get", ["update", "-qq"], { env, ignoreInterrupt: true });
    // The last point at which stopping is safe.
    throwIfInterrupted();
    const options = [
      "-y",
      "-qq",
      "--no-install-recommends",
      "--no-upgrade",
      "-o",
      "Dpkg::Options::=--force-confold",
      "-o",
      "DPkg::Lock::Timeout=120",
    ];
    await run("apt-get", ["install", ...options, ...packages], { env, ignoreInterrupt: true });
  } finally {
    removePolicy();
  }
}

/**
 * Debian starts no service during an installation if policy-rc.d exits with 101. Ours does that only while this process runs,
 * so the file is harmless if a kill leaves it behind. Returns a function that removes it.
 */
function forbidServiceStarts(): () => void {
  if (fs.existsSync(policyFile) && !fs.readFileSync(policyFile, "utf8").includes(policyMark)) return () => {};
  fs.writeFileSync(
    policyFile,
    `#!/bin/sh\n${policyMark}\n[ -d /proc/${process.pid} ] && exit 101\nexit 0\n`,
    { mode: 0o755 },
  );
  return () => fs.rmSync(policyFile, { force: true });
}

async function presentUnits(): Promise<Set<string>> {
  const known = new Set<string>();
  for (const unit of services) {
    if ((await systemctl("list-unit-files", "--no-legend", `${unit}.service`)).stdout.trim() !== "")
      known.add(unit);
  }
  return known;
}

async function disableNewUnits(unitsBefore: Set<string>): Promise<void> {
  const present = await presentUnits();
  const fresh = services.filter((unit) => present.has(unit) && !unitsBefore.has(unit));
  if (fresh.length > 0) await systemctl("disable", ...fresh);
}

const systemctl = (...args: string[]) => attempt("systemctl", args, { ignoreInterrupt: true });

async function confirm(question: string): Promise<boolean> {
  return !canAsk() || !/^n/i.test(await ask(question));
}
