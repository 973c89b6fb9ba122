/**
 * The chains for one flow, which is a port rule on a virtual IP or the traffic that matches no rule. They classify a
 * packet's bucket as foreign, draining or owned. The foreign check comes first, because most packets end there. Pure.
 */
import { type Cidr, inSubnet, isIpv4, parseCidr } from "@bulkhead/core/fleet";
import type { DataPlane } from "@bulkhead/core/wlbs";
import {
  anyOf,
  bucketGroupCount,
  bucketText,
  clientKey,
  countText,
  drainingMark,
  type Flow,
  isSyn,
  type RenderContext,
  stickyName,
} from "./context.ts";
import { forwardLines, hasDrainers, toAllPeersLine, toDrainersLine } from "./direct.ts";
import { declareTable, type TableShape } from "./marks.ts";
import { leaseKey, leaseSet } from "./renewals.ts";

/** Drops frames that are addressed to another machine, which are visible in promiscuous mode. */
export function destinationCheckLines({ plane }: RenderContext): string[] {
  if (plane.mode === "unicast") return [`ether daddr != ${plane.clusterMac} drop`];
  return plane.mode === "direct"
    ? ["meta pkttype != host drop"]
    : ["meta pkttype other drop", "meta pkttype broadcast drop"];
}

/** TCP discards packets that are not addressed to the NIC's own MAC, so mark them as ours. */
export const acceptText = "meta pkttype set host accept";

/** Drops the packet unless the host holds a lease. */
export function leaseText(context: RenderContext): string {
  return `${leaseKey} != @${leaseSet} ${context.netdev.counter("unleased")} drop`;
}

/** Returns the name of the chain that handles this flow. */
export function flowChain(context: RenderContext, flow: Flow): string {
  if (flow.rule?.table === null) return blockedChain(context);
  if (!context.netdev.has(flow.id)) declareFlow(context, flow);
  return flow.id;
}

/** For disabled rules and clients outside the allowed sources: drops everything, including open connections. */
function blockedChain(context: RenderContext): string {
  const name = "blocked_ports";
  if (!context.netdev.has(name)) context.netdev.chain(name, [`${context.netdev.counter("blocked")} drop`]);
  return name;
}

/** Traffic that matches no rule has no buckets: the data plane gives one state for all of it. */
function shapeOf(context: RenderContext, { rule }: Flow): TableShape {
  if (rule && rule.table !== null) return declareTable(context, rule.table);
  const { unruled } = context.plane;
  return {
    index: -1,
    kept: unruled === "foreign" ? "none" : "all",
    draining: unruled === "draining" ? "all" : "none",
  };
}

function declareFlow(context: RenderContext, flow: Flow): void {
  const shape = shapeOf(context, flow);
  const { netdev } = context;
  // Declare the chain before building its rules, so that a chain that refers back to it can find it.
  netdev.chain(flow.id, []);
  netdev.chain(flow.id, [
    ...sourceLines(context, flow),
    // The front host checks this first: such a client must not go to the bucket's owner, or twice to a host that drains it.
    ...(context.plane.isFront ? elsewhereLines(context, flow) : []),
    ...(hasDrainers(context, flow) ? [toDrainersLine(context, flow)] : []),
    ...foreignLines(context, flow, shape),
    ...(shape.kept === "none" ? [] : keptLines(context, flow, shape)),
  ]);
}

/** Blocks clients outside the rule's allowed sources, or all clients if no source is in their address family. */
function sourceLines(context: RenderContext, { rule, isIpv6 }: Flow): string[] {
  if (!rule?.sources) return [];
  const networks = [...new Set(rule.sources)]
    .flatMap((source) => parseCidr(source) ?? [])
    .filter(({ address }) => isIpv4(address) !== isIpv6);
  // nft can refuse a set whose intervals overlap.
  const isInsideAnother = ({ address, prefixLength }: Cidr): boolean =>
    networks.some((other) => other.prefixLength < prefixLength && inSubnet(address, other));
  const allowed = networks
    .filter((network) => !isInsideAnother(network))
    .map(({ address, prefixLength }) => `${address}/${prefixLength}`);
  const block = `goto ${blockedChain(context)}`;
  return [allowed.length === 0 ? block : `${isIpv6 ? "ip6" : "ip"} saddr != ${anyOf(allowed)} ${block}`];
}

