/** Checks a pair's networks: redundant links between the nodes, and correct, unused addresses. */
import { canonicalAddress, inSubnet, parseCidr, subnetsOverlap } from "../../fleet/index.ts";
import type { MscsNetwork, MscsPolicy } from "../types.ts";
import {
  type Found,
  failed,
  type Inspection,
  notApplicable,
  passed,
  passOrFail,
  perNode,
  resourcesOf,
  sameOnBothNodes,
  skipped,
  subjectsOf,
  warned,
} from "../validation/facts.ts";
import type { InterfaceFact, NodeFacts } from "../validation/node-facts.ts";
import type { ValidationTest } from "../validation/report.ts";
import type { Scenario } from "../what-if/reasons.ts";
import { linksLeft } from "../what-if/votes.ts";
import { type Gap, type LivePair, type PairCheck, type PairSetup, warning } from "./check.ts";

const subject = subjectsOf("network");

export const networkChecks: readonly PairCheck[] = [
  {
    find: singleLink,
    watch: brokenLinks,
    test: ({ policy }) => [
      passed(subject("two-links", "Two networks carry heartbeats"), linksLeft(policy, []).join(" and ")),
    ],
    whatIf: linkWarnings,
  },
  { test: ({ policy }) => [distinctSubnets(policy)] },
  { test: perNode(heartbeatAddresses, linksUp, staticAddresses, reachable, heartbeatPorts) },
  { test: perNode(clientNetworks, namesResolve, portsFree) },
  { test: (inspection) => [mtuEqual(inspection), groupAddressesFree(inspection)] },
];

function singleLink({ policy }: PairSetup): Gap[] {
  const cause = "Only one network carries heartbeats: its cable or switch is a single point of failure";
  return linksLeft(policy, []).length < 2 ? [warning("links", cause, "Add a second one")] : [];
}

function brokenLinks({ policy, view }: LivePair): Gap[] {
  const links = linksLeft(policy, []);
  return (view?.networks ?? [])
    .filter(
      ({ name, state }) =>
        links.length > 1 && links.includes(name) && ["down", "partitioned"].includes(state),
    )
    .map(({ name, state }) =>
      warning("links", `Network ${name} is ${state}: only one other network carries heartbeats`, "Repair it"),
    );
}

function linkWarnings({ policy, state, membership, event }: Scenario): string[] {
  if (event.kind !== "linkLoss" || membership.cutOff.length > 0) return [];
  const network = policy.networks.find((item) => item.name === event.network);
  if (network === undefined) return [`The pair has no network ${event.network}.`];
  if (network.link === null) {
    return [
      `${network.name} carries no heartbeats, so no group moves, although clients on it are cut off. Move the groups manually if only one node has lost it.`,
    ];
  }
  const left = linksLeft(policy, [...state.deadNetworks, event.network]);
  return left.length === 1
    ? [`${left[0]} is the last network with heartbeats: losing it splits the pair.`]
    : [];
}

function distinctSubnets({ networks }: MscsPolicy): ValidationTest {
  const faults = networks.flatMap(({ name, subnet }, index) =>
    networks
      .slice(0, index)
      .filter((other) => subnetsOverlap(subnet, other.subnet))
      .map(
        (other): Found => [
          name,
          `${other.name} and ${name} overlap: the kernel would route both through one interface.`,
        ],
      ),
  );
  return passOrFail(subject("subnets", "The networks have different subnets"), faults, {
    fine: networks.map(({ name, subnet }) => `${name} ${subnet}`).join(", ") || "one network",
    cure: "Give each network its own subnet.",
  });
}

/** The interface that has this address, if any. */
function interfaceWith({ interfaces }: NodeFacts, address: string): InterfaceFact | undefined {
  const wanted = canonicalAddress(address);
  return interfaces.find((nic) => nic.addresses.some((held) => canonicalAddress(held.address) === wanted));
}

function heartbeatsOf(policy: MscsPolicy, { node }: NodeFacts): string[] {
  const item = policy.nodes.find((one) => one.node === node);
  return item ? [item.address, item.secondAddress].filter((address) => address !== null) : [];
}

