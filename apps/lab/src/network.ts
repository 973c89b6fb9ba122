/**
 * The lab's network: four bridges in the fabric's network namespace, and a veth "cable" for each node interface. A cable is cut
 * at the bridge's end, so that the node loses carrier as it would with a real unplugged cable.
 */
import { existsSync } from "node:fs";
import { run, runOrThrow } from "./run.ts";
import { type LinkName, type NodeSpec, network, serviceAddress6 } from "./topology.ts";

/** Applies many changes with a single `ip -batch` process. */
function batch(lines: string[], prefix: string[] = []): Promise<string> {
  return runOrThrow([...prefix, "ip", "-batch", "-"], { input: `${lines.join("\n")}\n` });
}

/** Creates the bridges and assigns the fabric's address on the management network. */
export async function buildBridges(): Promise<void> {
  const bridge = (name: string) => [
    // Snooping off: frames to the cluster's multicast MAC must reach every host, as on an unmanaged switch.
    `link add ${name} type bridge mcast_snooping 0 stp_state 0 forward_delay 0`,
    `link set ${name} up`,
  ];
  await batch([
    "link set lo up",
    ...bridge(network.serviceBridge),
    ...bridge(network.heartbeatBridge),
    ...bridge(network.mgmtBridge),
    ...bridge(network.remoteBridge),
    // A bridge otherwise takes the lowest MAC of its ports, which come and go with the nodes.
    `link set ${network.mgmtBridge} address ${macAddress(network.controllerAddress)}`,
    `addr add ${network.controllerAddress}/${network.prefixLength} dev ${network.mgmtBridge}`,
  ]);
}

interface Cable {
  device: "eth0" | "eth1" | "hb0" | "mgmt0";
  /** The bridge's end of the veth pair. */
  port: string;
  bridge: string;
  addresses: string[];
}

function cablesOf(spec: NodeSpec): Cable[] {
  const heartbeat = spec.heartbeatAddress === null ? [] : [spec.heartbeatAddress];
  const cables: Cable[] = [
    {
      device: "eth0",
      port: `s-${spec.name}`,
      bridge: spec.isRemote ? network.remoteBridge : network.serviceBridge,
      addresses: spec.serviceAddresses,
    },
    {
      device: "eth1",
      port: `r-${spec.name}`,
      bridge: network.remoteBridge,
      addresses: spec.kind === "router" ? [network.router.far] : [],
    },
    { device: "hb0", port: `h-${spec.name}`, bridge: network.heartbeatBridge, addresses: heartbeat },
    { device: "mgmt0", port: `m-${spec.name}`, bridge: network.mgmtBridge, addresses: [spec.mgmtAddress] },
  ];
  return cables.filter(({ addresses }) => addresses.length > 0);
}

/** The node's interfaces whose cables can be unplugged. */
export function linksOf(spec: NodeSpec): LinkName[] {
  return spec.heartbeatAddress === null ? ["eth0"] : ["eth0", "hb0"];
}

/** Connects the network namespace of `pid` to the bridges and assigns the node's addresses. Cables in `cut` stay down. */
export async function plugIn(spec: NodeSpec, pid: number, cut: ReadonlySet<LinkName>): Promise<void> {
  const isCut = (device: Cable["device"]) => (device === "eth0" || device === "hb0") && cut.has(device);
  const cables = cablesOf(spec);
  await batch(
    cables.flatMap(({ device, port, bridge, addresses }) => [
      `link add ${port} type veth peer name ${device} address ${macAddress(addresses[0])} netns ${pid}`,
      `link set ${port} master ${bridge} ${isCut(device) ? "down" : "up"}`,
    ]),
  );
  const enter = ["nsenter", "-t", String(pid), "-n"];
  await batch(
    cables.flatMap(({ device, addresses }) => [
      ...addresses.map((address) => `addr add ${address}/${network.prefixLength} dev ${device}`),
      `link set ${device} up`,
    ]),
    enter,
  );
  if (spec.route) await batch([`route add ${spec.route.to} via ${spec.route.via}`], enter);
  if (spec.kind === "router")
    await runOrThrow([...enter, "sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward"]);
  if (spec.isRemote || !existsSync("/proc/net/if_inet6")) return;
  // The addresses are unique, so skip duplicate address detection.
  await batch(
    spec.serviceAddresses.map(
      (address) => `addr add ${serviceAddress6(address)}/${network.prefixLength6} dev eth0 nodad`,
    ),
    enter,
  );
}

/**
 * Takes all of a node's links down. Call this before killing its processes: with the links up, the kernel would send FINs for their
 * sockets, which never happens in a real power cut.
 */
export async function unplug(spec: NodeSpec): Promise<void> {
  await run(["ip", "-force", "-batch", "-"], { input: lines(spec, (port) => `link set ${port} down`) });
}

/** Deletes the veth pairs after `unplug`, including the node's ends and their addresses. */
export async function removeCables(spec: NodeSpec): Promise<void> {
  await run(["ip", "-force", "-batch", "-"], { input: lines(spec, (port) => `link del ${port}`) });
}

function lines(spec: NodeSpec, line: (port: string) => string): string {
  return cablesOf(spec)
    .map(({ port }) => `${line(port)}\n`)
    .join("");
}

/** Unplugs or plugs in one cable. */
export async function setCable(spec: NodeSpec, link: LinkName, state: "up" | "down"): Promise<void> {
  const cable = cablesOf(spec).find(({ device }) => device === link);
  if (cable === undefined)
    throw new Error(`${spec.name} has no interface ${link}. It has ${linksOf(spec).join(", ")}.`);
  await runOrThrow(["ip", "link", "set", cable.port, state]);
}

/** A stable MAC address. A new one after a power cut would be unreachable until the neighbors' ARP entries expire. */
function macAddress(address = ""): string {
  const bytes = address.split(".").map((byte) => Number(byte).toString(16).padStart(2, "0"));
  return `02:bb:${bytes.join(":")}`;
}
