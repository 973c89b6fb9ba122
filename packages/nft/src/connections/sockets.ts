/**
 * Lists connections to this host's VIPs. Uses sockets rather than conntrack, which remembers a vanished client for
 * days. With `ss`, the kernel filters out TIME_WAIT sockets, of which a busy web server has tens of thousands.
 */
import { canonicalAddress } from "@bulkhead/core/fleet";
import type { Connection } from "@bulkhead/core/wlbs";
import { runTool } from "../tool.ts";
import { readSocketTables } from "./socket-tables.ts";

export const ssArguments = ["-Htn", "state", "connected", "exclude", "time-wait", "exclude", "syn-sent"];

/** `vips` must be canonical. An incomplete list would end a drain early, so any `ss` anomaly falls back to /proc. */
export async function readConnections(vips: readonly string[], run = runTool): Promise<Connection[]> {
  const result = await run("ss", ssArguments).catch(() => null);
  const listed = result?.code === 0 && result.stderr === "" ? connectionsIn(result.stdout, vips) : null;
  return listed ?? readSocketTables(vips);
}

/** A line has the state, two queue sizes and both endpoints: `10.0.0.1:80`, `[::ffff:10.0.0.1]:80`, `[fe80::1]%eth0:80`. */
const end = String.raw`\[?([\da-f.:]+)\]?(?:%\S+)?:(\d+)`;
const lineForm = new RegExp(String.raw`^\S+ +\d+ +\d+ +${end} +${end}`);

/** Skips the host's connections to its own VIPs. Returns null if a line has an unexpected format. */
export function connectionsIn(listing: string, vips: readonly string[]): Connection[] | null {
  const found: Connection[] = [];
  // Parsing is most of the cost, and a host has only a few addresses of its own.
  const own = new Map<string, string | null>();
  for (const line of listing.split("\n")) {
    if (line === "") continue;
    const [, here = "", localPort, there = "", port] = lineForm.exec(line) ?? [];
    if (!own.has(here)) own.set(here, canonicalAddress(here));
    const [vip = null, address] = [own.get(here), canonicalAddress(there)];
    if (vip === null || address === null) return null;
    if (vips.includes(vip) && !vips.includes(address))
      found.push({ vip, localPort: Number(localPort), address, port: Number(port) });
  }
  return found;
}