function heartbeatAddresses(facts: NodeFacts, { policy }: Inspection): ValidationTest {
  const addresses = heartbeatsOf(policy, facts);
  const faults = addresses
    .filter((address) => !interfaceWith(facts, address))
    .map((address): Found => [address, `${address} is not assigned to any interface on ${facts.node}.`]);
  return passOrFail(subject("addresses", "The node has its heartbeat addresses", facts.node), faults, {
    fine: addresses.map((address) => `${address} on ${interfaceWith(facts, address)?.name}`).join(", "),
    cure: "Configure the address on the node, or correct it in the fleet file.",
  });
}

function linksUp(facts: NodeFacts, { policy }: Inspection): ValidationTest {
  const nics = heartbeatsOf(policy, facts).flatMap((address) => interfaceWith(facts, address) ?? []);
  const faults = nics
    .filter(({ isUp }) => !isUp)
    .map(({ name }): Found => [name, `${name} is down or has no cable.`]);
  const shared = nics.length > 1 && new Set(nics.map(({ name }) => name)).size === 1;
  const all: Found[] = shared
    ? [...faults, ["shared", `Both links use ${nics[0]?.name}, which makes it a single point of failure.`]]
    : faults;
  return passOrFail(subject("cards", "Each link has its own working network interface", facts.node), all, {
    fine: nics.map(({ name }) => name).join(", ") || "none found",
    cure: "Connect the interface and bring it up. Use a separate interface for each link.",
  });
}

function staticAddresses({ node, interfaces }: NodeFacts): ValidationTest {
  const test = subject("fixed", "The addresses are static", node);
  const leased = interfaces.flatMap(({ name, addresses }) =>
    addresses.filter(({ isDynamic }) => isDynamic).map(({ address }) => `${address} on ${name}`),
  );
  const nics = interfaces.filter(({ addresses }) => addresses.some(({ isDynamic }) => isDynamic));
  if (leased.length === 0) return passed(test, "No address was assigned by DHCP.");
  return warned(
    test,
    [nics.map(({ name }) => name).join(), `Assigned by DHCP or a router: ${leased.join(", ")}.`],
    "Configure static addresses. A pair must not depend on a DHCP server.",
  );
}

function reachable({ node, peers }: NodeFacts): ValidationTest[] {
  if (peers.length === 0)
    return [skipped(subject("reachable", "The peer is reachable", node), "No network was tested.")];
  return peers.map(({ network, address, isReachable, roundTripMs, isFullSizeHeard }) => {
    const test = subject(`reachable.${network}`, `The peer is reachable on network ${network}`, node);
    const cure = "Check the cables, switches, VLANs and firewalls between the nodes on this network.";
    if (!isReachable) return failed(test, `${address} does not respond.`, cure);
    const time = roundTripMs === null ? "" : ` in ${roundTripMs.toFixed(1)} ms`;
    if (isFullSizeHeard === false)
      return warned(
        test,
        `${address} responds${time}, but not to full-size packets.`,
        "Set the same MTU on both interfaces and on every switch between them.",
      );
    return passed(test, `${address} responds${time}.`);
  });
}

/**
 * If a port is blocked in one direction, the cause is the machine that does not respond or a firewall in
 * front of it.
 */
function heartbeatPorts(
  { node, peers, runningPair }: NodeFacts,
  { policy, known }: Inspection,
): ValidationTest[] {
  const peer = policy.nodes.find((item) => item.node !== node)?.node ?? "the peer";
  return peers.map(({ network, address, isPortOpen }) => {
    const port = 5405 + (policy.networks.find(({ name }) => name === network)?.link ?? 0);
    const test = subject(
      `heartbeat-port.${network}`,
      `The heartbeat port of ${peer} is open on ${network}`,
      node,
    );
    if (isPortOpen === true) return passed(test, `${address} responds on UDP ${port}.`);
    if (runningPair !== null) return notApplicable(test, `Pair ${runningPair} is running and uses the port.`);
    const theirs = known.find((facts) => facts.node === peer)?.peers.find((item) => item.network === network);
    if (typeof isPortOpen !== "boolean" || typeof theirs?.isPortOpen !== "boolean")
      return skipped(test, "Both nodes must test the port at the same time, and one of them could not.");
    return failed(
      test,
      `${node} gets no response from ${address} on UDP ${port}.`,
      `Open UDP ${port} for ${node} in the firewall of ${peer}, and in any firewall between them.`,
    );
  });
}

