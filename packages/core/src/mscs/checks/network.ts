/** Checks a pair's networks: redundant links between the nodes, and correct, unused addresses. */

import {
  canonicalAddress,
  defineMessages,
  inSubnet,
  type Message,
  render,
  subnetsOverlap,
} from "../../fleet/index.ts";
import type { MscsPolicy, MscsResource } from "../types.ts";
import { type Inspection, isOnNetwork, peerName, resourcesOf } from "../validation/facts.ts";
import type { InterfaceFact, NodeFacts, PeerFact } from "../validation/node-facts.ts";
import { failed, notApplicable, type Outcome, passed, skipped, warned } from "../validation/outcomes.ts";
import { passedWith, perNode, type Row, rowsOf, sameOnBoth } from "../validation/rows.ts";
import type { Scenario } from "../what-if/reasons.ts";
import { linksLeft } from "../what-if/votes.ts";
import { type LivePair, type PairCheck, type PairFinding, warning } from "./check.ts";

const row = rowsOf("network");

export const networkChecks: readonly PairCheck[] = [
  {
    find: ({ policy }) => (linksLeft(policy, []).length < 2 ? [warning("links", say("single-link"))] : []),
    watch: brokenLinks,
    test: ({ policy }) => [row("two-links", "Two networks carry heartbeats", say("links", policy))],
    whatIf: linkWarnings,
  },
  { test: ({ policy }) => [row("subnets", "The networks have different subnets", distinctSubnets(policy))] },
  {
    test: perNode((facts, inspection) => [
      row("addresses", "The node has its heartbeat addresses", heartbeatAddresses(facts, inspection)),
      row("cards", "Each link has its own working network interface", linksUp(facts, inspection)),
      row("fixed", "The addresses are static", staticAddresses(facts)),
      ...peerRows(facts, inspection),
    ]),
  },
  {
    test: perNode((facts, inspection) => [
      row("clients", "Group addresses match the network interfaces", clientNetworks(facts, inspection)),
      row("names", "The pair's host names resolve", namesResolve(facts)),
      row("ports", "The ports for Corosync and the groups are free", portsFree(facts)),
    ]),
  },
  {
    test: (inspection) => [
      row("mtu", "Same MTU at both ends of each link", mtuEqual(inspection)),
      row("group-addresses", "The group addresses are free, or used by the pair", addressesFree(inspection)),
    ],
  },
];

function peerRows(facts: NodeFacts, inspection: Inspection): Row[] {
  if (facts.peers.length === 0) return [row("reachable", "The peer is reachable", say("no-network-tested"))];
  const name = peerName(inspection.policy, facts.node);
  return [
    ...facts.peers.map((peer) =>
      row(`reachable.${peer.network}`, `The peer is reachable on network ${peer.network}`, reachable(peer)),
    ),
    ...facts.peers.map((peer) => {
      const title = `The heartbeat port of ${name} is open on ${peer.network}`;
      return row(`heartbeat-port.${peer.network}`, title, heartbeatPort(peer, facts, inspection));
    }),
  ];
}

const responseText = ({ address, roundTripMs }: PeerFact): string =>
  `${address} responds${roundTripMs === null ? "" : ` in ${roundTripMs.toFixed(1)} ms`}`;

