/** Tracks cloned machines that share one node identity. Each such node gets one problem that names both machines. */

import { createRefusal, type Refusal } from "@bulkhead/core/fleet";
import type { InventoryReport } from "@bulkhead/protocol";

/** The details by which an admin can locate a machine. */
export interface MachineFacts {
  machineId: string;
  hostname: string;
  addresses: string[];
}

export interface ClonePair {
  node: string;
  /** The machine that keeps the link. */
  kept: MachineFacts;
  /** The machine that is refused. */
  other: MachineFacts;
}

/** Refused agents retry after five minutes. */
const seenWithinMs = 330_000;

export class CloneTracker {
  readonly #clones = new Map<string, ClonePair & { seenAt: number }>();

  note(clones: ClonePair, now: number): void {
    this.#clones.set(clones.node, { ...clones, seenAt: now });
  }

  /** Clears the record when the duplicate machine connects as a different node. */
  settled(node: string, { hostname, address }: { hostname: string; address: string }): void {
    for (const [name, { other }] of this.#clones) {
      const isSame = other.hostname === hostname && other.addresses.includes(address);
      if (name !== node && isSame) this.#clones.delete(name);
    }
  }

  forget(node: string): void {
    this.#clones.delete(node);
  }

  /** Null if the node has no duplicate. */
  of(node: string): Refusal | null {
    const clones = this.#clones.get(node);
    return clones ? cloneRefusal(clones) : null;
  }

  violations(now: number): Refusal[] {
    for (const [node, { seenAt }] of this.#clones) if (now - seenAt > seenWithinMs) this.#clones.delete(node);
    return [...this.#clones.values()].map(cloneRefusal);
  }
}

export function cloneRefusal({ node, kept, other }: ClonePair): Refusal {
  const newId =
    kept.machineId === other.machineId
      ? "give it its own machine-id (rm -f /etc/machine-id /var/lib/dbus/machine-id; systemd-machine-id-setup), then "
      : "";
  return createRefusal("B-clone", [["node", node]], {
    message: `Two machines claim to be ${node}: ${machineText(kept)} is connected, ${machineText(other)} is refused`,
    reason: "One is a clone of the other, with the same keys and policy, and may be serving its traffic.",
    fix: `On ${other.hostname} at ${other.addresses[0] ?? "its address"}: ${newId}run the install command with a token for a new name. If that is the machine to keep, power off the other one.`,
  });
}

function machineText({ hostname, addresses, machineId }: MachineFacts): string {
  return `${hostname} (${[...addresses, `machine-id ${machineId}`].join(", ")})`;
}

/** `shared` holds virtual IPs and group addresses. Like link-local and loopback addresses, they don't help to find a machine. */
export function machineOf(
  { machineId, hostname, address = "" }: { machineId: string; hostname: string; address?: string },
  inventory: InventoryReport | null | undefined,
  shared: ReadonlySet<string>,
): MachineFacts {
  const all = new Set([address, ...(inventory?.addresses ?? []).map((one) => one.address)]);
  const addresses = [...all].filter(
    (one) => one !== "" && !/^(fe80:|127\.|::1$)/.test(one) && !shared.has(one),
  );
  return { machineId, hostname, addresses };
}
