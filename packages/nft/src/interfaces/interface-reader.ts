/**
 * Reads an interface's addresses and MACs. This runs every few seconds, so it spawns no process if the interface is up.
 * It needs `ip` for an interface that is down, and `bridge` for additional unicast MACs.
 */

import { readFileSync } from "node:fs";
import { type NetworkInterfaceInfo, networkInterfaces } from "node:os";
import { firstErrorLine, runTool } from "../tool.ts";
import { records, rows, textOf } from "./ip-json.ts";
import { type InterfaceState, routeMetric } from "./presence.ts";

/** The state of an interface. `linkLocal` is null if there is no such address yet or IPv6 is disabled. */
export type InterfaceReading = InterfaceState & { linkLocal: string | null };

/** Rejects with a fix if the interface does not exist. With `hasUnicast`, also reads additional unicast MACs. */
export async function readInterface(name: string, hasUnicast: boolean): Promise<InterfaceReading> {
  const reading = readingOf(name, networkInterfaces(), groupsText());
  if (!reading) return readByTools(name);
  if (!hasUnicast) return reading;
  const { stdout } = await runTool("bridge", ["-j", "fdb", "show", "dev", name]);
  return { ...reading, macs: [...reading.macs, ...macsOf(stdout)] };
}

/** The networks of the routes that we added to the interface. */
export async function readRoutes(name: string): Promise<string[]> {
  const { stdout } = await runTool("ip", [
    "-j",
    "-4",
    "route",
    "show",
    "dev",
    name,
    "metric",
    `${routeMetric}`,
  ]);
  return records(stdout).map((route) => textOf(route["dst"]));
}

/** Synchronous: the file is tiny, and thread pool threads started from here would inherit real-time priority. */
function groupsText(): string {
  try {
    return readFileSync("/proc/net/dev_mcast", "utf8");
  } catch {
    return "";
  }
}

/** Null if the interface is down or has no address. `groups` is /proc/net/dev_mcast. Aliases appear under their label. */
export function readingOf(
  name: string,
  interfaces: Readonly<Record<string, NetworkInterfaceInfo[] | undefined>>,
  groups: string,
): InterfaceReading | null {
  const entries = Object.entries(interfaces)
    .filter(([key]) => key === name || key.startsWith(`${name}:`))
    .flatMap(([, infos]) => infos ?? []);
  const [first] = entries;
  if (!first) return null;
  return {
    mac: first.mac.toLowerCase(),
    addresses: entries.map(({ address, cidr }) => ({ address, prefixLength: Number(cidr?.split("/")[1]) })),
    macs: groupsOf(name, groups),
    linkLocal: entries.find(({ address }) => /^fe[89ab]/i.test(address))?.address ?? null,
  };
}

/** Columns: index, interface, users, global users, MAC in hex. */
function groupsOf(name: string, text: string): string[] {
  const rows = text.split("\n").map((line) => line.trim().split(/\s+/));
  return rows
    .filter(([, dev]) => dev === name)
    .map((row) => (row[4] ?? "").replaceAll(/(..)(?=.)/g, "$1:").toLowerCase());
}

async function readByTools(name: string): Promise<InterfaceReading> {
  const [addresses, groups, macs] = await Promise.all([
    runTool("ip", ["-j", "addr", "show", "dev", name]),
    runTool("ip", ["-j", "maddr", "show", "dev", name]),
    runTool("bridge", ["-j", "fdb", "show", "dev", name]),
  ]);
  if (addresses.code !== 0) {
    throw new Error(
      `Interface ${name} does not exist on this host (${firstErrorLine(addresses)}). Check this host's dedicatedIp and interface in the fleet file.`,
    );
  }
  return interfaceState(addresses.stdout, groups.stdout, macs.stdout);
}

/** Combines the output of the three commands. */
function interfaceState(addresses: string, groups: string, macs: string): InterfaceReading {
  const [link = {}] = records(addresses);
  const entries = rows(link["addr_info"]).map((entry) => ({
    address: textOf(entry["local"]),
    prefixLength: Number(entry["prefixlen"]),
    isLinkLocal: entry["family"] === "inet6" && entry["scope"] === "link",
  }));
  const joined = records(groups)
    .flatMap((group) => rows(group["maddr"]))
    .map((entry) => entry["link"]);
  return {
    mac: textOf(link["address"]).toLowerCase(),
    addresses: entries.map(({ address, prefixLength }) => ({ address, prefixLength })),
    macs: [...texts(joined), ...macsOf(macs)],
    linkLocal: entries.find(({ isLinkLocal }) => isLinkLocal)?.address ?? null,
  };
}

/** Parses the output of `bridge -j fdb`. */
function macsOf(text: string): string[] {
  return texts(records(text).map((entry) => entry["mac"]));
}

function texts(values: readonly unknown[]): string[] {
  return values.filter((value) => typeof value === "string").map((value) => value.toLowerCase());
}
