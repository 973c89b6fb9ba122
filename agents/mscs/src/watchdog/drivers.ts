/** Finds the kernel modules that must be loaded at boot for a watchdog to appear. */

import { existsSync } from "node:fs";
import { readlink } from "node:fs/promises";
import { release } from "node:os";
import { basename } from "node:path";
import { defaultWatchdogDevice } from "@bulkhead/core/mscs";
import { type Execute, readTextOrEmpty, unsandboxed } from "@bulkhead/runtime";
import { softdogIdentity } from "./device.ts";

/**
 * The kernel modules of the device and of the watchdogs before it, because devices are numbered in the order of loading.
 * Null if the device does not exist, or the modules cannot be listed.
 */
export async function driversOf(run: Execute, device: string, sys = "/sys"): Promise<string[] | null> {
  const entry = (index: number): string => `${sys}/class/watchdog/watchdog${index}`;
  // Old drivers take /dev/watchdog, and have no numbered device.
  if (device === defaultWatchdogDevice && !existsSync(entry(0))) {
    if (existsSync(`${sys}/module/ipmi_watchdog`)) return ["ipmi_watchdog"];
    return existsSync(`${sys}/class/misc/watchdog`) ? loadedDrivers(run, sys) : null;
  }
  const last = Number(/\d*$/.exec(device)?.[0]);
  if (!existsSync(entry(last))) return null;
  const named: (string | null)[] = [];
  for (let index = 0; index <= last || existsSync(entry(index)); index += 1)
    named.push(await driverNamedBy(entry(index)));
  const needed = named.slice(0, last + 1);
  const loaded = needed.includes(null) ? await loadedDrivers(run, sys) : [];
  if (loaded === null) return null;
  const unnamed = loaded.filter((name) => !named.includes(name));
  return [...new Set(needed.flatMap((name) => name ?? unnamed))];
}

/** Null if the driver is built into the kernel, or doesn't link its watchdog to a device, as with QEMU's i6300esb. */
async function driverNamedBy(entry: string): Promise<string | null> {
  if ((await readTextOrEmpty(`${entry}/identity`)).trim() === softdogIdentity) return "softdog";
  return readlink(`${entry}/device/driver/module`).then(basename, () => null);
}

/** The agent's sandbox hides the modules' files. */
async function loadedDrivers(run: Execute, sys: string): Promise<string[] | null> {
  const directory = `/lib/modules/${release()}/kernel/drivers/watchdog`;
  const listing = await unsandboxed(run)("ls", [directory], { timeoutMs: 60_000 }).catch(() => null);
  if (listing?.code !== 0) return null;
  const names = listing.stdout.replaceAll("-", "_").match(/^\w+(?=\.ko)/gm) ?? [];
  // The drivers load their common module themselves.
  return names.filter((name) => name !== "watchdog" && existsSync(`${sys}/module/${name}`));
}
