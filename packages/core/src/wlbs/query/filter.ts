/**
 * Explains whether this host would accept a packet, using the same logic as the data plane. The counterpart of
 * Get-NlbClusterDriverInfo -Filter.
 */
import {
  canonicalAddress,
  type Endpoint,
  endpointText,
  inSubnet,
  parseCidr,
  parseEndpoint,
} from "../../fleet/index.ts";
import { bucketOf, clientOf } from "../hash/bucket.ts";
import { type BucketTable, type DataPlane, MARK, type PlaneRule } from "../types.ts";
import { type FlowProtocol, ruleFor } from "./match.ts";

export interface Packet {
  protocol: FlowProtocol;
  from: Endpoint;
  to: Endpoint;
}

export interface FilterVerdict {
  /** Whether this host accepts such a packet as the start of a new flow. */
  accepts: boolean;
  /** Whether this host accepts such a packet on a TCP connection that it already has. */
  acceptsOpenConnections: boolean;
  rule: string | null;
  bucket: number | null;
  /** The host ID of the bucket's owner, if this host knows it. */
  owner: number | null;
  /** The explanation, as a sentence. */
  text: string;
}

/** The host state that the verdict depends on. */
export interface FilterContext {
  /** The data plane that the kernel has confirmed, or null. */
  plane: DataPlane | null;
  leaseAlive: boolean;
  /** Owner tables by rule name, where known. */
  tables: ReadonlyMap<string, BucketTable>;
  /** The host ID of the default host, or 0 if there is none. */
  defaultHost: number;
}

const protocols: readonly FlowProtocol[] = ["tcp", "udp", "icmp", "gre", "esp", "ah"];

/** Ports are optional for protocols that have none. Returns null for malformed input; callers then show `packetHint`. */
export function parsePacket(text: { protocol: string; from: string; to: string }): Packet | null {
  const protocol = protocols.find((known) => known === text.protocol.toLowerCase());
  const [from, to] = [text.from, text.to].map((end) =>
    parsePacketEndpoint(end, protocol !== "tcp" && protocol !== "udp"),
  );
  return protocol && from && to ? { protocol, from, to } : null;
}

export const packetHint =
  "Specify a protocol (tcp, udp, icmp, gre, esp, ah), then the client and the virtual IP as ADDRESS:PORT. Put IPv6 addresses in brackets.";

function parsePacketEndpoint(text: string, mayLackPort: boolean): Endpoint | null {
  const endpoint = parseEndpoint(text);
  if (endpoint || !mayLackPort) return endpoint;
  const address = canonicalAddress(text.trim().replace(/^\[(.*)\]$/, "$1"));
  return address === null ? null : { address, port: 0 };
}

function rejected(text: string, more: Partial<FilterVerdict> = {}): FilterVerdict {
  const nothing = { rule: null, bucket: null, owner: null };
  return { accepts: false, acceptsOpenConnections: false, ...nothing, ...more, text };
}

export function filterVerdict(context: FilterContext, packet: Packet): FilterVerdict {
  const { plane } = context;
  const at = endpointText(packet.to);
  if (!plane) return rejected("This host is stopped: it neither drops nor accepts packets for the cluster.");
  if (packet.to.address === plane.dedicatedIp) {
    return {
      ...rejected(`${packet.to.address} is the dedicated IP of this host: it is never filtered.`),
      accepts: true,
      acceptsOpenConnections: true,
    };
  }
  if (!plane.vips.some(({ address }) => address === packet.to.address)) {
    return rejected(
      `${packet.to.address} is not a virtual IP of ${plane.cluster}, so the filter ignores it.`,
    );
  }
  if (packet.from.address.includes(":") !== packet.to.address.includes(":")) {
    return rejected(
      "The client and the virtual IP have different address families, so no such packet can exist.",
    );
  }
  if (packet.protocol === "icmp") return echo(context, plane);
  const match = ruleFor(plane.rules, {
    protocol: packet.protocol,
    vip: packet.to.address,
    port: packet.to.port,
  });
  if (!match) return unruled(context, plane, at);
  if (match.rule.table === null) {
    return rejected(`Rule ${match.rule.name} is disabled: everything to ${at} is dropped.`, {
      rule: match.rule.name,
    });
  }
  if (!isAllowed(match.rule, packet.from.address)) {
    const text = `${packet.from.address} is not in the allowed sources of rule ${match.rule.name}: every host drops its packets.`;
    return rejected(text, { rule: match.rule.name });
  }
  const bucket = bucketOf(match.affinity, packet.from, plane.hashSeed);
  return byBucket(context, {
    plane,
    rule: match.rule,
    bucket,
    client: clientOf(match.affinity, packet.from.address),
  });
}