function foreignLines(context: RenderContext, flow: Flow, { kept, index }: TableShape): string[] {
  if (kept === "all") return [];
  const isForeign = kept === "none" ? "" : `${bucketText(context, flow)} != @kept${index} `;
  return [`${isForeign}${foreignText(context, flow)}`];
}

/** Whether the bucket alone determines the verdict. */
export const isBucketOnly = (plane: DataPlane, { rule }: Flow): boolean =>
  !rule?.sources && !rule?.sticky && !rule?.sessions && !plane.isFront;

/** Drops the packet immediately if there is nothing else to check. */
function foreignText(context: RenderContext, flow: Flow): string {
  return isBucketOnly(context.plane, flow) ? dropText(context, flow) : `goto ${foreignChain(context, flow)}`;
}

export function dropText(context: RenderContext, flow: Flow): string {
  return `${countText(context, context.netdev, { flow, kind: "f" })} drop`;
}

/** Keeps clients that this host remembers, except those it has yielded. The front host forwards the rest. */
function foreignChain(context: RenderContext, flow: Flow): string {
  const name = `fo_${flow.id}`;
  if (context.netdev.has(name)) return name;
  context.netdev.chain(name, [
    ...(context.plane.isFront ? [] : elsewhereLines(context, flow)),
    ...rememberedLines(context, flow),
    ...(context.plane.isFront ? forwardLines(context, flow, dropText(context, flow)) : []),
    dropText(context, flow),
  ]);
  return name;
}

/** Rules for packets whose bucket is owned or draining. */
export function keptLines(context: RenderContext, flow: Flow, { draining, index }: TableShape): string[] {
  const elsewhere = context.plane.isFront ? [] : elsewhereLines(context, flow);
  if (draining === "all") return [...elsewhere, `goto ${drainingChain(context, flow)}`];
  const isDraining = `${bucketText(context, flow)} @draining${index}`;
  return [
    ...elsewhere,
    ...(draining === "some" ? [`${isDraining} goto ${drainingChain(context, flow)}`] : []),
    `goto ${ownedChain(context, flow)}`,
  ];
}

/** Keeps a TCP connection alive as long as conntrack has it. Other protocols move with their bucket immediately. */
function establishedChain(context: RenderContext, flow: Flow): string {
  const name = `tail_${flow.id}`;
  if (context.netdev.has(name)) return name;
  const { netdev } = context;
  netdev.chain(name, [
    ...destinationCheckLines(context),
    `meta l4proto != tcp ${dropText(context, flow)}`,
    `${isSyn} ${dropText(context, flow)}`,
    acceptDrainingText(context, flow),
  ]);
  return name;
}

function acceptDrainingText(context: RenderContext, flow: Flow): string {
  return `${countText(context, context.netdev, { flow, kind: "d" })} meta mark set meta mark | ${drainingMark} ${acceptText}`;
}

function drainingChain(context: RenderContext, flow: Flow): string {
  if (isBucketOnly(context.plane, flow)) return establishedChain(context, flow);
  const name = `dr_${flow.id}`;
  if (context.netdev.has(name)) return name;
  const moves = foreignText(context, flow);
  context.netdev.chain(name, [
    // The connection may instead be on the bucket's owner, or on another host that drains it.
    ...(context.plane.isFront && flow.rule ? [toAllPeersLine] : []),
    ...rememberedLines(context, flow),
    `meta l4proto != tcp ${moves}`,
    `${isSyn} ${moves}`,
    `goto ${establishedChain(context, flow)}`,
  ]);
  return name;
}

/** Keeps clients whose bucket has moved, because of extended affinity or an open session. */
function rememberedLines(context: RenderContext, flow: Flow): string[] {
  const { rule, isIpv6 } = flow;
  if (!rule) return [];
  const keys = [
    rule.sticky && `${clientKey(rule.affinity, isIpv6)} @${declareSticky(context, flow)}`,
    clientsMatch(context, flow, { name: `here_${flow.id}`, clients: rule.sessions?.here }),
  ];
  return keys.flatMap((key) => (key ? `${key} goto ${ownedChain(context, flow)}` : []));
}

