/**
 * Who is connected to the VIPs on this host. The sockets are asked and not conntrack, because conntrack remembers for days a client that
 * vanished without a word. With `ss` the kernel leaves out those in TIME_WAIT, of which a busy web server has tens of thousands.
 */
import { canonicalAddress } from "@bulkhead/core/fleet";
import type { Connection } from "@bulkhead/core/wlbs";
import { runTool } from "../tool.ts";
import { readSocketTables } from "./socket-tables.ts";

export const ssArguments = ["-Htn", "state", "connected", "exclude", "time-wait", "exclude", "syn-sent"];

/** `vips`: canonical. A short list would end a drain too early, so at any doubt about `ss` the kernel's tables are read. */
export async function readConnections(vips: readonly string[], run = runTool): Promise<Connection[]> {
  const result = await run("ss", ssArguments).catch(() => null);
  const listed = result?.status === 0 && result.stderr === "" ? connectionsIn(result.stdout, vips) : null;
  return listed ?? readSocketTables(vips);
}

/** State, two queues, and both ends: `10.0.0.1:80`, `[::ffff:10.0.0.1]:80` or `[fe80::1]%eth0:80`. */
const end = String.raw`\[?([\da-f.:]+)\]?(?:%\S+)?:(\d+)`;
const lineForm = new RegExp(String.raw`^\S+ +\d+ +\d+ +${end} +${end}`);

/** Without the connections that the host makes to its own VIPs. Null: a line has another form. */
export function connectionsIn(listing: string, vips: readonly string[]): Connection[] | null {
  const found: Connection[] = [];
  for (const line of listing.split("\n")) {
    if (line === "") continue;
    const [, here = "", localPort, there = "", port] = lineForm.exec(line) ?? [];
    const [vip, address] = [canonicalAddress(here), canonicalAddress(there)];
    if (vip === null || address === null) return null;
    if (vips.includes(vip) && !vips.includes(address))
      found.push({ vip, localPort: Number(localPort), address, port: Number(port) });
  }
  return found;
}