function isAllowed({ sources }: PlaneRule, client: string): boolean {
  return sources?.map(parseCidr).some((network) => network !== null && inSubnet(client, network)) ?? true;
}

function echo(context: FilterContext, plane: DataPlane): FilterVerdict {
  if (plane.answersEcho) return { ...rejected("ICMP echo is answered by this host."), accepts: true };
  return rejected("ICMP echo is answered by another host (FilterIcmp).", {
    owner: context.defaultHost || null,
  });
}

function unruled(context: FilterContext, plane: DataPlane, at: string): FilterVerdict {
  const owner = context.defaultHost || null;
  if (plane.unruled === "owned") {
    const verdict = { accepts: context.leaseAlive, acceptsOpenConnections: true };
    return {
      ...rejected(`No rule covers ${at}; this host is the default host.${leaseText(context)}`, { owner }),
      ...verdict,
    };
  }
  const text = `No rule covers ${at}; it belongs to the default host${owner ? `, host ${owner}` : ""}.`;
  return rejected(text, { owner, acceptsOpenConnections: plane.unruled === "draining" });
}

function leaseText({ leaseAlive }: FilterContext): string {
  return leaseAlive ? "" : " Its kernel lease has expired, so it accepts no new connections.";
}

function byBucket(
  context: FilterContext,
  at: { plane: DataPlane; rule: PlaneRule; bucket: number; client: string },
): FilterVerdict {
  const { plane, rule, bucket } = at;
  const mark = plane.tables[rule.table ?? -1]?.marks[bucket] ?? MARK.foreign;
  const owner = context.tables.get(rule.name)?.[bucket] || null;
  const where = { rule: rule.name, bucket, owner };
  const inBucket = `Rule ${rule.name}, bucket ${bucket}`;
  if (mark === MARK.owned && rule.sticky?.elsewhere.includes(at.client)) {
    const text = `${inBucket}: this host owns the bucket, but extended affinity keeps the client on the host that it used before.`;
    return rejected(text, { ...where, acceptsOpenConnections: true });
  }
  if (mark === MARK.owned && rule.sessions?.elsewhere.includes(at.client)) {
    const text = `${inBucket}: this host owns the bucket, but the client stays on the host where it has an open connection.`;
    return rejected(text, { ...where, acceptsOpenConnections: true });
  }
  if (mark !== MARK.owned && rule.sessions?.here.includes(at.client)) {
    const text = `${inBucket}: the bucket has moved, but the client stays on this host while its connection is open.${leaseText(context)}`;
    return { ...where, accepts: context.leaseAlive, acceptsOpenConnections: true, text };
  }
  if (mark === MARK.owned) {
    const text = `${inBucket}: this host owns it.${leaseText(context)}`;
    return { ...where, accepts: context.leaseAlive, acceptsOpenConnections: true, text };
  }
  const other = owner ? `host ${owner} owns it` : "this host does not own it";
  if (mark === MARK.draining) {
    const text = `${inBucket}: ${other}; this host keeps its existing connections${rule.sticky ? " and the clients seen in the last " + rule.sticky.timeoutMin + " min" : ""}.`;
    return rejected(text, { ...where, acceptsOpenConnections: true });
  }
  return rejected(`${inBucket}: ${other}.`, where);
}
