/** The machines that forms and proposals offer: their own addresses, and what already uses them. */
import {
  type Cidr,
  canonicalAddress,
  inSubnet,
  isIpv4,
  isSameName,
  networkOf,
  parseCidr,
} from "../fleet/index.ts";
import { type NodePlatform } from "../fleet/platform.ts";
import { type RecommendedTimers, recommendedTimers } from "../plan/recommended-timers.ts";
import { entriesAt, listAt, mapAt, type PlainMap, textAt } from "./plain-data.ts";

export interface Role {
  kind: "wlbs" | "mscs" | "witness";
  cluster: string;
}

export type OwnAddress = Cidr & { interface: string; isDynamic?: boolean };

export interface Machine {
  name: string;
  state: "online" | "not connected" | "not enrolled";
  /** Without virtual IPs, group addresses, loopback and link-local addresses. */
  addresses: OwnAddress[];
  /** Its roles in the draft. */
  roles: Role[];
  deployedRole: Role | null;
  platform?: NodePlatform | null | undefined;
}

interface Inventory extends Pick<Machine, "name" | "addresses" | "platform"> {
  online: boolean;
  role: Role["kind"] | null;
  cluster: string | null;
}

export const cidrText = ({ address, prefixLength }: Cidr) => `${address}/${prefixLength}`;

/** The enrolled machines and those that the draft names, in natural order. */
export function machinesOf(
  nodes: readonly Inventory[],
  files: { draft: PlainMap; deployed: PlainMap },
): Machine[] {
  const shared = sharedAddresses(files.deployed);
  const isOwn = ({ address }: OwnAddress) =>
    !shared.has(address) && !/^(127\.|169\.254\.|::1$|fe80:)/i.test(address);
  const machines = new Map<string, Machine>();
  for (const { name, online, addresses, role, cluster, platform } of nodes)
    machines.set(name.toLowerCase(), {
      name,
      state: online ? "online" : "not connected",
      addresses: addresses.filter(isOwn),
      roles: [],
      deployedRole: role && cluster ? { kind: role, cluster } : null,
      platform,
    });
  for (const [name, role] of rolesIn(files.draft)) {
    const known = machines.get(name.toLowerCase());
    if (known) known.roles.push(role);
    else
      machines.set(name.toLowerCase(), {
        name,
        state: "not enrolled",
        addresses: [],
        roles: [role],
        deployedRole: null,
      });
  }
  return [...machines.values()].sort((a, b) => a.name.localeCompare(b.name, "en", { numeric: true }));
}

export function machinesNamed(machines: readonly Machine[], names: readonly string[]): Machine[] {
  return machines.filter((machine) => names.some((name) => isSameName(name, machine.name)));
}

export function timersFor(machines: readonly Machine[]): RecommendedTimers {
  return recommendedTimers(machines.map(({ platform }) => platform?.kind));
}

function rolesIn(file: PlainMap): [node: string, role: Role][] {
  const each = (nodes: string[], role: Role) => nodes.map((node): [string, Role] => [node, role]);
  return [
    ...entriesAt(file, "wlbs").flatMap(([cluster, values]) =>
      each(Object.keys(mapAt(values, "hosts")), { kind: "wlbs", cluster }),
    ),
    ...entriesAt(file, "mscs").flatMap(([cluster, values]) => [
      ...each(listAt(values, "nodes"), { kind: "mscs", cluster }),
      ...each(listAt(values, "witness"), { kind: "witness", cluster }),
    ]),
  ];
}

const roleTitles = { wlbs: "host of cluster", mscs: "node of pair", witness: "witness of pair" } as const;
const isFront = ({ kind }: Role) => kind === "wlbs";

/** Why the machine cannot take a role, or null if it can. A pair's form assigns the roles within that pair itself. */
export function whyUnavailable({ roles, deployedRole }: Machine, wanted: Role): string | null {
  const isOwnPair = (role: Role) => !isFront(role) && !isFront(wanted) && role.cluster === wanted.cluster;
  const isSharedWitness = ({ kind }: Role) => kind === "witness" && wanted.kind === "witness";
  const taken = roles.find((role) => !isOwnPair(role) && !isSharedWitness(role));
  if (taken) {
    const title = `${roleTitles[taken.kind]} ${taken.cluster}`;
    if (taken.kind === "witness" || wanted.kind === "witness")
      return `A ${title}. A witness needs its own machine.`;
    return taken.kind === wanted.kind
      ? `Already a ${title}.`
      : `A ${title}. A machine cannot be in both tiers.`;
  }
  if (deployedRole === null || isFront(deployedRole) === isFront(wanted)) return null;
  return `Still a ${roleTitles[deployedRole.kind]} ${deployedRole.cluster}. Apply its removal first.`;
}

/** Maps each virtual IP and group address to a description of its user. */
function sharedAddresses(file: PlainMap): Map<string, string> {
  const users = new Map<string, string>();
  const add = (text: string, user: string) => users.set(parseCidr(text)?.address ?? text, user);
  for (const [cluster, values] of entriesAt(file, "wlbs"))
    for (const vip of listAt(values, "vips")) add(vip, `a virtual IP of cluster ${cluster}`);
  for (const [pair, values] of entriesAt(file, "mscs"))
    for (const [group, groupValues] of entriesAt(values, "groups"))
      for (const [, resource] of entriesAt(groupValues, "resources"))
        add(textAt(resource, "address"), `the address of group ${group} in pair ${pair}`);
  return users;
}

/** Describes what already uses an address, or returns null if it is free as far as Bulkhead knows. */
export function userOf(address: string, file: PlainMap, machines: readonly Machine[]): string | null {
  const owner = machines.find(({ addresses }) => addresses.some((own) => own.address === address));
  return sharedAddresses(file).get(address) ?? (owner ? `an address of ${owner.name}` : null);
}

const isNetwork = ({ address, prefixLength }: Cidr) => prefixLength < (isIpv4(address) ? 32 : 128);

/** The machine's address in the same subnet as `address`. */
export function addressNextTo({ addresses }: Machine, address: string): OwnAddress | undefined {
  return addresses.find((own) => isNetwork(own) && inSubnet(address, own));
}

/** Parses an address, and takes a missing prefix length from the machines' network. Returns null if neither works. */
export function withPrefix(text: string, machines: readonly Machine[]): Cidr | null {
  const address = canonicalAddress(text.trim());
  if (address === null) return parseCidr(text.trim());
  const own = machines.map((machine) => addressNextTo(machine, address)).find((found) => found !== undefined);
  return own ? { address, prefixLength: own.prefixLength } : null;
}

/** The form in which the fleet file has an address that the user typed. */
export function fullAddress(text: string, machines: readonly Machine[]): string {
  const cidr = withPrefix(text, machines);
  return cidr ? cidrText(cidr) : text.trim();
}

/** The subnets that all machines are on, each with the first machine's interface. */
export function commonSubnets(machines: readonly Machine[]): { subnet: string; interface: string }[] {
  const subnets = (machines[0]?.addresses ?? [])
    .filter(
      (own) =>
        isNetwork(own) &&
        machines.every(({ addresses }) => addresses.some(({ address }) => inSubnet(address, own))),
    )
    .map((own) => ({ subnet: cidrText(networkOf(own)), interface: own.interface }));
  return subnets.filter(({ subnet }, i) => subnets.findIndex((other) => other.subnet === subnet) === i);
}