const say = defineMessages({
  "single-link": () => ({
    message: "Only one network carries heartbeats: its cable or switch is a single point of failure",
    fix: "Add a second one",
  }),
  "link-broken": (network: string, state: string) => ({
    message: `Network ${network} is ${state}: only one other network carries heartbeats`,
    fix: "Repair it",
  }),

  "unknown-network": (network: string) => `The pair has no network ${network}.`,
  "clients-cut-off": (network: string) =>
    `${network} carries no heartbeats, so no group moves, although clients on it are cut off. Move the groups manually if only one node has lost it.`,
  "last-link": (network: string) =>
    `${network} is the last network with heartbeats: losing it splits the pair.`,

  links: (policy: MscsPolicy) => passed(linksLeft(policy, []).join(" and ")),
  subnets: (networks: MscsPolicy["networks"]) =>
    passed(networks.map(({ name, subnet }) => `${name} ${subnet}`).join(", ") || "one network"),
  "subnets-overlap": (overlaps: [string, string][]) =>
    failed(
      overlaps.map(([a, b]) => `${a} and ${b} overlap: the kernel would route both through one interface.`),
      "Give each network its own subnet.",
      overlaps.map(([, name]) => name),
    ),
  "addresses-assigned": (facts: NodeFacts, addresses: string[]) =>
    passed(addresses.map((address) => `${address} on ${interfaceWith(facts, address)?.name}`).join(", ")),
  "addresses-missing": ({ node }: NodeFacts, addresses: string[]) =>
    failed(
      addresses.map((address) => `${address} is not assigned to any interface on ${node}.`),
      "Configure the address on the node, or correct it in the fleet file.",
      addresses,
    ),
  "interfaces-up": (names: string[]) => passed(names.join(", ") || "none found"),
  "interfaces-faulty": (down: string[], shared: string[]) =>
    failed(
      [
        ...down.map((name) => `${name} is down or has no cable.`),
        ...shared.map((name) => `Both links use ${name}, which makes it a single point of failure.`),
      ],
      "Connect the interface and bring it up. Use a separate interface for each link.",
      [...down, ...shared.map(() => "shared")],
    ),
  "addresses-static": () => passed("No address was assigned by DHCP."),
  "addresses-leased": (nics: InterfaceFact[]) => {
    const leased = nics.flatMap(({ name, addresses }) =>
      addresses.filter(({ isDynamic }) => isDynamic).map(({ address }) => `${address} on ${name}`),
    );
    return warned(
      `Assigned by DHCP or a router: ${leased.join(", ")}.`,
      "Configure static addresses. A pair must not depend on a DHCP server.",
      [nics.map(({ name }) => name).join()],
    );
  },

  "no-network-tested": () => skipped("No network was tested."),
  "peer-reachable": (peer: PeerFact) => passed(`${responseText(peer)}.`),
  "peer-unreachable": ({ address }: PeerFact) =>
    failed(
      `${address} does not respond.`,
      "Check the cables, switches, VLANs and firewalls between the nodes on this network.",
    ),
  "large-packets-lost": (peer: PeerFact) =>
    warned(
      `${responseText(peer)}, but not to full-size packets.`,
      "Set the same MTU on both interfaces and on every switch between them.",
    ),
  mtus: (mtus: (number | null | undefined)[]) =>
    mtus.map((mtu, index) => `link ${index}: ${mtu ?? "unknown"}`).join(", "),
  "mtu-fix": () => "Set the same MTU on both interfaces of each link.",

  "port-open": (address: string, port: number) => passed(`${address} responds on UDP ${port}.`),
  "port-used-by-pair": (pair: string) => notApplicable(`Pair ${pair} is running and uses the port.`),
  "port-not-tested": () =>
    skipped("Both nodes must test the port at the same time, and one of them could not."),
  "port-blocked": (node: string, peer: { name: string; address: string }, port: number) =>
    failed(
      `${node} gets no response from ${peer.address} on UDP ${port}.`,
      `Open UDP ${port} for ${node} in the firewall of ${peer.name}, and in any firewall between them.`,
    ),

  "interfaces-match": () => passed("Every group address has an interface and a subnet on this node."),
  "interfaces-mismatch": (resources: { full: string; why: Message }[]) =>
    failed(
      resources.map(({ full, why }) => `${full}: ${render(why)}`),
      "Omit interface in the fleet file so that each node selects one by subnet, or configure the interface on the node.",
      resources.map(({ full }) => full),
    ),
  "no-subnet": (node: string, address: string) => `${node} has no interface in the subnet of ${address}.`,
  "no-interface": (node: string, nic: string) => `${node} has no interface ${nic}.`,
  "other-subnet": (address: string, nic: string) => `${address} is not in any subnet of ${nic}.`,

  "no-address": () => notApplicable("No group has an address."),
  "addresses-not-checked": () => skipped("Neither node could check them."),
  "addresses-taken": (taken: NodeFacts["groupAddresses"]) =>
    failed(
      taken.map(({ address, where }) => `${address} is used by another machine (${where ?? "unknown"}).`),
      "If the address is new in the fleet file, choose a free one. If the group already serves clients on it, remove it from the other machine.",
      taken.map(({ address }) => address),
    ),
  "names-unresolved": (names: string[]) =>
    warned(
      `Not resolved: ${names.join(", ")}. Pacemaker uses addresses, but tools and people use names.`,
      "Add the names to DNS, or to /etc/hosts on both nodes.",
      [names.join()],
    ),
  "ports-used-by-pair": (pair: string) => passed(`Pair ${pair} is running and uses its ports.`),
  "ports-taken": (ports: NodeFacts["ports"]) =>
    failed(
      ports.map(({ port, protocol, heldBy }) => `${protocol} ${port} is in use by ${heldBy}.`),
      "Find out what the program serves. If nothing needs it, or the pair is to take over its work, stop it and keep it from starting at boot.",
      ports.map(({ port }) => `${port}`),
    ),
});

