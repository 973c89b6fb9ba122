/** Lists connections to the virtual IPs that DNAT redirected, for example to a container. Only conntrack has them. */
import { createReadStream } from "node:fs";
import { createInterface } from "node:readline";
import { canonicalAddress } from "@bulkhead/core/fleet";
import type { Connection } from "@bulkhead/core/wlbs";
import { isIpv6 } from "../ruleset/facts.ts";
import { runTool } from "../tool.ts";

export interface Redirected {
  /** The connection as the client sees it. */
  connection: Connection;
  /** The address and port that it was redirected to. */
  target: { address: string; port: number };
}

const listLimitMs = 30_000;

/** Returns null if this machine has neither the `conntrack` program nor the table in /proc. */
export async function readRedirected(
  vips: readonly string[],
  { run = runTool, table = "/proc/thread-self/net/nf_conntrack" } = {},
): Promise<Redirected[] | null> {
  return (await listByTool(vips, run)) ?? readTable(vips, table);
}

/** Preferred, because the kernel does the filtering. Reading /proc takes time quadratic in the table size. */
async function listByTool(vips: readonly string[], run: typeof runTool): Promise<Redirected[] | null> {
  const found: Redirected[][] = [];
  for (const family of new Set(vips.map((vip) => (isIpv6(vip) ? "ipv6" : "ipv4")))) {
    const args = ["-L", "-f", family, "-p", "tcp", "--dst-nat"];
    const result = await run("conntrack", args, { limitMs: listLimitMs }).catch(() => null);
    if (result?.code !== 0) return null;
    found.push(result.stdout.split("\n").flatMap((line) => redirectedIn(line, vips) ?? []));
  }
  return found.flat();
}

/** Reads twice: the kernel skips entries when others expire mid-read, and a drain would close a missed connection. */
async function readTable(vips: readonly string[], path: string): Promise<Redirected[] | null> {
  const found = new Map<string, Redirected>();
  try {
    for (let pass = 0; pass < 2; pass += 1) {
      for await (const line of createInterface({ input: createReadStream(path) })) {
        const entry = redirectedIn(line, vips);
        if (entry) found.set(JSON.stringify(entry), entry);
      }
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return null;
    throw error;
  }
  return [...found.values()];
}

/** The original tuple, then the source of the reply tuple. */
const entryForm = /\btcp .*?src=(\S+) dst=(\S+) sport=(\d+) dport=(\d+) .*?src=(\S+) dst=\S+ sport=(\d+)/;
/** Matches by exclusion, because an offloaded connection shows no state. */
const isNotOpen = / (?:TIME_WAIT|CLOSE|SYN_SENT) /;

function redirectedIn(line: string, vips: readonly string[]): Redirected | null {
  const match = isNotOpen.test(line) ? null : entryForm.exec(line);
  if (!match) return null;
  const [, client = "", called = "", port, localPort, answering = "", targetPort] = match;
  if (called === answering && localPort === targetPort) return null;
  const [address, vip, target] = [client, called, answering].map((text) => canonicalAddress(text));
  if (!address || !vip || !target || !vips.includes(vip) || vips.includes(address)) return null;
  return {
    connection: { vip, localPort: Number(localPort), address, port: Number(port) },
    target: { address: target, port: Number(targetPort) },
  };
}
