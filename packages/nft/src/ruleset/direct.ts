/**
 * Direct mode on the front host: forwards foreign packets to their owner by MAC, and copies established streams to
 * hosts that are draining the bucket. A host that does not have the connection drops them silently. Pure.
 */
import { MARK, type PlaneTable } from "@bulkhead/core/wlbs";
import { bucketText, type Flow, isNoSyn, type RenderContext } from "./context.ts";
import { declareBuckets } from "./marks.ts";

interface Peer {
  hostId: number;
  mac: string;
}

function otherHosts({ plane }: RenderContext): Peer[] {
  return plane.peers.filter(({ hostId }) => hostId !== plane.hostId);
}

/** One peer per MAC: a host whose ID has changed is known under both IDs for a while. */
function otherMachines(context: RenderContext): Peer[] {
  return [...new Map(otherHosts(context).map((peer) => [peer.mac, peer])).values()];
}

/** Declares the sets and chains that the front host's flows use. Call this first. */
export function declarePeers(context: RenderContext): void {
  const { netdev, plane, facts } = context;
  const peers = otherHosts(context);
  const macs = otherMachines(context).map(({ mac }) => mac);
  netdev.set({ kind: "set", name: "peers", spec: "{ type ether_addr; }", elements: macs });
  // Use our own MAC as the source, or the switch would learn the client's MAC on the front host's port.
  const addressed = (mac: string): string => `ether saddr set ${facts.mac} ether daddr set ${mac}`;
  for (const { hostId, mac } of peers) {
    const forward = `${addressed(mac)} fwd to "${plane.interface}"`;
    netdev.chain(`to_${hostId}`, [`${netdev.counter("forwarded")} ${forward}`]);
    netdev.chain(`dup_${hostId}`, [`${addressed(mac)} dup to "${plane.interface}"`]);
  }
  netdev.chain(
    "dup_all",
    otherMachines(context).map(({ hostId }) => `jump dup_${hostId}`),
  );
}

/** Rules for a foreign packet. One from a peer was already forwarded and is dropped, so two fronts cannot loop. */
export function forwardLines(context: RenderContext, flow: Flow, dropText: string): string[] {
  const index = flow.rule?.table ?? null;
  const owners = index === null ? null : context.plane.tables[index]?.owners;
  if (!owners || index === null) return [];
  const known = new Set(otherHosts(context).map(({ hostId }) => hostId));
  const first = owners[0] ?? 0;
  const forwarded = `ether saddr @peers ${dropText}`;
  if (owners.every((owner) => owner === first))
    return known.has(first) ? [forwarded, `goto to_${first}`] : [];
  const elements = [...owners].flatMap((owner, bucket) =>
    known.has(owner) ? [`${bucket} : goto to_${owner}`] : [],
  );
  const name = `owners${index}`;
  context.netdev.set({
    kind: "map",
    name,
    spec: "{ typeof symhash mod 4096 : verdict; size 4096; }",
    elements,
  });
  return [forwarded, `${bucketText(context, flow)} vmap @${name}`];
}

/** Whether this flow may have connections on a host other than the bucket's owner. */
export function hasDrainers(context: RenderContext, flow: Flow): boolean {
  if (!context.plane.isFront || otherHosts(context).length === 0) return false;
  return flow.rule ? drainersOf(context, flow).length > 0 : true;
}

export const toAllPeersLine = `${isNoSyn} ether saddr != @peers jump dup_all`;

/**
 * Copies established streams to the hosts that may have them. Traffic that matches no rule goes to all hosts,
 * because any of them may have been the default host.
 */
export function toDrainersLine(context: RenderContext, flow: Flow): string {
  if (!flow.rule) return toAllPeersLine;
  const name = `copy_${flow.id}`;
  context.netdev.chain(
    name,
    drainersOf(context, flow).map(({ hostId, buckets }) => {
      const set = `drained${flow.rule?.table}by${hostId}`;
      declareBuckets(context, set, buckets);
      return `${bucketText(context, flow)} @${set} jump dup_${hostId}`;
    }),
  );
  return `${isNoSyn} ether saddr != @peers jump ${name}`;
}

/**
 * The buckets for which each machine needs an extra copy. It already gets the packet if it owns the bucket, or if the front
 * host drains it too. A restarted host is listed once per agent process.
 */
function drainersOf(context: RenderContext, { rule }: Flow): PlaneTable["drainers"] {
  const table = rule && rule.table !== null ? context.plane.tables[rule.table] : null;
  if (!table) return [];
  const macs = new Map(otherHosts(context).map(({ hostId, mac }) => [hostId, mac]));
  return otherMachines(context).flatMap(({ hostId, mac }) => {
    const needsCopy = (bucket: number): boolean =>
      table.marks[bucket] !== MARK.draining && macs.get(table.owners?.[bucket] ?? 0) !== mac;
    const drained = table.drainers.flatMap((one) => (macs.get(one.hostId) === mac ? one.buckets : []));
    const buckets = [...new Set(drained)].filter(needsCopy);
    return buckets.length === 0 ? [] : [{ hostId, buckets }];
  });
}
