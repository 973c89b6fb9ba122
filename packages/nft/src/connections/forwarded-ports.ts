/** Lists the ports that this host may pass on with NAT, as Docker does for a container. They need no local socket. */
import { readFile } from "node:fs/promises";
import type { PortRange } from "@bulkhead/core/wlbs";
import { runTool } from "../tool.ts";

/** Null if any port may be forwarded: by legacy iptables, by IPVS, or by a rule of nftables that doesn't name its ports. */
export async function readForwardedPorts(
  run = runTool,
  directory = "/proc/thread-self/net",
): Promise<PortRange[] | null> {
  const list = async (...what: string[]): Promise<string | null> => {
    const result = await run("nft", ["--terse", "list", ...what]).catch(() => null);
    return result?.code === 0 ? result.stdout : null;
  };
  const [chains, ...others] = await Promise.all([
    list("chains"),
    ...["ip_tables_names", "ip6_tables_names", "ip_vs"].map((name) =>
      readFile(`${directory}/${name}`, "utf8").catch(() => ""),
    ),
  ]);
  if (chains === null || /^(nat$|TCP |UDP |FWM )/m.test(others.join("\n"))) return null;
  const tables = chains.split(/^(?=table )/m).filter((table) => table.includes("type nat hook prerouting"));
  const listings = await Promise.all(tables.map((table) => list(...table.split(" ", 3))));
  return listings.includes(null) ? null : forwardedPortsIn(listings.join("\n"));
}

/** Also matches the targets of iptables that nft cannot translate, such as `xt target "DNAT"`. */
const translation = /\b(dnat|redirect|netmap)\b/i;
/** Parts of a line that contain those words without translating anything. */
const lookalikes = /comment ".*"|ct status (!= )?(\{.*?\}|\S+)|(chain|jump|goto) \S+/g;
const literalPorts = /\b(?:tcp|udp|th) dport (\{[-\d, ]+\}|[-\d]+) /;

function forwardedPortsIn(listing: string): PortRange[] | null {
  const found: PortRange[] = [];
  for (const line of listing.replaceAll(lookalikes, "").split("\n")) {
    if (!translation.test(line)) continue;
    const ports = literalPorts.exec(line)?.[1];
    if (ports === undefined) return null;
    for (const [, start, end = start] of ports.matchAll(/(\d+)(?:-(\d+))?/g))
      found.push({ startPort: Number(start), endPort: Number(end) });
  }
  return found;
}
