/**
 * Classifies a frame before the network stack and conntrack see it: virtual IP -> protocol -> port rule -> bucket.
 * Pure.
 */

import { countText, digest, flowOf, flowsOf, type RenderContext, type Target, targetsOf } from "./context.ts";
import { fastPathLines } from "./fast-path.ts";
import { acceptText, destinationCheckLines, dropText, flowChain, leaseText } from "./flow-chains.ts";
import { fragmentChain } from "./fragments.ts";
import { beatLines } from "./heartbeats.ts";
import { isAnswering, neighborLines } from "./neighbors.ts";
import { controlRule, portChain } from "./ports.ts";
import { probeLines } from "./probes.ts";

/** Up to this many virtual IPs are compared one by one instead of through a map. */
const comparedMax = 4;

export function renderIngress(context: RenderContext): void {
  const { netdev, plane } = context;
  const targets = targetsOf(plane);
  for (const vip of targets) declareTarget(context, vip);
  declareCounters(context);
  const others = [...beatLines(context), ...probeLines(context), ...neighborLines(context)];
  const forVips = [...fastPathLines(context, targets), ...dispatchLines(targets)];
  netdev.chain("in", [...(plane.filteredPorts ? [] : forVips), ...others], ingressHook(plane.interface));
  // Filter on the ports: on the bridge, DNAT has already replaced the virtual IP, and every host would answer.
  for (const port of plane.filteredPorts ?? []) {
    const toBridge = `ether daddr ${context.facts.mac} meta pkttype set host`;
    netdev.chain(`port_${digest(port)}`, [toBridge, ...forVips], ingressHook(port));
  }
}

/** A counter stays while no rule uses it. If it began again at zero, the strays of its earlier packets would still be subtracted. */
function declareCounters(context: RenderContext): void {
  for (const flow of flowsOf(context.plane))
    for (const kind of ["a", "d", "f"] as const) countText(context, context.netdev, { flow, kind });
}

function ingressHook(device: string): string {
  return `{ type filter hook ingress device "${device}" priority 0; policy accept; }`;
}

/** Dispatches by destination address to the target's chain. */
function dispatchLines(targets: readonly Target[]): string[] {
  return [false, true].flatMap((isIpv6) => {
    const own = targets.filter((target) => target.isIpv6 === isIpv6);
    const field = isIpv6 ? "ip6 daddr" : "ip daddr";
    const ways = own.flatMap(({ addresses, index }) =>
      addresses.map((address) => ({ address, chain: `t${index}` })),
    );
    if (ways.length <= comparedMax)
      return ways.map(({ address, chain }) => `${field} ${address} goto ${chain}`);
    return [`${field} vmap { ${ways.map(({ address, chain }) => `${address} : goto ${chain}`).join(", ")} }`];
  });
}

function declareTarget(context: RenderContext, vip: Target): void {
  const rest = `rest_t${vip.index}`;
  const { netdev } = context;
  netdev.chain(rest, vip.isIpv6 ? restLinesV6(context, vip) : restLinesV4(context, vip));
  const tcp = portChain(context, vip, "tcp");
  const udp = portChain(context, vip, "udp");
  if (vip.isIpv6) {
    netdev.chain(rest, [
      `meta l4proto tcp goto ${tcp}`,
      `meta l4proto udp goto ${udp}`,
      ...tunnelLines(context, vip),
    ]);
  }
  netdev.chain(rest, [`goto ${flowChain(context, flowOf(context.plane, vip, null))}`]);
  // Match protocol and fragment offset in one comparison: a non-first fragment has data where the ports would be.
  const match = vip.isIpv6
    ? { tcp: "ip6 nexthdr tcp", udp: "ip6 nexthdr udp" }
    : { tcp: "@nh,48,32 & 0x1fff00ff == 0x00000006", udp: "@nh,48,32 & 0x1fff00ff == 0x00000011" };
  netdev.chain(`t${vip.index}`, [`${match.tcp} goto ${tcp}`, `${match.udp} goto ${udp}`, `goto ${rest}`]);
}

function restLinesV4(context: RenderContext, vip: Target): string[] {
  return [
    `ip frag-off & 0x1fff != 0 goto ${fragmentChain(context, vip)}`,
    `icmp type { destination-unreachable, time-exceeded, parameter-problem } goto ${passChain(context)}`,
    `icmp type echo-request goto ${echoChain(context, vip)}`,
    ...tunnelLines(context, vip),
  ];
}

/** Extension headers may precede anything here; nft skips them. */
function restLinesV6(context: RenderContext, vip: Target): string[] {
  const errors = "destination-unreachable, packet-too-big, time-exceeded, parameter-problem";
  return [
    ...(isAnswering(context) ? [] : ["icmpv6 type nd-neighbor-solicit drop"]),
    `icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } ${acceptText}`,
    `frag frag-off != 0 goto ${fragmentChain(context, vip)}`,
    `icmpv6 type { ${errors} } goto ${passChain(context)}`,
    `icmpv6 type echo-request goto ${echoChain(context, vip)}`,
  ];
}

/** Accepts ICMP errors on every host, because only the host with the connection can act on them. */
function passChain(context: RenderContext): string {
  const { netdev, plane } = context;
  const copies = plane.isFront ? ["ether saddr != @peers jump dup_all"] : [];
  if (!netdev.has("pass")) netdev.chain("pass", [...copies, ...destinationCheckLines(context), acceptText]);
  return "pass";
}

/** `filterIcmp` determines whether every host or only the default host answers pings to the virtual IP. */
function echoChain(context: RenderContext, vip: Target): string {
  const { netdev, plane } = context;
  const flow = flowOf(plane, vip, null);
  const name = `echo_${vip.isIpv6 ? 6 : 4}`;
  const count = (): string => countText(context, netdev, { flow, kind: "a" });
  const answer = (): string[] => [
    ...destinationCheckLines(context),
    leaseText(context),
    `${count()} ${acceptText}`,
  ];
  if (!netdev.has(name)) netdev.chain(name, plane.answersEcho ? answer() : [dropText(context, flow)]);
  return name;
}

/** GRE follows the rule for PPTP's control connection. ESP and AH follow the rule for IKE. */
function tunnelLines(context: RenderContext, vip: Target): string[] {
  const pptp = controlRule(vip, { protocol: "tcp", port: 1723 });
  const ipsec = controlRule(vip, { protocol: "udp", port: 500 });
  const chain = (rule: NonNullable<typeof pptp>): string =>
    flowChain(context, flowOf(context.plane, vip, rule));
  return [
    ...(pptp ? [`meta l4proto 47 goto ${chain(pptp)}`] : []),
    ...(ipsec ? [`meta l4proto { 50, 51 } goto ${chain(ipsec)}`] : []),
  ];
}
