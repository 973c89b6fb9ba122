/**
 * What the agent asks the machine about itself: identity, addresses, and which engine daemons are there. Only
 * questions; nothing here changes anything.
 */
import { readFileSync } from "node:fs";
import { hostname, networkInterfaces, release } from "node:os";
import { understood } from "@bulkhead/core/fields";
import { canonicalAddress } from "@bulkhead/core/fleet";
import type { FailedUpdate, InventoryReport } from "@bulkhead/protocol";
import type { RunCommand } from "@bulkhead/runtime";
import { type Look, SeenServices } from "./policy/seen-services.ts";

export interface SystemReader {
  /** Throws a sentence when the machine has no identity. */
  machineId(): string;
  inventory(look?: Look): Promise<InventoryReport>;
}

export interface SystemReaderOptions {
  machineIdPath: string;
  agentVersion: string;
  /** Null or absent = it cannot update itself. */
  release?: string | null;
  failedUpdate?(): FailedUpdate | null;
  run: RunCommand;
}

export function createSystemReader(options: SystemReaderOptions): SystemReader {
  const machineId = (): string => readMachineId(options.machineIdPath);
  const services = new SeenServices(options.run);
  return {
    machineId,
    inventory: async (look) => ({
      machineId: machineId(),
      hostname: hostname(),
      agentVersion: options.agentVersion,
      kernel: release(),
      addresses: localAddresses(),
      cards: networkCards(),
      understands: [...understood],
      ...updates(options),
      servicesSeen: await services.read(look),
    }),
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
  let text = "";
  try {
    text = readFileSync(path, "utf8").trim();
  } catch {
    // Said below, like an empty file.
  }
  if (!/^[0-9a-f]{32}$/.test(text))
    throw new Error(`${path} holds no machine id; run "systemd-machine-id-setup" and try again.`);
  return text;
}

/**
 * All interfaces in a fixed order, so that reports can be compared. Loopback addresses are left out, but not what else is
 * held on `lo`: an address there is answered for like any other, and the wall must see it.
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

/** Of this network namespace, which /sys need not show. Node.js itself lists only cards with an address. */
export function networkCards(procPath = "/proc"): string[] {
  const rows = readFileSync(`${procPath}/net/dev`, "utf8").split("\n").slice(2);
  return rows
    .map((row) => (row.split(":")[0] ?? "").trim())
    .filter((name) => name !== "" && name !== "lo")
    .sort(compare);
}

function compare(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
