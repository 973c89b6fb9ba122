/**
 * Checks that an address is unused before the pair first gets it. The resource agents do not check this, and
 * an address conflict would persist indefinitely.
 */

import { networkInterfaces } from "node:os";
import { canonicalAddress } from "@bulkhead/core/fleet";
import type { MscsPolicy } from "@bulkhead/core/mscs";
import { renderXml, type XmlElement } from "@bulkhead/pacemaker";
import { type Execute, readTextOrEmpty } from "@bulkhead/runtime";
import { resolveLocalInterfaces } from "../local-interfaces.ts";
import { arpLookup, findMac, isIpv6 } from "./facts/network.ts";

export interface AddressCheckOptions {
  run: Execute;
  node: string;
  policy: MscsPolicy;
  /** The pair's current CIB, whose addresses already belong to the pair. Null if there is none yet. */
  live: () => Promise<XmlElement | null>;
  /** Defaults to the addresses on this machine's interfaces. */
  own?: () => string[];
  /** Defaults to an ARP request from this machine. Returns null if there is no reply. */
  ask?: (address: string, nic: string) => Promise<string | null>;
  /** Defaults to the peer's MAC address as seen on that interface. */
  peerMac?: (address: string, nic: string) => Promise<string | null>;
}

/**
 * Rejects with the conflicting address, its owner and the fix (R5). An address on this machine is allowed
 * only if it is already in the CIB. The peer may have it if it applied the same policy first; in that case
 * the address is in the CIB, or the pair is still being formed. If the peer has no address on that network,
 * it cannot be distinguished from another machine, so nothing is refused.
 */
export async function refuseAddressConflicts(options: AddressCheckOptions): Promise<void> {
  const { run, policy } = options;
  const ask = options.ask ?? ((address, nic) => arpLookup(run, address, nic));
  const known = await liveCibText(options);
  const own = (options.own ?? localAddresses)();
  for (const { address, nic, resource } of addressesOf(resolveLocalInterfaces(policy))) {
    if (known?.includes(valueOf(address)) === true) continue;
    if (own.includes(address)) {
      throw new Error(
        `Address ${address} of resource ${resource} is already assigned to node ${options.node}, so both nodes would respond to it. Choose a free address for the resource. If nothing on ${options.node} uses this one, you can remove it there instead (ip addr shows the interface). Then apply again`,
      );
    }
    if (isIpv6(address) || nic === null) continue;
    const mac = await ask(address, nic);
    if (mac === null) continue;
    const peers = await peerMacs(options, nic);
    if (peers.length === 0) continue;
    if (peers.includes(mac)) {
      if (known === null || (await liveCibText(options))?.includes(valueOf(address)) === true) continue;
      throw new Error(
        `Address ${address} of resource ${resource} is already assigned to node ${peerOf(options)?.node}, so both nodes would respond to it. Choose a free address for the resource. If nothing on that node uses this one, you can remove it there instead (ip addr shows the interface). Then apply again`,
      );
    }
    throw new Error(
      `Address ${address} of resource ${resource} is in use by ${mac} on ${nic}. Choose a free address for the resource. If that machine no longer needs this one, you can remove it there instead. Then apply again`,
    );
  }
}

async function liveCibText({ live }: AddressCheckOptions): Promise<string | null> {
  const cib = await live();
  return cib === null ? null : renderXml(cib);
}

const valueOf = (address: string) => `value="${address}"`;

const peerOf = ({ node, policy }: AddressCheckOptions) => policy.nodes.find((item) => item.node !== node);

function localAddresses(): string[] {
  return Object.values(networkInterfaces())
    .flatMap((rows) => rows ?? [])
    .map(({ address }) => canonicalAddress(address) ?? address);
}

function addressesOf(policy: MscsPolicy): { address: string; nic: string | null; resource: string }[] {
  return policy.groups.flatMap((group) =>
    group.resources.flatMap((item) =>
      item.type === "ipAddress"
        ? [{ address: item.address, nic: item.interface, resource: `${group.name}/${item.name}` }]
        : [],
    ),
  );
}

async function peerMacs(options: AddressCheckOptions, nic: string): Promise<string[]> {
  const { run, peerMac } = options;
  const peer = peerOf(options);
  const addresses = [peer?.address, peer?.secondAddress].filter((item) => typeof item === "string");
  const find = peerMac ?? ((address: string) => macOf(run, address, nic));
  const found = await Promise.all(addresses.map((address) => find(address, nic)));
  return found.filter((mac) => mac !== null);
}

/** A cached ARP entry is good enough for the peer. */
async function macOf(run: Execute, address: string, nic: string): Promise<string | null> {
  return findMac(await readTextOrEmpty("/proc/net/arp"), address, nic) ?? arpLookup(run, address, nic);
}