function mtuEqual(inspection: Inspection): ValidationTest {
  const { policy } = inspection;
  return sameOnBothNodes(subject("mtu", "Same MTU at both ends of each link"), inspection, {
    of: (facts) =>
      heartbeatsOf(policy, facts)
        .map((address, index) => `link ${index}: ${interfaceWith(facts, address)?.mtu ?? "unknown"}`)
        .join(", "),
    cure: "Set the same MTU on both interfaces of each link.",
  });
}

/** Each group address must be on a network that both nodes are connected to. */
function clientNetworks(facts: NodeFacts, { policy }: Inspection): ValidationTest {
  const faults = resourcesOf(policy).flatMap(({ full, resource }): Found[] => {
    if (resource.type !== "ipAddress") return [];
    const isNear = (held: { address: string }) =>
      held.address !== resource.address && inSubnet(held.address, resource);
    if (resource.interface === null)
      return facts.interfaces.some(({ addresses }) => addresses.some(isNear))
        ? []
        : [[full, `${full}: ${facts.node} has no interface in the subnet of ${resource.address}.`]];
    const nic = facts.interfaces.find(({ name }) => name === resource.interface);
    if (!nic) return [[full, `${full}: ${facts.node} has no interface ${resource.interface}.`]];
    const exists = nic.addresses.some((held) => inSubnet(resource.address, held));
    const where = networkFor(policy.networks, resource.address);
    return exists || where !== null
      ? []
      : [[full, `${full}: ${resource.address} is not in any subnet of ${resource.interface}.`]];
  });
  return passOrFail(subject("clients", "Group addresses match the network interfaces", facts.node), faults, {
    fine: "Every group address has an interface and a subnet on this node.",
    cure: "Omit interface in the fleet file so that each node selects one by subnet, or configure the interface on the node.",
  });
}

function networkFor(networks: readonly MscsNetwork[], address: string): string | null {
  const found = networks.find(({ subnet }) => {
    const cidr = parseCidr(subnet);
    return cidr !== null && inSubnet(address, cidr);
  });
  return found?.name ?? null;
}

function groupAddressesFree({ known, policy }: Inspection): ValidationTest {
  const test = subject("group-addresses", "The group addresses are free, or used by the pair");
  const facts = known.flatMap(({ groupAddresses }) => groupAddresses);
  if (!resourcesOf(policy).some(({ resource }) => resource.type === "ipAddress"))
    return notApplicable(test, "No group has an address.");
  if (facts.length === 0) return skipped(test, "Neither node could check them.");
  const own = new Set(
    facts.filter(({ heldBy }) => heldBy === "self").map(({ address }) => canonicalAddress(address)),
  );
  const faults = facts
    .filter(({ heldBy, address }) => heldBy === "other" && !own.has(canonicalAddress(address)))
    .map(
      ({ address, where }): Found => [
        address,
        `${address} is used by another machine (${where ?? "unknown"}).`,
      ],
    );
  return passOrFail(test, faults, {
    fine: [...new Set(facts.map(({ address }) => address))].join(", "),
    cure: "If the address is new in the fleet file, choose a free one. If the group already serves clients on it, remove it from the other machine.",
  });
}

function namesResolve({ node, names }: NodeFacts): ValidationTest {
  const test = subject("names", "The pair's host names resolve", node);
  const lost = names.filter(({ addresses }) => addresses.length === 0).map(({ name }) => name);
  if (lost.length === 0)
    return passed(test, names.map(({ name, addresses }) => `${name} ${addresses.join(" ")}`).join(", "));
  return warned(
    test,
    [
      lost.join(),
      `Not resolved: ${lost.join(", ")}. Pacemaker uses addresses, but tools and people use names.`,
    ],
    "Add the names to DNS, or to /etc/hosts on both nodes.",
  );
}

/** On a running pair, Corosync and the groups are expected to be using their ports. */
function portsFree({ node, ports, runningPair }: NodeFacts): ValidationTest {
  const test = subject("ports", "The ports for Corosync and the groups are free", node);
  const taken = ports.filter(({ heldBy }) => heldBy !== null);
  if (runningPair !== null) return passed(test, `Pair ${runningPair} is running and uses its ports.`);
  return passOrFail(
    test,
    taken.map(({ port, protocol, heldBy }) => [`${port}`, `${protocol} ${port} is in use by ${heldBy}.`]),
    {
      fine: ports.map(({ port, protocol }) => `${protocol} ${port}`).join(", "),
      cure: "Find out what the program serves. If nothing needs it, or the pair is to take over its work, stop it and keep it from starting at boot.",
    },
  );
}
