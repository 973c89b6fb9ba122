/**
 * The core types of the WLBS tier: the policy that a host receives, and the data plane that it must install. Field names include
 * their units. The status that a host reports is defined in `report.ts`.
 */
import type { Affinity, DeliveryMode, Protocol, Vip } from "./policy-schema.ts";
import type { RulePorts } from "./rule-ports.ts";

export * from "./causes.ts";
export type * from "./policy-schema.ts";
export type * from "./report.ts";

/** Enough buckets to keep the shares of 32 hosts within 1 % of each other: 132 versus 133 at worst. */
export const BUCKET_COUNT = 4096;

/** The host ID that owns each of the BUCKET_COUNT buckets, or 0 for an unowned bucket. */
export type BucketTable = Uint8Array;

/** How the kernel treats a bucket. A draining bucket accepts no new flows, but keeps this host's existing connections. */
export const MARK = { foreign: 0, owned: 1, draining: 2 } as const;

/** The buckets of the rules that share a table on this host. */
export interface PlaneTable {
  /** One MARK per bucket. */
  marks: Uint8Array;
  /** Direct mode, front host only: the host ID that owns each bucket (0 if unowned). Null on other hosts. */
  owners: BucketTable | null;
  /** Direct mode, front host only: the hosts that still have connections in buckets that others now own, sorted by host ID. */
  drainers: { hostId: number; buckets: number[] }[];
  /** The buckets in which any unknown connection may be another host's. Absent if there are none. */
  spared?: number[];
}

/** A rule in the form that the kernel applies. */
export interface PlaneRule extends RulePorts {
  name: string;
  vip: string | null;
  protocol: Protocol;
  affinity: Affinity;
  /** The networks whose packets are accepted, as CIDR strings. Absent if all are. */
  sources?: string[];
  /** See `forwardsLocal`. */
  forwardLocal?: true;
  /** See `hasExceptions`. */
  keepsClients?: true;
  /** An index into `DataPlane.tables`. Null if the rule is blocked, which drops all its packets, even on open connections. */
  table: number | null;
  /**
   * Extended affinity, or null. Clients that this host has seen within `timeoutMin` stay here even if their bucket is draining. Clients
   * in `elsewhere` (canonical addresses or, with network affinity, network addresses) belong to another host even though we own
   * their bucket.
   */
  sticky: { timeoutMin: number; elsewhere: string[] } | null;
  /**
   * Clients whose open connections keep them on a host that no longer owns their bucket: on this host (`here`), or on another one
   * (`elsewhere`). Addresses have the same form as in `sticky`. Absent if there are none. On a front host without `sticky`,
   * `elsewhere` also has the clients that other hosts keep through extended affinity.
   */
  sessions?: { here: string[]; elsewhere: string[] };
}

/** Complete desired state of one host's kernel; `install` effects always carry all of it. */
export interface DataPlane {
  /** Incremented for every install by this agent process. The driver rejects older generations. */
  generation: number;
  cluster: string;
  hostId: number;
  mode: DeliveryMode;
  vips: Vip[];
  /** Null in direct mode. */
  clusterMac: string | null;
  interface: string;
  /** See `Link.index`. Absent if unknown. */
  interfaceIndex?: number;
  /** See `Link.filteredPorts`. */
  filteredPorts?: string[];
  dedicatedIp: string;
  hashSeed: number;
  rules: PlaneRule[];
  tables: PlaneTable[];
  /**
   * How to treat traffic that matches no rule. It is owned on the default host, draining on the other members (one may have been the
   * default host before), and foreign on a host that has left.
   */
  unruled: "owned" | "draining" | "foreign";
  /**
   * If set, a host with a lease resets the unknown connections in its own buckets, except in those that a table spares, and except
   * those with one of these keys (`connectionKey`). `unruled` extends that to the traffic that matches no rule.
   */
  resets?: { sparedKeys: number[]; unruled: boolean };
  /** Answers ICMP echo. */
  answersEcho: boolean;
  /** Direct mode: this host receives all traffic and forwards it. */
  isFront: boolean;
  /** Direct mode: MAC of every member, by host ID. */
  peers: { hostId: number; mac: string }[];
  /** The dedicated IPs of the other hosts. Present only if a rule has `forwardLocal`. */
  peerAddresses?: string[];
  /** The heartbeat group and port. Probe frames to the cluster MAC use the next port (see `probePort`). */
  heartbeatGroup: string;
  heartbeatPort: number;
  /** Set if heartbeats are sent to the dedicated IP. */
  hasUnicastHeartbeats?: true;
  /** The IPv4 virtual IPs outside the dedicated IP's subnet. Absent if there are none. */
  outsideVips?: Vip[];
  /** Set while another machine still has the virtual IPs: this host neither answers ARP for them nor announces them. */
  isQuiet?: true;
  /** Changes whenever the virtual IPs must be announced again. */
  announcement?: number;
  /** Set if the front host also announces them periodically, for routers that missed it or learned another host's MAC. */
  repeatsAnnouncement?: true;
  /** New flows are accepted only while the kernel lease is valid. The agent renews it every period. */
  leaseMs: number;
  /** The upper bound for any lease of this plane. */
  longestLeaseMs: number;
}

/** Datagrams to this port of the heartbeat group are sent to the cluster MAC, to test whether such frames reach every host. */
export function probePort(heartbeatPort: number): number {
  return heartbeatPort === 65_535 ? 65_534 : heartbeatPort + 1;
}

/**
 * An unauthenticated signal that a host sends alongside its heartbeats, for peers that cannot receive them: it is also deaf, or it
 * takes no new clients.
 */
export type HeartbeatSignal = "deaf" | "closed";

/** The port of the heartbeat group that carries a signal. Nothing listens on it, but each data plane records the senders. */
export function signalPort(heartbeatPort: number, word: HeartbeatSignal): number {
  const offset = word === "deaf" ? 2 : 3;
  return heartbeatPort > 65_532 ? heartbeatPort - offset : heartbeatPort + offset;
}

/**
 * The payloads of a roll call to the heartbeat port, and of the answer, which the data plane sends without its agent. Both have the
 * same checksum.
 */
export const rollCall = { request: "bulkhead: echo \x03\x00\xff", answer: "bulkhead: echo \xff\x00\x03" };

/**
 * The loopback address where a host receives copies of its heartbeat traffic, bypassing its own firewall. It uses the all-hosts
 * group and a separate port, because a firewall may block the heartbeat port on every interface.
 */
export function loopbackEndpoint(heartbeatPort: number): { group: string; port: number } {
  return { group: "224.0.0.1", port: heartbeatPort > 65_531 ? heartbeatPort - 4 : heartbeatPort + 4 };
}
