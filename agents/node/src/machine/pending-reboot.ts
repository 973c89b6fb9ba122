/** Whether installed updates are waiting for a reboot, by the rules of the machine's distribution. */
import { existsSync, lstatSync } from "node:fs";
import { join } from "node:path";
import { knownDistribution } from "@bulkhead/core/fleet";
import type { PendingReboot } from "@bulkhead/protocol";
import type { RunCommand } from "@bulkhead/runtime";
import { filesIn, osReleaseOf, textOf } from "../base/system-files.ts";
import { outdatedProcesses } from "./outdated-processes.ts";

export interface RebootOptions {
  /** The file system root; `/` in production. */
  root: string;
  /** Epoch milliseconds, by this machine's clock. */
  bootedAt: number;
  run: RunCommand;
}

/** The packages for which `dnf needs-restarting --reboothint` asks for a reboot. */
const corePackages = [
  "kernel",
  "kernel-core",
  "kernel-rt",
  "glibc",
  "linux-firmware",
  "microcode_ctl",
  "systemd",
  "dbus",
  "dbus-broker",
  "dbus-daemon",
];

const namesShown = 5;

/** Never rejects. */
export async function pendingReboot(options: RebootOptions): Promise<PendingReboot> {
  const reason = requestedByPackages(options.root) ?? newKernel(options) ?? oldCode(options.root);
  if (reason !== null) return { state: "required", reason };
  const distribution = knownDistribution(osReleaseOf(options.root));
  if (distribution === null)
    return { state: "unknown", reason: "Bulkhead doesn't know how this distribution asks for a reboot." };
  return distribution.family === "redhat" ? updatedCorePackages(options) : { state: "none", reason: null };
}

/** Debian and Ubuntu packages create the first file (Debian Policy 9.12), and libzypp creates the second. */
function requestedByPackages(root: string): string | null {
  const packages = wordsOf(textOf(join(root, "run/reboot-required.pkgs")));
  if (existsSync(join(root, "run/reboot-required")))
    return packages.length > 0 ? updated(packages) : "An update asked for it (/run/reboot-required).";
  return existsSync(join(root, "run/reboot-needed")) ? "An update asked for it (/run/reboot-needed)." : null;
}

/**
 * Debian's kernel packages ask for a reboot only if unattended-upgrades is installed. Times are compared instead of
 * versions: an update can keep the kernel's name, and a newer kernel that the last boot skipped would be skipped again.
 */
function newKernel({ root, bootedAt }: RebootOptions): string | null {
  const versions = filesIn(join(root, "boot"))
    .filter((file) => /^vmlinu[xz]-/.test(file) && !/rescue|\.dpkg-/.test(file))
    .filter((file) => createdAt(join(root, "boot", file)) > bootedAt)
    .map((file) => file.slice("vmlinuz-".length))
    .sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
  return versions.length === 0 ? null : `Kernel ${versions.at(-1)} was installed after the last boot.`;
}

/** Package managers set the modification time to the build time. Some file systems store no creation time. */
function createdAt(path: string): number {
  const stats = lstatSync(path, { throwIfNoEntry: false });
  return stats === undefined ? 0 : stats.birthtimeMs || stats.ctimeMs;
}

/** Applies the rule of `dnf needs-restarting`, which may be missing and cannot write its log in the agent's sandbox. */
async function updatedCorePackages({ root, bootedAt, run }: RebootOptions): Promise<PendingReboot> {
  const settings = join(root, "etc/dnf/plugins/needs-restarting.d");
  const added = filesIn(settings)
    .filter((file) => file.endsWith(".conf"))
    .flatMap((file) => wordsOf(textOf(join(settings, file))));
  const format = "%{INSTALLTIME} %{NAME}\\n";
  // The exit code is the number of packages that are not installed.
  const { stdout } = await run("rpm", ["--query", "--queryformat", format, "--", ...corePackages, ...added]);
  const installed = [...stdout.matchAll(/^(\d+) (\S+)$/gm)];
  if (installed.length === 0) return { state: "unknown", reason: "rpm did not list the installed packages." };
  const names = installed.filter(([, at]) => Number(at) * 1000 > bootedAt).map(([, , name = ""]) => name);
  return names.length === 0 ? { state: "none", reason: null } : { state: "required", reason: updated(names) };
}

function oldCode(root: string): string | null {
  const names = outdatedProcesses(root);
  return names.length === 0 ? null : `Still running old code: ${shortList(names)}.`;
}

function updated(packages: readonly string[]): string {
  return `Updated after the last boot: ${shortList(packages)}.`;
}

/** The first few distinct names, short enough for a report. */
export function shortList(all: readonly string[]): string {
  const names = [...new Set(all)].map((name) => name.slice(0, 100));
  const more = names.length > namesShown ? ` and ${names.length - namesShown} more` : "";
  return `${names.slice(0, namesShown).join(", ")}${more}`;
}

function wordsOf(text: string): string[] {
  return text.match(/\S+/g) ?? [];
}
