/** What a node's latest inventory says about its machine. An offline node shows what it last reported. */

import type { MachineFacts } from "@bulkhead/api";
import { nodeUnits, serverLogs } from "@bulkhead/core/fields";
import type { InventoryReport } from "@bulkhead/protocol";
import { lastInventory } from "../../base/reports/last-inventory.ts";
import { type LogSources, logsRefusal } from "./node-logs.ts";

/** A smaller difference between the clocks is mostly network delay. */
const skewMinMs = 5_000;

export function machineFacts(sources: LogSources, name: string): MachineFacts {
  const { fleetCache, live } = sources;
  const row = fleetCache.node(name);
  const inventory = row && lastInventory(row, live);
  const system = inventory?.system;
  const aheadMs = live.get(name)?.clockSkew.aheadMs() ?? 0;
  const policy = fleetCache.policyOf(name);
  return {
    hostname: inventory?.hostname ?? null,
    system: system?.name ?? null,
    kernel: inventory?.kernel ?? null,
    bootedAt: system ? system.bootedAt - (Math.abs(aheadMs) < skewMinMs ? 0 : aheadMs) : null,
    reboot: system?.reboot ?? { state: "unknown", reason: "The agent is too old to report it." },
    interfaces: inventory ? interfacesOf(inventory, fleetCache.sharedAddresses) : [],
    units: [...nodeUnits(policy), ...serverLogs(policy).map((log) => log.name)],
    logsRefusal: logsRefusal(sources, name),
  };
}

function interfacesOf(
  { cards = [], addresses }: InventoryReport,
  shared: ReadonlySet<string>,
): MachineFacts["interfaces"] {
  return [...new Set([...cards, ...addresses.map((each) => each.interface)])].map((name) => ({
    name,
    addresses: addresses
      .filter((each) => each.interface === name)
      .map(({ address, prefixLength }) => ({ address, prefixLength, isVirtual: shared.has(address) })),
  }));
}
