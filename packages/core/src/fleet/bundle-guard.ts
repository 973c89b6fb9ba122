/**
 * The node's own check of the wall, the fourth of five. Every bundle must pass it, even with a valid signature, whether it came from
 * the controller or from a file. It declares its own input types because this folder cannot import plan or protocol;
 * `BundlePayload` is assignable to `OfferedBundle`.
 */
import { canonicalAddress } from "./network/addresses.ts";
import type { OfferedPolicy, Wall } from "./offered-policy.ts";
import { createRefusal, type Objects, withFix } from "./refusals/create.ts";
import type { Refusal } from "./refusals/refusal.ts";
import { addressOwner, wallRefusal } from "./refusals/rules.ts";
import type { Service } from "./service.ts";
import { defineMessages, type Message, render } from "./text/message.ts";
import { servedPairs } from "./witness-policy.ts";

interface OfferedBundle {
  node: string;
  machineId: string;
  generation: number;
  policy: OfferedPolicy;
}

type Role = { service: Service | "witness"; cluster: string };

export interface BundleGuardInput {
  offered: OfferedBundle;
  offeredDigest: string;
  self: { node: string; machineId: string };
  /** The node's current role according to its ledger, even if only partly applied. Null if it has no service. */
  latched: Role | null;
  /** The generation and digest of the last accepted bundle. 0 and null if there was none. */
  lastGeneration: number;
  lastDigest: string | null;
  /** The services whose daemons are enabled or running on the machine, even if Bulkhead did not start them. */
  servicesSeen: readonly Service[];
  /** Wall of the last accepted bundle. */
  knownWall: Wall | null;
}

const roleTexts = { wlbs: "a WLBS host", mscs: "an MSCS node", witness: "the witness" };

const objectsOf = ({ node, generation }: OfferedBundle): Objects => [
  ["node", node],
  ["bundle", String(generation)],
];

const say = defineMessages({
  "other-machine": (offered: OfferedBundle, self: BundleGuardInput["self"]) =>
    createRefusal("B-bundle-machine", objectsOf(offered), {
      message: `Bundle ${offered.generation} is for node ${offered.node} on machine ${offered.machineId}, but this is ${self.node} on ${self.machineId}`,
      reason:
        "A bundle is valid on only one machine. Machines are identified by /etc/machine-id, not by name.",
      fix: "Apply the bundle on the node that it was made for. If this machine was cloned or reinstalled, enroll it again.",
    }),
  "node-not-listed": (offered: OfferedBundle) =>
    createRefusal("B-bundle-machine", objectsOf(offered), {
      message: `Bundle ${offered.generation} adds node ${offered.node} to a cluster that does not list it`,
      reason: "A node that is not listed in its cluster has no host ID or node ID.",
      fix: "Plan and apply the fleet file again. If this keeps happening, report it as a bug.",
    }),
  "old-bundle": (offered: OfferedBundle, lastGeneration: number) =>
    createRefusal("B-bundle-old", objectsOf(offered), {
      message:
        offered.generation < lastGeneration
          ? `Bundle ${offered.generation} for node ${offered.node} is older than the node's current bundle ${lastGeneration}`
          : `Bundle ${offered.generation} for node ${offered.node} differs from the bundle ${lastGeneration} that the node already has`,
      reason: "A node never rolls back, so that an old or stolen bundle cannot undo later changes.",
      fix: "Apply the fleet file again. The controller then creates a bundle with a new generation.",
    }),
  "other-role": (offered: OfferedBundle, latched: Role, wanted: Role["service"]) =>
    createRefusal("B-bundle-service", objectsOf(offered), {
      message: `Node ${offered.node} is ${roleTexts[latched.service]} of ${latched.cluster} and cannot become ${roleTexts[wanted]} in one step`,
      reason: "A node has one role at a time, and takes a new one only after the old one is fully removed.",
      fix: `Use another machine for the new role. If ${latched.cluster} can do without ${offered.node}, remove it there and apply that change first.`,
    }),
  "in-previous-wall": (conflict: Message<Refusal>): Refusal => {
    const found = render(conflict);
    const fix = `${found.cure} If the other tier no longer uses the address, apply that change on its own first, then this one.`;
    return withFix(found, fix);
  },
});

/** Returns the first refusal, or null if the bundle can be applied. */
export function refuseBundle(input: BundleGuardInput): Refusal | null {
  const found =
    refuseOtherMachine(input) ??
    refuseOldBundle(input) ??
    refuseOtherService(input) ??
    refuseBothDaemons(input) ??
    refuseSharedVip(input) ??
    refuseAddressInUse(input);
  return found && render(found);
}

/** The bundle must be for this node on this machine, and its policy must list the node. */
function refuseOtherMachine({ offered, self }: BundleGuardInput): Message<Refusal> | null {
  if (offered.node !== self.node || offered.machineId !== self.machineId)
    return say("other-machine", offered, self);
  return listsNode(offered.policy, self.node) ? null : say("node-not-listed", offered);
}

function listsNode(policy: OfferedPolicy, node: string): boolean {
  if (policy.service === "wlbs") return policy.wlbs.hosts.some((host) => host.node === node);
  if (policy.service === "mscs") return policy.mscs.nodes.some((member) => member.node === node);
  return true;
}