/** Declares a set of the clients in the flow's address family and returns a match for it, or null if it is empty. */
function clientsMatch(
  { netdev }: RenderContext,
  { rule, isIpv6 }: Flow,
  { name, clients = [] }: { name: string; clients: string[] | undefined },
): string | null {
  const elements = clients.filter((client) => client.includes(":") === isIpv6);
  if (!rule || elements.length === 0) return null;
  netdev.set({ kind: "set", name, spec: `{ type ${isIpv6 ? "ipv6_addr" : "ipv4_addr"}; }`, elements });
  return `${clientKey(rule.affinity, isIpv6)} @${name}`;
}

/** Yields clients that another host remembers, even if we own their bucket or remember them too. */
function elsewhereLines(context: RenderContext, flow: Flow): string[] {
  const clients = (flow.rule?.sessions ?? flow.rule?.sticky)?.elsewhere;
  const key = clientsMatch(context, flow, { name: `else_${flow.id}`, clients });
  if (key === null) return [];
  // We don't know which peer remembers the client, so send each a copy and let it decide.
  const forwarded = context.plane.isFront ? [`${key} ether saddr != @peers jump dup_all`] : [];
  return [...forwarded, `${key} goto ${establishedChain(context, flow)}`];
}

function declareSticky({ netdev }: RenderContext, { rule, isIpv6 }: Flow): string {
  if (!rule) throw new Error("Traffic that matches no rule cannot have extended affinity.");
  const name = stickyName(rule, isIpv6);
  const type = isIpv6 ? "ipv6_addr" : "ipv4_addr";
  const spec = `{ type ${type}; size 65536; flags dynamic,timeout; }`;
  netdev.set({ kind: "set", name, spec, elements: null });
  return name;
}

/**
 * The lease guards every packet that could start a new flow. For TCP that is the SYN. Other protocols have no visible
 * start, and the next owner answers them once the lease expires, so all of their packets need the lease.
 */
function ownedChain(context: RenderContext, flow: Flow): string {
  const name = `own_${flow.id}`;
  if (context.netdev.has(name)) return name;
  const { netdev } = context;
  const refuse = `${netdev.counter("unleased")} drop`;
  // Another host may own the bucket by now, so its packets count as draining, and are never reset.
  netdev.chain(`un_${flow.id}`, [
    `${isSyn} ${refuse}`,
    ...(flow.rule?.protocol === "tcp" ? [] : [`meta l4proto != tcp ${refuse}`]),
    ...rememberLines(context, flow),
    acceptDrainingText(context, flow),
  ]);
  netdev.chain(name, [
    ...destinationCheckLines(context),
    `${leaseKey} != @${leaseSet} goto un_${flow.id}`,
    ...rememberLines(context, flow),
    ...(flow.rule ? [`jump ${groupChain(context, flow)}`] : []),
    `${countText(context, netdev, { flow, kind: "a" })} ${acceptText}`,
  ]);
  return name;
}

function rememberLines(context: RenderContext, flow: Flow): string[] {
  const { rule, isIpv6 } = flow;
  if (!rule?.sticky) return [];
  const set = declareSticky(context, flow);
  return [`update @${set} { ${clientKey(rule.affinity, isIpv6)} timeout ${rule.sticky.timeoutMin}m }`];
}

/** Counts the packet in its bucket group. Flows with the same hash input share the chain. */
function groupChain(context: RenderContext, flow: Flow): string {
  const name = `group_${flow.rule?.affinity}${flow.isIpv6 ? 6 : 4}`;
  const groups = Array.from({ length: bucketGroupCount }, (_, group) => {
    context.netdev.counter(`group${group}`);
    return `${group} : "group${group}"`;
  });
  const count = `counter name ${bucketText(context, flow, bucketGroupCount)} map { ${groups.join(", ")} }`;
  if (!context.netdev.has(name)) context.netdev.chain(name, [count]);
  return name;
}
