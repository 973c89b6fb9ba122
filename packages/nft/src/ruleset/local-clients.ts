/**
 * Sends a standby's own connections to the host that serves the rule (`forwardLocal`). Every host has the virtual IP, so
 * the kernel routes them to loopback. They get the host's own source address, and move from there to the network. Their
 * destination stays the virtual IP, because a server may listen only on that. Pure.
 */
import { MARK, type PlaneRule } from "@bulkhead/core/wlbs";
import { addressesOf, anyOf, type RenderContext, rulesOn, targetsOf } from "./context.ts";
import { macNumber } from "./facts.ts";
import { rulePortsText } from "./ports.ts";
import { loopbackHook } from "./renewals.ts";

/** Marks a forwarded connection, and its packets on their way through loopback. */
const mark = "0x20000000";
const isForwarded = `ct mark & ${mark} != 0`;

const hookAt = (type: "filter" | "nat", hook: string, priority: number): string =>
  `{ type ${type} hook ${hook} priority ${priority}; policy accept; }`;

interface Family {
  ip: "ip" | "ip6";
  vips: string;
  /** The address at which the other hosts reach this one. */
  source: string;
  loopback: string;
}

export function renderLocalClients(context: RenderContext): void {
  const { plane, facts } = context;
  const peers = plane.peerAddresses ?? [];
  if (peers.length === 0) return;
  const [ipv4, ipv6] = [addressesOf(plane, false), addressesOf(plane, true)];
  context.netdev.chain("local_send", sendLines(context));
  if (ipv4.length > 0) {
    const family = {
      ip: "ip",
      vips: anyOf(ipv4),
      source: plane.dedicatedIp,
      loopback: "127.0.0.0/8",
    } as const;
    renderRequests(context, family);
    renderReplies4(context, family, peers);
  }
  if (ipv6.length > 0 && facts.linkLocal) {
    const family = { ip: "ip6", vips: anyOf(ipv6), source: facts.linkLocal, loopback: "::1" } as const;
    renderRequests(context, family);
    renderReplies6(context, family);
  }
}

function renderRequests(context: RenderContext, { ip, vips, source, loopback }: Family): void {
  const { inet, netdev } = context;
  const [tcp, udp] = [servedElsewhere(context, ip, "tcp"), servedElsewhere(context, ip, "udp")];
  // Probes connect from loopback to stay here. The DNAT changes nothing, but preempts one to a local container.
  const select = (match: string): string =>
    `${match} ct mark set ct mark | ${mark} dnat ${ip} to ${ip} daddr`;
  inet.chain(
    "local_select",
    [`${ip} saddr ${loopback} accept`, ...[...tcp, ...udp].map(select)],
    hookAt("nat", "output", -110),
  );
  inet.chain(
    "local_source",
    [`${ip} daddr ${vips} oif "lo" ${isForwarded} snat ${ip} to ${source}`],
    hookAt("nat", "postrouting", 90),
  );
  // If this host takes over, TCP connections stay where they are, and UDP moves like any other client.
  inet.chain(
    "local_mark",
    [`${ip} daddr ${vips} meta l4proto tcp`, ...udp].map(
      (match) => `${match} oif "lo" ${isForwarded} ct direction original meta mark set meta mark | ${mark}`,
    ),
    hookAt("filter", "postrouting", 300),
  );
  netdev.chain("lo", [`meta mark & ${mark} != 0 ${ip} daddr ${vips} goto local_send`], loopbackHook);
}

function servedElsewhere({ plane }: RenderContext, ip: Family["ip"], protocol: "tcp" | "udp"): string[] {
  const isServedHere = ({ table }: PlaneRule): boolean =>
    table !== null && plane.tables[table]?.marks.includes(MARK.owned) === true;
  return targetsOf(plane)
    .filter(({ isIpv6 }) => isIpv6 === (ip === "ip6"))
    .flatMap((vip) =>
      rulesOn(vip, protocol)
        .filter((rule) => rule.forwardLocal && !isServedHere(rule))
        .map((rule) => `${ip} daddr ${anyOf(vip.addresses)} ${protocol} dport ${rulePortsText(rule)}`),
    );
}

/** Every other host gets the frame, and its own rules decide whether to accept it. */
function sendLines({ plane, facts }: RenderContext): string[] {
  const macs = plane.clusterMac
    ? [plane.clusterMac]
    : plane.peers.filter(({ hostId }) => hostId !== plane.hostId).map(({ mac }) => mac);
  // A bridge discards frames to one of its own unicast MACs.
  const device = (plane.mode === "unicast" && facts.bridge?.uplink) || `"${plane.interface}"`;
  // Raw writes of the source and destination MAC, because `ether` never matches on loopback.
  return [
    `meta mark set meta mark ^ ${mark} @ll,48,48 set ${macNumber(facts.mac)}`,
    ...macs.map((mac) => `@ll,0,48 set ${macNumber(mac)} dup to ${device}`),
    "drop",
  ];
}

/**
 * IPv4 rejects packets and ARP requests from an address that the host has itself. A reply therefore carries a peer's address
 * while it is routed, which avoids `accept_local` for the whole interface.
 */
function renderReplies4(
  { inet, arp }: RenderContext,
  { vips, source }: Family,
  peers: readonly string[],
): void {
  const isReply = `iif != "lo" ${isForwarded} ct direction reply ct original ip daddr ${vips}`;
  inet.chain(
    "local_disguise",
    [`ip saddr ${vips} ${isReply} ip saddr set ${peers[0]}`],
    hookAt("filter", "prerouting", 300),
  );
  inet.chain(
    "local_restore",
    [`ip saddr ${peers[0]} ${isReply} ip saddr set ct original ip daddr`],
    hookAt("filter", "input", -300),
  );
  arp.chain(
    "local_ask",
    [`arp operation request arp saddr ip ${vips} arp daddr ip ${anyOf(peers)} arp saddr ip set ${source}`],
    hookAt("filter", "output", -10),
  );
}

/** A standby would answer a solicitation from the virtual IP to itself. Its address is link-local, so it starts with fe80. */
function renderReplies6({ inet }: RenderContext, { vips, source }: Family): void {
  inet.chain(
    "local_ask",
    [`icmpv6 type nd-neighbor-solicit ip6 saddr ${vips} @th,64,16 0xfe80 ip6 saddr set ${source}`],
    hookAt("filter", "output", -10),
  );
}
