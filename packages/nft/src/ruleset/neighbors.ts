/**
 * ARP and neighbor discovery for the virtual IPs (docs/internals/decisions/0006): which MAC the replies contain, which host
 * replies in direct mode, how a VIP is announced, and how conflicting claims are detected. Pure.
 */

import { addressesOf, anyOf, type RenderContext } from "./context.ts";
import { checksumDelta, ipv6Number, macNumber } from "./facts.ts";
import { probeSendLines } from "./probes.ts";
import type { NamedSet } from "./table.ts";

/** The checksum adjustment for the raw writes (flags and option type) that turn a solicitation into an advertisement. */
const announcementSum = 0xffff - 0x2000 - 0x0100;

/**
 * A set in the arp and netdev tables that contains the interface while it is announcing. The kernel sends a request for
 * its own VIP only when we trigger one. While the interface is in this set, the request becomes an announcement.
 * Otherwise it stays a request, because a conflicting host would not reply to one sent from its own address.
 */
export const announcing = "announcing";

const announcingSet: NamedSet = {
  kind: "set",
  name: announcing,
  spec: "{ type ifname; flags timeout; }",
  elements: null,
};

const claimTypes = {
  claims4: "typeof arp saddr ip . arp saddr ether",
  claims6: "typeof @th,64,128 . @th,208,48",
} as const;

/** The legitimate MACs for a VIP: the cluster MAC or, in direct mode, any member's, since any can become the front. */
function legitimateMacs({ plane, facts }: RenderContext): string[] {
  const members = [...plane.peers.map(({ mac }) => mac), facts.mac];
  return plane.clusterMac ? [plane.clusterMac] : [...new Set(members)];
}

/** Rules at the end of the ingress chain. */
export function neighborLines(context: RenderContext): string[] {
  const { plane } = context;
  const isUnicast = plane.mode === "unicast";
  return [
    ...claimLines(context),
    ...silenceLines(context),
    // The NIC receives this MAC as a secondary address, so the kernel would treat the frame as another machine's.
    ...(isUnicast ? [`ether daddr ${plane.clusterMac} ether type arp meta pkttype set host accept`] : []),
  ];
}

function claimLines(context: RenderContext): string[] {
  const macs = legitimateMacs(context);
  const declare = (name: keyof typeof claimTypes): string => {
    const spec = `{ ${claimTypes[name]}; size 64; flags dynamic,timeout; timeout 10s; }`;
    context.netdev.set({ kind: "set", name, spec, elements: null });
    return `update @${name}`;
  };
  const ipv4 = addressesOf(context.plane, false);
  const byArp = `arp saddr ip ${anyOf(ipv4)} arp saddr ether != ${anyOf(macs)}`;
  const byAdvert = (address: string): string =>
    `icmpv6 type nd-neighbor-advert @th,64,128 ${ipv6Number(address)} @th,208,48 != ${anyOf(macs.map(macNumber))}`;
  return [
    ...(ipv4.length > 0 ? [`${byArp} ${declare("claims4")} { arp saddr ip . arp saddr ether }`] : []),
    ...addressesOf(context.plane, true).map(
      (address) => `${byAdvert(address)} ${declare("claims6")} { @th,64,128 . @th,208,48 }`,
    ),
  ];
}

export const solicitedCounter = "solicited";

function silenceLines(context: RenderContext): string[] {
  if (isAnswering(context)) return [];
  const drop = `${context.netdev.counter(solicitedCounter)} drop`;
  const ipv4 = addressesOf(context.plane, false);
  return [
    ...(ipv4.length > 0 ? [`arp operation request arp daddr ip ${anyOf(ipv4)} ${drop}`] : []),
    ...addressesOf(context.plane, true).map(
      (address) => `icmpv6 type nd-neighbor-solicit @th,64,128 ${ipv6Number(address)} ${drop}`,
    ),
  ];
}

/** Rewrites outgoing ARP and neighbor discovery packets for the VIPs. */
export function renderNeighbors(context: RenderContext): void {
  context.arp.chain("out", arpLines(context), "{ type filter hook output priority 0; policy accept; }");
  renderAdvertisements(context);
  const sent = [...probeSendLines(context), ...announcementLines(context)];
  if (sent.length === 0) return;
  const hook = `{ type filter hook egress device "${context.plane.interface}" priority 0; policy accept; }`;
  context.netdev.chain("out", sent, hook);
}