/** Prevents rollback and replay: refuses an older generation, and different content with the current generation. */
function refuseOldBundle(input: BundleGuardInput): Message<Refusal> | null {
  const { offered, lastGeneration, lastDigest } = input;
  const isOther =
    offered.generation === lastGeneration && lastDigest !== null && input.offeredDigest !== lastDigest;
  return offered.generation < lastGeneration || isOther ? say("old-bundle", offered, lastGeneration) : null;
}

/** R1, and its equivalent for witnesses: a node must be released before it can run a different service. */
function refuseOtherService({ offered, latched }: BundleGuardInput): Message<Refusal> | null {
  const { policy, node } = offered;
  if (latched === null || policy.service === "none" || policy.service === latched.service) return null;
  if (policy.service === "wlbs" && latched.service === "mscs")
    return wallRefusal("both-services", node, policy.wlbs.cluster, latched.cluster);
  if (policy.service === "mscs" && latched.service === "wlbs")
    return wallRefusal("both-services", node, latched.cluster, policy.mscs.cluster);
  return say("other-role", offered, latched, policy.service);
}

function refuseBothDaemons({ offered, servicesSeen }: BundleGuardInput): Message<Refusal> | null {
  const { service } = offered.policy;
  if (service === "none" || service === "witness") return null;
  const seen = servicesSeen.find((other) => other !== service);
  return seen === undefined ? null : wallRefusal("both-daemons", offered.node, service, seen);
}

interface OwnedAddress {
  address: string;
  owner: Message;
}

/** Checks R4 against everything that the node knows: the offered policy, the offered wall, and the previous wall. */
function refuseSharedVip({ offered: { policy }, knownWall }: BundleGuardInput): Message<Refusal> | null {
  if (policy.service === "none") return null;
  const vips =
    policy.service === "wlbs"
      ? policy.wlbs.vips.map(({ address }) => ({ address, cluster: policy.wlbs.cluster }))
      : [];
  const owned = [...floatingAddresses(policy), ...staticAddresses(policy)];
  const fresh = firstConflict([...vips, ...policy.wall.vips], [...owned, ...listedAddresses(policy.wall)]);
  if (fresh !== null || knownWall === null) return fresh;
  // Compare the previous wall only with this node's own addresses. An address that moved between two other
  // clusters does not affect this node.
  const stale = firstConflict(knownWall.vips, owned) ?? firstConflict(vips, listedAddresses(knownWall));
  return stale && say("in-previous-wall", stale);
}

function firstConflict(vips: Wall["vips"], owned: readonly OwnedAddress[]): Message<Refusal> | null {
  for (const { address, owner } of owned) {
    const vip = vips.find((candidate) => sameAddress(candidate.address, address));
    if (vip !== undefined) return wallRefusal("address-is-vip", address, owner, vip.cluster);
  }
  return null;
}

function listedAddresses({ mscsAddresses }: Wall): OwnedAddress[] {
  return mscsAddresses.map(({ address, owner }) => ({ address, owner: addressOwner("listed", owner) }));
}

/** The addresses of a pair's nodes on both links, and those of the witness. */
function staticAddresses(policy: OfferedPolicy): OwnedAddress[] {
  if (policy.service === "witness")
    return servedPairs(policy.witness).map(({ cluster, address }) => ({
      address,
      owner: addressOwner("witness-of", cluster),
    }));
  if (policy.service !== "mscs") return [];
  const { nodes, witness } = policy.mscs;
  return [
    ...nodes.flatMap(({ node, address: first, secondAddress }) =>
      [first, secondAddress]
        .filter((address) => address !== null)
        .map((address) => ({ address, owner: addressOwner("node", node) })),
    ),
    ...(witness === null ? [] : [{ address: witness.address, owner: addressOwner("witness", witness.node) }]),
  ];
}

function floatingAddresses(policy: OfferedPolicy): OwnedAddress[] {
  if (policy.service !== "mscs") return [];
  return policy.mscs.groups.flatMap((group) =>
    group.resources.flatMap(({ name, type, address }) =>
      type === "ipAddress" && address !== undefined
        ? [{ address, owner: addressOwner("resource", name, group.name, policy.mscs.cluster) }]
        : [],
    ),
  );
}

/** Checks R5 with the addresses that a node knows: its cluster's dedicated IPs, its pair's static addresses, and the wall. */
function refuseAddressInUse({ offered: { policy } }: BundleGuardInput): Message<Refusal> | null {
  const [floating, fixed] = [floatingAddresses(policy), staticAddresses(policy)];
  for (const [index, { address, owner }] of floating.entries()) {
    const other = [...floating.slice(0, index), ...fixed].find((each) => sameAddress(each.address, address));
    if (other) return wallRefusal("address-taken", address, owner, other.owner);
  }
  if (policy.service !== "wlbs") return null;
  const listed = listedAddresses(policy.wall);
  for (const { node, dedicatedIp } of policy.wlbs.hosts) {
    const clash = listed.find(({ address }) => sameAddress(address, dedicatedIp));
    if (clash)
      return wallRefusal("address-taken", clash.address, clash.owner, addressOwner("dedicated-ip", node));
  }
  return null;
}

/** Addresses that cannot be parsed are compared as plain strings. */
function sameAddress(a: string, b: string): boolean {
  return (canonicalAddress(a) ?? a) === (canonicalAddress(b) ?? b);
}
