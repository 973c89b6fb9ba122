/**
 * Collects network facts on this node: interfaces, peer reachability, group addresses, name resolution, ports
 * and the witness.
 */

import { lookup } from "node:dns/promises";
import { performance } from "node:perf_hooks";
import { setTimeout as pause } from "node:timers/promises";
import { canonicalAddress } from "@bulkhead/core/fleet";
import {
  type GroupAddressFact,
  type InterfaceFact,
  type MscsPolicy,
  type NodeFacts,
  type PeerFact,
  type PortFact,
  pairTimeLimits,
  type WitnessReachFact,
  withLocalInterfaces,
} from "@bulkhead/core/mscs";
import { testUdpPort } from "@bulkhead/net/port-test";
import { triggerNeighborLookup, tryConnect } from "@bulkhead/net/reachability";
import { readLinks } from "@bulkhead/pacemaker";
import { type Execute, missingPrograms, readTextOrEmpty, unsandboxed } from "@bulkhead/runtime";
import { firstOutputLine } from "../machine.ts";

const responseTimeoutMs = 1_000;
const qnetdPort = 5403;
const corosyncPort = 5405;

export const portTestMs = ({ tokenMs }: MscsPolicy): number => pairTimeLimits(tokenMs).portTest;

/** An entry in the output of `ip -json address`. */
interface IpRow {
  ifname: string;
  mtu: number;
  flags: string[];
  addr_info: { local: string; prefixlen: number; dynamic?: boolean }[];
}

/** Excludes loopback. Empty if `ip` cannot be run. */
export async function interfaceFacts(run: Execute): Promise<InterfaceFact[]> {
  const done = await run("ip", ["-json", "address"], { timeoutMs: 5_000 }).catch(() => null);
  if (done?.code !== 0) return [];
  return (JSON.parse(done.stdout) as IpRow[])
    .filter(({ flags }) => !flags.includes("LOOPBACK"))
    .map(({ ifname, mtu, flags, addr_info }) => ({
      name: ifname,
      mtu,
      isUp: flags.includes("UP") && flags.includes("LOWER_UP"),
      addresses: addr_info.map(({ local, prefixlen, dynamic }) => ({
        address: local,
        prefixLength: prefixlen,
        isDynamic: dynamic === true,
      })),
    }));
}

/**
 * Tests the peer on each heartbeat network. Any response counts as reachable: a refused connection, a ping
 * reply, a reply from the peer's own test of the heartbeat port, or Corosync's heartbeats. Behind a strict
 * firewall, a running pair has only the last.
 */
export async function peerFacts(
  run: Execute,
  { policy, node, interfaces }: { policy: MscsPolicy; node: string; interfaces: readonly InterfaceFact[] },
  timeOf = connectTime,
): Promise<PeerFact[]> {
  const peer = policy.nodes.find((item) => item.node !== node);
  const own = policy.nodes.find((item) => item.node === node);
  const tries = policy.networks.flatMap(({ name, link }) => {
    const [address, from] =
      link === 1 ? [peer?.secondAddress, own?.secondAddress] : [peer?.address, own?.address];
    return link === null || !address
      ? []
      : [{ network: name, address, from: from ?? "", port: corosyncPort + link }];
  });
  const links = readLinks(run);
  return Promise.all(
    tries.map(async ({ network, address, from, port }) => {
      const testing = testUdpPort({ address: from, port }, { address, port }, portTestMs(policy));
      const roundTripMs = await timeOf(address, port);
      const mtu = interfaces.find((item) => item.addresses.some((own) => own.address === from))?.mtu ?? null;
      const isFullSizeHeard = mtu === null ? null : await passesFullMtu(run, address, mtu);
      const isPortOpen = await testing;
      const isLinked = (await links).some(
        ({ remote, isConnected }) => isConnected && canonicalAddress(remote) === canonicalAddress(address),
      );
      const isReachable = isLinked || roundTripMs !== null || isPortOpen === true || isFullSizeHeard !== null;
      return { network, address, isReachable, roundTripMs, isFullSizeHeard, isPortOpen };
    }),
  );
}

/** Milliseconds until a TCP connection is accepted or refused, or null if there is no response. */
async function connectTime(address: string, port: number): Promise<number | null> {
  const start = performance.now();
  const outcome = await tryConnect({ address, port }, responseTimeoutMs);
  return outcome === "silent" ? null : Math.round((performance.now() - start) * 100) / 100;
}

/**
 * Returns null if ping is not installed or gets no reply at all. The IP and ICMP headers take 28 bytes (48
 * for IPv6).
 */
async function passesFullMtu(run: Execute, address: string, mtu: number): Promise<boolean | null> {
  if ((await missingPrograms(["ping"])).length > 0) return null;
  const isAnswered = async (size: number) => {
    const args = ["-c", "1", "-W", "1", "-M", "do", "-s", String(size), address];
    return (await unsandboxed(run)("ping", args, { timeoutMs: 5_000 }).catch(() => null))?.code === 0;
  };
  if (await isAnswered(mtu - (isIpv6(address) ? 48 : 28))) return true;
  return (await isAnswered(0)) ? false : null;
}