/** Whether this host replies for the VIPs. In direct mode, only the front host does. */
export function isAnswering({ plane }: RenderContext): boolean {
  return !plane.isQuiet && (plane.mode !== "direct" || plane.isFront);
}

function arpLines(context: RenderContext): string[] {
  const { plane, facts } = context;
  const ipv4 = addressesOf(context.plane, false);
  context.arp.set(announcingSet);
  return ipv4.flatMap((vip) => {
    if (!isAnswering(context)) {
      // A request from the VIP would announce it. Use the host's address, or an ARP probe (0.0.0.0) if it has none.
      return [`arp operation request arp saddr ip ${vip} arp saddr ip set ${facts.ipv4 ?? "0.0.0.0"}`];
    }
    const announced = `oifname @${announcing} arp operation request arp daddr ip ${vip} arp saddr ip set ${vip}`;
    const masked = plane.clusterMac ? [`arp saddr ip ${vip} arp saddr ether set ${plane.clusterMac}`] : [];
    // The kernel queries a VIP from another subnet from that VIP itself, and a conflicting machine would not reply.
    const queried = plane.outsideVips?.some(({ address }) => address === vip)
      ? [`arp operation request arp daddr ip ${vip} arp saddr ip set ${plane.dedicatedIp}`]
      : [];
    return [...queried, announced, ...masked];
  });
}

function renderAdvertisements(context: RenderContext): void {
  const { inet, plane, facts } = context;
  const ipv6 = addressesOf(context.plane, true);
  if (ipv6.length === 0) return;
  const own = `@th,208,48 ${macNumber(facts.mac)}`;
  const masked = (vip: string): string[] => [
    `icmpv6 type nd-neighbor-advert @th,64,128 ${ipv6Number(vip)} ${own} goto masked`,
    `icmpv6 type nd-neighbor-solicit ip6 saddr ${vip} ${own} goto masked`,
  ];
  const quiet = (vip: string): string[] =>
    facts.linkLocal
      ? [`icmpv6 type nd-neighbor-solicit ip6 saddr ${vip} ip6 saddr set ${facts.linkLocal}`]
      : [];
  const hook = "{ type filter hook output priority 0; policy accept; }";
  if (plane.clusterMac && isAnswering(context)) {
    const delta = checksumDelta(facts.mac, plane.clusterMac);
    inet.chain("masked", [`@th,208,48 set ${macNumber(plane.clusterMac)} @th,48,16 set ${delta}`]);
    inet.chain("out", ipv6.flatMap(masked), hook);
  } else if (!isAnswering(context) && facts.linkLocal) {
    inet.chain("out", ipv6.flatMap(quiet), hook);
  }
}

/** Turns a solicitation into an advertisement to all nodes. */
function announcementLines(context: RenderContext): string[] {
  const { plane, facts } = context;
  if (!isAnswering(context)) return [];
  const mac = plane.clusterMac ?? facts.mac;
  const delta = checksumDelta(facts.mac, mac, announcementSum);
  const readdressed =
    "ether daddr set 33:33:00:00:00:01 ip6 daddr set ff02::1 icmpv6 type set nd-neighbor-advert";
  const rewritten = `@th,32,8 set 0x20 @th,192,8 set 0x02 @th,208,48 set ${macNumber(mac)} @th,48,16 set ${delta}`;
  const ipv6 = addressesOf(context.plane, true);
  if (ipv6.length === 0 || !facts.hasEgress) return [];
  context.netdev.set({
    kind: "set",
    name: announcing,
    spec: "{ type ifname; flags timeout; }",
    elements: null,
  });
  return ipv6.map((vip) => {
    const isOwn = `oifname @${announcing} icmpv6 type nd-neighbor-solicit @th,64,128 ${ipv6Number(vip)} @th,192,8 0x01`;
    return `${isOwn} ${readdressed} ${rewritten}`;
  });
}
