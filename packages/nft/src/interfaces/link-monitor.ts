/** Finds the interface that has the dedicated IP, and watches netlink for changes to it. */
import type { ChildProcess } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { isRecord } from "@bulkhead/core/fleet";
import type { Link, LinkMonitor } from "@bulkhead/core/wlbs";
import { firstErrorLine, runTool, startMonitor } from "../tool.ts";
import { records, rows, textOf } from "./ip-json.ts";

type Host = Parameters<LinkMonitor["read"]>[0];

export class NetlinkMonitor implements LinkMonitor {
  #listener = (): void => undefined;
  #child: ChildProcess | null = null;
  #address = "";
  #link: Link | null = null;
  /** The state that `#link` was read for; null after an event. */
  #readFor: string | null = null;

  async read(host: Host): Promise<Link> {
    this.#child ??= this.#start();
    this.#address = host.dedicatedIp;
    // Also catches changes made while `ip monitor` was starting or not running.
    const state = JSON.stringify([host, networkInterfaces(), hasBridgeNetfilter()]);
    if (this.#link && state === this.#readFor) return this.#link;
    this.#readFor = state;
    try {
      this.#link = await findLink(host, this.#link?.name ?? host.interface);
      return this.#link;
    } catch (error) {
      this.#readFor = null;
      throw error;
    }
  }

  watch(listener: () => void): void {
    this.#listener = listener;
  }

  close(): void {
    this.#child?.kill("SIGKILL");
    this.#child = null;
  }

  #start(): ChildProcess {
    const child = startMonitor();
    const forget = (): void => {
      if (this.#child === child) this.#child = null;
    };
    child.on("error", forget).on("close", forget);
    child.stdout?.setEncoding("utf8").on("data", (events: string) => {
      // Containers cause many events that concern other interfaces.
      if (!events.includes(this.#address) && !events.includes(` ${this.#link?.name ?? ""}`)) return;
      this.#readFor = null;
      this.#listener();
    });
    return child;
  }
}

/** `lastName` is the interface to report if none has the address. */
async function findLink(host: Host, lastName: string): Promise<Link> {
  const listed = await runTool("ip", ["-j", "-d", "addr", "show"]);
  if (listed.code !== 0) throw new Error(`Cannot list the network interfaces: ${firstErrorLine(listed)}`);
  return linkIn(listed.stdout, { address: host.dedicatedIp, names: [lastName, host.interface] });
}

/** `listing` is the output of `ip -j -d addr show`. If several interfaces have the address, `names` breaks the tie. */
function linkIn(listing: string, { address, names }: { address: string; names: [string, string] }): Link {
  const all = records(listing).filter((row) => row["link_type"] !== "loopback");
  const holders = all.filter((row) => rows(row["addr_info"]).some((entry) => entry["local"] === address));
  const running = holders.filter(isRunning);
  const candidates = running.length > 0 ? running : holders;
  const named = (among: typeof all): typeof all =>
    names.flatMap((name) => among.filter((row) => row["ifname"] === name));
  // A port that keeps the address also keeps its route, which breaks the replies even if its master has the address too.
  const holder = candidates.find(isPort) ?? named(candidates)[0] ?? candidates[0];
  const row = holder ?? named(all)[0];
  if (!row) return { up: false, mac: null, name: names[0], lacksAddress: true };
  const isBridge = isRecord(row["linkinfo"]) && row["linkinfo"]["info_kind"] === "bridge";
  const ports = all.filter(({ master }) => master === row["ifname"]).map(({ ifname }) => textOf(ifname));
  return {
    up: holder !== undefined && isRunning(row) && !isPort(row),
    mac: textOf(row["address"]).toLowerCase(),
    name: textOf(row["ifname"]),
    index: Number(row["ifindex"]),
    ...(isBridge && hasBridgeNetfilter() && { filteredPorts: ports }),
    ...(holder ? isPort(row) && { master: textOf(row["master"]) } : { lacksAddress: true }),
  };
}

/** The settings exist only once br_netfilter is loaded, for example by Docker. */
function hasBridgeNetfilter(): boolean {
  return ["iptables", "ip6tables"]
    .map((name) => `/proc/sys/net/bridge/bridge-nf-call-${name}`)
    .some((file) => existsSync(file) && readFileSync(file, "utf8").trim() === "1");
}

function isRunning({ flags, operstate }: Record<string, unknown>): boolean {
  return (
    Array.isArray(flags) && flags.includes("LOWER_UP") && (operstate === "UP" || operstate === "UNKNOWN")
  );
}

/** A member of a VRF also has a master, but receives its own frames. */
function isPort({ master, linkinfo }: Record<string, unknown>): boolean {
  return master !== undefined && !(isRecord(linkinfo) && linkinfo["info_slave_kind"] === "vrf");
}