function brokenLinks({ policy, view }: LivePair): PairFinding[] {
  const links = linksLeft(policy, []);
  if (view === null || links.length < 2) return [];
  return view.networks
    .filter(({ name, state }) => links.includes(name) && ["down", "partitioned"].includes(state))
    .map(({ name, state }) => warning("links", say("link-broken", name, state)));
}

function linkWarnings({ policy, state, membership, event }: Scenario): Message[] {
  if (event.kind !== "linkLoss" || membership.cutOff.length > 0) return [];
  const network = policy.networks.find((item) => item.name === event.network);
  if (network === undefined) return [say("unknown-network", event.network)];
  if (network.link === null) return [say("clients-cut-off", network.name)];
  const [last, other] = linksLeft(policy, [...state.deadNetworks, event.network]);
  return last !== undefined && other === undefined ? [say("last-link", last)] : [];
}

function distinctSubnets({ networks }: MscsPolicy): Outcome {
  const overlaps = networks.flatMap(({ name, subnet }, index) =>
    networks
      .slice(0, index)
      .filter((other) => subnetsOverlap(subnet, other.subnet))
      .map((other): [string, string] => [other.name, name]),
  );
  return overlaps.length > 0 ? say("subnets-overlap", overlaps) : say("subnets", networks);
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

function heartbeatAddresses(facts: NodeFacts, { policy }: Inspection): Outcome {
  const all = heartbeatsOf(policy, facts);
  const missing = all.filter((address) => !interfaceWith(facts, address));
  if (missing.length > 0) return say("addresses-missing", facts, missing);
  return say("addresses-assigned", facts, all);
}

function linksUp(facts: NodeFacts, { policy }: Inspection): Outcome {
  const nics = heartbeatsOf(policy, facts).flatMap((address) => interfaceWith(facts, address) ?? []);
  const names = nics.map(({ name }) => name);
  const down = nics.filter(({ isUp }) => !isUp).map(({ name }) => name);
  const shared = names.filter((name, index) => names.indexOf(name) < index);
  if (down.length + shared.length > 0) return say("interfaces-faulty", down, shared);
  return say("interfaces-up", names);
}

function staticAddresses({ interfaces }: NodeFacts): Outcome {
  const leased = interfaces.filter(({ addresses }) => addresses.some(({ isDynamic }) => isDynamic));
  return leased.length > 0 ? say("addresses-leased", leased) : say("addresses-static");
}

function reachable(peer: PeerFact): Outcome {
  if (!peer.isReachable) return say("peer-unreachable", peer);
  return say(peer.isFullSizeHeard === false ? "large-packets-lost" : "peer-reachable", peer);
}

/**
 * If a port is blocked in one direction, the cause is the machine that does not respond or a firewall in
 * front of it.
 */
function heartbeatPort(
  peer: PeerFact,
  { node, runningPair }: NodeFacts,
  { policy, known }: Inspection,
): Outcome {
  const { network, address, isPortOpen } = peer;
  const port = 5405 + (policy.networks.find(({ name }) => name === network)?.link ?? 0);
  if (isPortOpen === true) return say("port-open", address, port);
  if (runningPair !== null) return say("port-used-by-pair", runningPair);
  const name = peerName(policy, node);
  const theirs = known.find((facts) => facts.node === name)?.peers.find((item) => item.network === network);
  const isTested = typeof isPortOpen === "boolean" && typeof theirs?.isPortOpen === "boolean";
  return isTested ? say("port-blocked", node, { name, address }, port) : say("port-not-tested");
}

function mtuEqual({ policy, known }: Inspection): Outcome {
  const mtus = (facts: NodeFacts) =>
    heartbeatsOf(policy, facts).map((address) => interfaceWith(facts, address)?.mtu);
  return sameOnBoth(known, (facts) => say("mtus", mtus(facts)), say("mtu-fix"));
}

/** Each group address must be on a network that both nodes are connected to. */
function clientNetworks(facts: NodeFacts, { policy }: Inspection): Outcome {
  const faults = resourcesOf(policy).flatMap(({ full, resource }) => {
    const why = whyUnconnected(resource, facts, policy);
    return why === null ? [] : [{ full, why }];
  });
  return faults.length > 0 ? say("interfaces-mismatch", faults) : say("interfaces-match");
}

function whyUnconnected(resource: MscsResource, facts: NodeFacts, { networks }: MscsPolicy): Message | null {
  if (resource.type !== "ipAddress") return null;
  const [{ address }, { node }] = [resource, facts];
  if (resource.interface === null) {
    const others = facts.interfaces.flatMap((nic) => nic.addresses).filter((one) => one.address !== address);
    return others.some((one) => inSubnet(one.address, resource)) ? null : say("no-subnet", node, address);
  }
  const nic = facts.interfaces.find(({ name }) => name === resource.interface);
  if (!nic) return say("no-interface", node, resource.interface);
  if (nic.addresses.some((held) => inSubnet(address, held))) return null;
  return networks.some((one) => isOnNetwork(address, one)) ? null : say("other-subnet", address, nic.name);
}

function addressesFree({ known, policy }: Inspection): Outcome {
  if (!resourcesOf(policy).some(({ resource }) => resource.type === "ipAddress")) return say("no-address");
  const facts = known.flatMap(({ groupAddresses }) => groupAddresses);
  if (facts.length === 0) return say("addresses-not-checked");
  const own = facts.filter(({ heldBy }) => heldBy === "self").map(({ address }) => canonicalAddress(address));
  const taken = facts.filter((one) => one.heldBy === "other" && !own.includes(canonicalAddress(one.address)));
  if (taken.length > 0) return say("addresses-taken", taken);
  return passedWith([...new Set(facts.map(({ address }) => address))]);
}

function namesResolve({ names }: NodeFacts): Outcome {
  const lost = names.filter(({ addresses }) => addresses.length === 0).map(({ name }) => name);
  if (lost.length > 0) return say("names-unresolved", lost);
  return passedWith(names.map(({ name, addresses }) => `${name} ${addresses.join(" ")}`));
}

/** On a running pair, Corosync and the groups are expected to be using their ports. */
function portsFree({ ports, runningPair }: NodeFacts): Outcome {
  if (runningPair !== null) return say("ports-used-by-pair", runningPair);
  const taken = ports.filter(({ heldBy }) => heldBy !== null);
  if (taken.length > 0) return say("ports-taken", taken);
  return passedWith(ports.map(({ port, protocol }) => `${protocol} ${port}`));
}
