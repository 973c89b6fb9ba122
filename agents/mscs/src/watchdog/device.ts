/** Inspects the node's watchdog without opening it, because that would start its timer. */

import { access } from "node:fs/promises";
import { basename } from "node:path";
import { forAllDistributions, installCommand } from "@bulkhead/core/fleet";
import {
  defaultWatchdogDevice,
  type MissingPrerequisite,
  type MscsPolicy,
  type WatchdogSettings,
  watchdogOf,
} from "@bulkhead/core/mscs";
import {
  type Execute,
  missingPrograms,
  readTextOrEmpty,
  thisDistribution,
  unsandboxed,
} from "@bulkhead/runtime";

export interface WatchdogFacts {
  isSbdInstalled: boolean;
  /** The admin has set up sbd with a shared disk. */
  hasSbdDisks: boolean;
  exists: boolean;
  /** The program that has the device open, or null. */
  holder: string | null;
  /** The timer cannot be stopped once it runs. */
  isNoWayOut: boolean;
}

/** Empty for old drivers, such as ipmi_watchdog, which have no attributes. */
async function attributeOf(device: string, name: string): Promise<string> {
  return (await readTextOrEmpty(`/sys/class/watchdog/${basename(numbered(device))}/${name}`)).trim();
}

const numbered = (device: string): string => (device === defaultWatchdogDevice ? `${device}0` : device);

export const softdogIdentity = "Software Watchdog";

export async function isSoftdog(device: string): Promise<boolean> {
  return (await attributeOf(device, "identity")) === softdogIdentity;
}

export const hasAnyWatchdog = (): Promise<boolean> => isPresent("/sys/class/misc/watchdog");

const isPresent = (path: string): Promise<boolean> =>
  access(path).then(
    () => true,
    () => false,
  );

export const usesDisks = (sbdOptions: string): boolean => /^\s*SBD_DEVICE=["']?\//m.test(sbdOptions);

/** The ID of sbd's main process, or null if it is not running. */
export async function sbdPid(): Promise<number | null> {
  const pid = Number(await readTextOrEmpty("/run/sbd.pid"));
  return pid > 1 && (await readTextOrEmpty(`/proc/${pid}/comm`)).startsWith("sbd") ? pid : null;
}

/** True if sbd is running and the watchdog's timer is too. */
export async function isWatching(device: string): Promise<boolean> {
  return (await sbdPid()) !== null && (await attributeOf(device, "state")) !== "inactive";
}

/** Prints the name of the program that has the device open under either name. Exits with 3 if there is no device. */
const findHolder = `[ -c "$1" ] || exit 3
pid=$(find /proc/[0-9]*/fd -lname "$2" -o -lname "$3" 2>/dev/null | head -n 1 | cut -d / -f 3)
[ -z "$pid" ] || cat "/proc/$pid/comm"`;

async function watchdogFacts(run: Execute, device: string): Promise<WatchdogFacts> {
  const names = [numbered(device), numbered(device).replace(/dog0$/, "dog")];
  const { code, stdout } = (await isWatching(device))
    ? { code: 0, stdout: "sbd" }
    : await unsandboxed(run)("sh", ["-c", findHolder, "sh", device, ...names], { timeoutMs: 60_000 });
  return {
    isSbdInstalled: (await missingPrograms(["sbd"])).length === 0,
    hasSbdDisks: usesDisks(await readTextOrEmpty(thisDistribution().sbdOptions)),
    exists: code !== 3,
    holder: stdout.trim() || null,
    isNoWayOut: (await attributeOf(device, "nowayout")) === "1",
  };
}

/** The reasons why this node cannot fence itself. Empty if the policy does not ask for that. */
export async function missingForWatchdog(run: Execute, policy: MscsPolicy): Promise<MissingPrerequisite[]> {
  const settings = watchdogOf(policy);
  return settings === null ? [] : watchdogObstacles(settings, await watchdogFacts(run, settings.device));
}

export function watchdogObstacles(
  { device }: Pick<WatchdogSettings, "device">,
  { isSbdInstalled, hasSbdDisks, exists, holder, isNoWayOut }: WatchdogFacts,
  distribution = thisDistribution(),
): MissingPrerequisite[] {
  const when = (isMissing: boolean, what: string, fix: string): MissingPrerequisite[] =>
    isMissing ? [{ group: null, text: `Watchdog fencing needs ${what}`, fix }] : [];
  return [
    ...when(
      !exists,
      `${device}, which does not exist on this node`,
      "Load the driver of the board's or virtual machine's watchdog, such as iTCO_wdt or i6300esb, with modprobe. If there is no watchdog, run: modprobe softdog",
    ),
    ...when(
      !isSbdInstalled,
      "sbd, which is not installed on this node",
      `Run: ${installCommand(distribution, [forAllDistributions("sbd")])}`,
    ),
    ...when(
      holder !== null && !holder.startsWith("sbd"),
      `${device}, which ${holder} is using`,
      holder === "systemd"
        ? "Set RuntimeWatchdogSec=0 in /etc/systemd/system.conf, then run: systemctl daemon-reexec"
        : `Configure ${holder} not to use it, or set fencing.watchdogDevice to another watchdog`,
    ),
    ...when(
      isNoWayOut,
      `a watchdog that can be stopped, but ${device} has nowayout set, so stopping the cluster would reset the node`,
      "Load its driver with nowayout=0",
    ),
    ...when(
      hasSbdDisks,
      `its own sbd settings, but ${distribution.sbdOptions} sets SBD_DEVICE`,
      "Keep fencing through that disk with agent: fence_sbd, without watchdog: true",
    ),
  ];
}
