/**
 * A switch and machines for the fault scenarios. Each machine has its own network, mounts and `/sys`, so that a tool can be removed
 * or a disk filled on just one. Everything is cleaned up with the scenario's namespaces.
 */
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { inside, sh } from "../namespaces.ts";

export interface Namespace {
  /** Also the name of its port on the switch. */
  name: string;
  /** The last part of its addresses: 10.9.0.NUMBER and fd09::NUMBER. */
  number: number;
  /** The process that holds the namespaces open. */
  holder: ChildProcessWithoutNullStreams;
}

const hex = (number: number): string => number.toString(16);
const ipv4Of = ({ number }: Pick<Namespace, "number">): string => `10.9.0.${number}`;
const ipv6Of = ({ number }: Pick<Namespace, "number">): string => `fd09::${hex(number)}`;
export const macOf = ({ number }: Namespace): string => `02:00:00:00:00:${hex(number).padStart(2, "0")}`;

/** Floods unknown destinations, like a real switch. Multicast snooping is off because it would drop frames to a multicast MAC. */
export function buildSwitch(name = "br0"): void {
  sh(
    `ip link set lo up; ip link add ${name} type bridge mcast_snooping 0; ` +
      `sysctl -qw net.ipv6.conf.${name}.disable_ipv6=1; ip link set ${name} up`,
  );
}

export async function addNamespace(
  name: string,
  number: number,
  more: readonly string[] = [],
): Promise<Namespace> {
  const setUp =
    "mount --make-rprivate / && mount -t sysfs none /sys && ip link set lo up && echo up && exec cat";
  const holder = spawn("unshare", ["-nm", "sh", "-c", setUp]);
  await new Promise((resolve) => holder.stdout.once("data", resolve));
  const namespace = { name, number, holder };
  plugIn(namespace, more);
  return namespace;
}

/** Creates a machine's interface and addresses, as after replacing its NIC. `more` lists additional addresses in CIDR notation. */
export function plugIn(namespace: Namespace, more: readonly string[] = []): void {
  const { name, holder } = namespace;
  sh(`ip link add ${name} type veth peer name eth0 netns ${holder.pid}; ip link set ${name} master br0 up`);
  const addresses = [`${ipv4Of(namespace)}/24`, `${ipv6Of(namespace)}/64`, ...more];
  const add = addresses.map(
    (address) => `addr add ${address} dev eth0${address.includes(":") ? " nodad" : ""}`,
  );
  const up = `sysctl -qw net.ipv6.conf.eth0.accept_dad=0; ip link set eth0 address ${macOf(namespace)} up`;
  inside(namespace, `${up}; ip -batch - <<'END'\n${add.join("\n")}\nEND`);
}

/** All namespaces share the kernel's limit of 1,024 learned neighbors, which 32 fully meshed hosts would exceed. */
export function pinNeighbors(namespaces: readonly Namespace[]): void {
  const lines = namespaces.map(
    (namespace) => `neigh replace ${ipv4Of(namespace)} lladdr ${macOf(namespace)} dev eth0\n`,
  );
  for (const namespace of namespaces) inside(namespace, "ip -batch -", lines.join(""));
}