/** Checks whether each group address is in use. IPv6 addresses are checked only on this node. */
export async function addressFacts(
  run: Execute,
  policy: MscsPolicy,
  interfaces: readonly InterfaceFact[],
): Promise<GroupAddressFact[]> {
  const own = interfaces.flatMap(({ name, addresses }) =>
    addresses.map(({ address }) => ({ interface: name, address })),
  );
  const wanted = withLocalInterfaces(policy, own).groups.flatMap((group) =>
    group.resources.flatMap((item) => (item.type === "ipAddress" ? [item] : [])),
  );
  return Promise.all(
    wanted.map(async ({ address, interface: nic }): Promise<GroupAddressFact> => {
      const own = interfaces.find((item) =>
        item.addresses.some((held) => canonicalAddress(held.address) === canonicalAddress(address)),
      );
      if (own !== undefined) return { address, heldBy: "self", where: own.name };
      if (isIpv6(address) || nic === null) return { address, heldBy: null, where: null };
      const mac = await arpLookup(run, address, nic);
      return { address, heldBy: mac === null ? "nobody" : "other", where: mac };
    }),
  );
}

/**
 * The MAC address that answers ARP for an IPv4 address, or null if there is no reply within a second. Cached
 * entries are discarded first.
 */
export async function arpLookup(run: Execute, address: string, nic: string): Promise<string | null> {
  await run("ip", ["neigh", "del", address, "dev", nic], { timeoutMs: 5_000 }).catch(() => null);
  await triggerNeighborLookup(address);
  for (let waitedMs = 0; waitedMs < responseTimeoutMs; waitedMs += 50) {
    const mac = findMac(await readTextOrEmpty("/proc/net/arp"), address, nic);
    if (mac !== null) return mac;
    await pause(50);
  }
  return null;
}

export function isIpv6(address: string): boolean {
  return address.includes(":");
}

/** Flag 2 marks a complete ARP entry. */
export function findMac(table: string, address: string, nic: string): string | null {
  const rows = table.split("\n").map((line) => line.trim().split(/\s+/));
  const row = rows.find(([ip, , flags, , , device]) => {
    return ip === address && device === nic && (Number(flags) & 2) !== 0;
  });
  return row?.[3] ?? null;
}

/** Resolves the names of the nodes and the witness on this node. */
export async function nameFacts(names: readonly string[]): Promise<NodeFacts["names"]> {
  return Promise.all(
    names.map(async (name) => {
      const found = await lookup(name, { all: true }).catch(() => []);
      return { name, addresses: found.map(({ address }) => address) };
    }),
  );
}

/** Checks Corosync's ports and the ports that the groups' services will listen on. */
export async function portFacts(run: Execute, policy: MscsPolicy): Promise<PortFact[]> {
  const hasSecond = policy.nodes.every(({ secondAddress }) => secondAddress !== null);
  const corosyncPorts = [corosyncPort, ...(hasSecond ? [corosyncPort + 1] : [])];
  const services = policy.groups.flatMap((group) =>
    group.resources.flatMap((item) => ("port" in item ? [item.port] : [])),
  );
  return Promise.all([
    ...corosyncPorts.map((port) => portFact(run, { protocol: "udp", port })),
    ...[...new Set(services)].map((port) => portFact(run, { protocol: "tcp", port })),
  ]);
}

export async function portFact(run: Execute, place: Pick<PortFact, "protocol" | "port">): Promise<PortFact> {
  const flag = place.protocol === "tcp" ? "-Hlntp" : "-Hlnup";
  const line = await firstOutputLine(unsandboxed(run), "ss", [flag, "sport", "=", `:${place.port}`]);
  if (line === "") return { ...place, heldBy: null };
  return { ...place, heldBy: /\(\("([^"]+)"/.exec(line)?.[1] ?? "another program" };
}

/** Tests only TCP reachability. The TLS state comes from Corosync's own connection. */
export async function witnessFact(
  policy: MscsPolicy,
  seen: { isTls: boolean | null; why: string | null },
): Promise<WitnessReachFact | null> {
  if (policy.witness === null) return null;
  const { address } = policy.witness;
  const until = performance.now() + portTestMs(policy);
  let outcome = await tryConnect({ address, port: qnetdPort }, responseTimeoutMs);
  // Before the pair is formed, the witness's agent listens in place of qnetd, and it may start slightly
  // later.
  while (outcome !== "taken" && performance.now() < until) {
    await pause(200);
    outcome = await tryConnect({ address, port: qnetdPort }, responseTimeoutMs);
  }
  const messages = {
    taken: `${address} accepts connections on TCP ${qnetdPort}`,
    refused: `${address} is reachable, but corosync-qnetd is not listening on TCP ${qnetdPort}`,
    silent: `${address} does not respond on TCP ${qnetdPort}`,
  };
  return {
    address,
    isReachable: outcome === "taken",
    isTls: seen.isTls,
    said: seen.why ?? messages[outcome],
  };
}
