/** Read-only queries about the machine: its identity, its addresses, and which cluster daemons are present. */

import { readFileSync } from "node:fs";
import { hostname, networkInterfaces, release } from "node:os";
import { canonicalAddress, type LowDisk } from "@bulkhead/core/fleet";
import type { FailedUpdate, InventoryReport, SystemFacts } from "@bulkhead/protocol";
import type { RunCommand } from "@bulkhead/runtime";
import { readSettings } from "../base/application-settings.ts";
import { readInstalled } from "../base/installed-version.ts";
import { loadRole } from "../base/role.ts";
import { textOf } from "../base/system-files.ts";
import { type OutdatedServers } from "./outdated-servers.ts";
import { type DetectOptions, ServiceDetector } from "./service-detector.ts";

export interface SystemReader {
  /** Throws a user-facing error if the machine has no ID. */
  machineId(): string;
  inventory(detect?: DetectOptions): Promise<InventoryReport>;
}

export interface SystemReaderOptions {
  machineIdPath: string;
  rolePath?: string;
  installedPath?: string;
  settingsPath?: string;
  agentVersion: string;
  /** Null or omitted if the agent cannot update itself. */
  release?: string | null;
  failedUpdate?(): FailedUpdate | null;
  facts(): Promise<SystemFacts>;
  /** Omitted in a trial run, whose disks are not a node's. */
  lowDisks?(isShared: boolean): LowDisk[];
  stalledDisks?(): string[];
  outdatedServers?(): OutdatedServers;
  run: RunCommand;
}

export function createSystemReader(options: SystemReaderOptions): SystemReader {
  const machineId = (): string => readMachineId(options.machineIdPath);
  const services = new ServiceDetector(options.run);
  return {
    machineId,
    inventory: async (detect) => ({
      machineId: machineId(),
      hostname: hostname(),
      agentVersion: options.agentVersion,
      kernel: release(),
      ...roleIn(options.rolePath),
      ...installedIn(options.installedPath),
      ...settingsIn(options.settingsPath),
      ...(await systemAndDisks(options)),
      ...(detect?.isRoutine && watchedFaults(options)),
      addresses: localAddresses(),
      cards: networkInterfaceNames(),
      ...updates(options),
      servicesSeen: await services.read(detect),
    }),
  };
}

function roleIn(path: string | undefined): Pick<InventoryReport, "preparedAs"> {
  const role = path === undefined ? undefined : loadRole(path);
  return role ? { preparedAs: role } : {};
}

function installedIn(path: string | undefined): Pick<InventoryReport, "installed"> {
  const installed = path === undefined ? null : readInstalled(path);
  return installed ? { installed } : {};
}

function settingsIn(path: string | undefined): Pick<InventoryReport, "settingsId"> {
  const settings = path === undefined ? null : readSettings(path);
  return settings ? { settingsId: settings.id } : {};
}

async function systemAndDisks(
  options: SystemReaderOptions,
): Promise<Pick<InventoryReport, "system" | "lowDisks">> {
  const system = await options.facts();
  const lowDisks = options.lowDisks?.(system.platform?.kind === "container") ?? [];
  return { system, ...(lowDisks.length > 0 && { lowDisks }) };
}

function watchedFaults(
  options: SystemReaderOptions,
): Pick<InventoryReport, "stalledDisks"> & OutdatedServers {
  const stalledDisks = options.stalledDisks?.() ?? [];
  return {
    ...(stalledDisks.length > 0 && { stalledDisks }),
    ...options.outdatedServers?.(),
  };
}

function updates({
  release,
  failedUpdate,
}: Pick<SystemReaderOptions, "release" | "failedUpdate">): Pick<InventoryReport, "release" | "failedUpdate"> {
  const failed = failedUpdate?.();
  return { ...(release ? { release } : {}), ...(failed ? { failedUpdate: failed } : {}) };
}

function readMachineId(path: string): string {
  const text = textOf(path).trim();
  if (!/^[0-9a-f]{32}$/.test(text))
    throw new Error(`${path} does not contain a machine ID. Run "systemd-machine-id-setup" and try again.`);
  return text;
}

/**
 * All addresses in a stable order, so that reports can be compared. Omits loopback addresses but not other
 * addresses on `lo`: the host responds on those like on any other, so the wall must check them.
 */
export function localAddresses(): InventoryReport["addresses"] {
  const rows = Object.entries(networkInterfaces()).flatMap(([name, addresses]) =>
    (addresses ?? [])
      .filter(({ address }) => !/^(127\.|::1$)/.test(address))
      .map(({ address, cidr }) => ({
        interface: name,
        address: canonicalAddress(address) ?? address,
        prefixLength: Number(cidr?.split("/")[1] ?? (address.includes(":") ? 128 : 32)),
      })),
  );
  return rows.sort((a, b) => compare(a.interface, b.interface) || compare(a.address, b.address));
}

/** Lists the NICs of this network namespace. /sys may show another one, and Node.js omits NICs without an address. */
export function networkInterfaceNames(procPath = "/proc"): string[] {
  const rows = readFileSync(`${procPath}/net/dev`, "utf8").split("\n").slice(2);
  return rows
    .map((row) => (row.split(":")[0] ?? "").trim())
    .filter((name) => name !== "" && name !== "lo")
    .sort(compare);
}

function compare(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
