/**
 * The nouns of the WLBS tier: the policy that a host is given, and the data plane that it
 * must bring about. Units are in the names. What a host reports stands in `report.ts`.
 */
import type { Affinity, DeliveryMode, Protocol, Vip } from "./policy-schema.ts";
import type { RulePorts } from "./rule-ports.ts";

export * from "./causes.ts";
export type * from "./policy-schema.ts";
export type * from "./report.ts";

/** Enough buckets that 32 hosts differ by at most 1 %: 132 against 133 at worst. */
export const BUCKET_COUNT = 4096;

/** Owner of each bucket: index = bucket, value = host ID, 0 = nobody. Length BUCKET_COUNT. */
export type BucketTable = Uint8Array;

/** What the kernel is to do with a bucket. Draining: no new flows, but the connections of this host go on. */
export const MARK = { foreign: 0, owned: 1, draining: 2 } as const;

/** Buckets of the rules that share one distribution on this host. */
export interface PlaneTable {
  /** One MARK per bucket. */
  marks: Uint8Array;
  /** Direct mode, front host only: the owner of each bucket (host ID, 0 = nobody); null elsewhere. */
  owners: BucketTable | null;
  /** Direct mode, front host only: hosts that keep connections of buckets which others own now. Sorted. */
  drainers: { hostId: number; buckets: number[] }[];
}

/** A rule as the kernel carries it out. */
export interface PlaneRule extends RulePorts {
  name: string;
  vip: string | null;
  protocol: Protocol;
  affinity: Affinity;
  /** Networks whose packets are accepted, as CIDR strings. Absent = all. */
  sources?: string[];
  /** Index into `DataPlane.tables`; null = blocked: everything to it is dropped, open connections too. */
  table: number | null;
  /**
   * Extended affinity, or null: clients seen by this host within `timeoutMin` stay here even when their bucket is
   * draining; clients in `elsewhere` (canonical addresses; network affinity: the network's first address) belong
   * to another host although their bucket is ours.
   */
  sticky: { timeoutMin: number; elsewhere: string[] } | null;
  /**
   * Clients whose open connections keep them on a host that no longer owns their bucket: on this host (`here`), or on another one
   * (`elsewhere`). Addresses as above. Absent = none.
   */
  sessions?: { here: string[]; elsewhere: string[] };
}

/** Complete desired state of one host's kernel; `install` effects always carry all of it. */
export interface DataPlane {
  /** Rises with every install of this agent process; the driver refuses older ones. */
  generation: number;
  cluster: string;
  hostId: number;
  mode: DeliveryMode;
  vips: Vip[];
  /** Null in direct mode. */
  clusterMac: string | null;
  interface: string;
  /** See `Link.index`; absent = unknown. */
  interfaceIndex?: number;
  /** See `Link.filteredPorts`. */
  filteredPorts?: string[];
  dedicatedIp: string;
  hashSeed: number;
  rules: PlaneRule[];
  tables: PlaneTable[];
  /**
   * Traffic that no rule covers belongs to the default host: owned there; draining on the other members, for one may
   * have been the default host before; foreign on a host that has left.
   */
  unruled: "owned" | "draining" | "foreign";
  /** Answers ICMP echo. */
  answersEcho: boolean;
  /** Direct mode: this host receives everything and hands on. */
  isFront: boolean;
  /** Direct mode: MAC of every member, by host ID. */
  peers: { hostId: number; mac: string }[];
  /** Heartbeat group and port: probe frames to the cluster MAC use the port above it (see `probePort`). */
  heartbeatGroup: string;
  heartbeatPort: number;
  /** New flows are accepted only while the kernel lease lives; the agent renews it every period. */
  leaseMs: number;
  /** No lease of this plane is longer. */
  longestLeaseMs: number;
}

/** Datagrams to this port of the heartbeat group travel in frames to the cluster MAC: they show whether such frames reach every host. */
export function probePort(heartbeatPort: number): number {
  return heartbeatPort === 65_535 ? 65_534 : heartbeatPort + 1;
}

/**
 * What a host says in the clear beside its heartbeats, for those who cannot hear them: that it is deaf as well, or that it takes no
 * new clients.
 */
export type BeatWord = "deaf" | "closed";

/** The port of the heartbeat group to which it says so: nobody listens there, but the data planes note who sends. */
export function wordPort(heartbeatPort: number, word: BeatWord): number {
  const away = word === "deaf" ? 2 : 3;
  return heartbeatPort > 65_532 ? heartbeatPort - away : heartbeatPort + away;
}

/**
 * Where a host hears on loopback, around its own firewall, what comes to its heartbeat port: the group that every interface has
 * joined, and a port of its own, for a firewall may close that of the heartbeats everywhere.
 */
export function inletOf(heartbeatPort: number): { group: string; port: number } {
  return { group: "224.0.0.1", port: heartbeatPort > 65_531 ? heartbeatPort - 4 : heartbeatPort + 4 };
}
