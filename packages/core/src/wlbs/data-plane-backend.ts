/**
 * The agent's interface to the data plane. An implementation (currently nftables) applies a `DataPlane` on this machine; the
 * interface does not specify how.
 */
import type { ClientCounts } from "./client-evidence.ts";
import type { ClusterHost, DataPlane, HeartbeatSignal, TrafficCounters } from "./types.ts";

/**
 * Returns the milliseconds until the lease must expire, or zero or less for no lease. It is a function because it is evaluated when
 * the command is sent to the kernel, which may be later than the decision.
 */
export type LeaseLeft = () => number;

/** A TCP connection between a client and a virtual IP that this host serves or forwards by DNAT, half-open ones included. */
export interface Connection {
  vip: string;
  localPort: number;
  /** The client's canonical address. */
  address: string;
  port: number;
}

/** A snapshot of what the data plane has observed since it was installed. */
export interface Observation {
  traffic: TrafficCounters;
  /** By rule. */
  clients: Record<string, ClientCounts>;
  /** DNAT has redirected TCP packets for a virtual IP, so the sockets don't show every connection. */
  hasDnat: boolean;
  /** A machine has asked for the MAC of a virtual IP while this host did not answer for it. */
  isSolicited?: boolean;
  /** The dedicated IPs of hosts whose probe frames to the cluster MAC arrived in the last 10 s. Null in direct mode or if unknown. */
  probesHeardFrom: string[] | null;
  /** Other machines on the segment that claimed a virtual IP in the last 10 s. */
  claims: { vip: string; mac: string }[];
  /** Extended affinity: clients seen by this host within the rule's timeout. */
  sticky: { rule: string; clients: string[] }[];
}

/** A host whose heartbeats reach the NIC. This host's firewall may still drop them. */
export interface ObservedHeartbeat {
  /** Its dedicated IP. */
  from: string;
  /** The time since the last one arrived. */
  agoMs: number;
  /** The signal that came with the last heartbeat; see `signalPort`. */
  word: HeartbeatSignal | null;
}

/** The cluster interface: the one that has the dedicated IP, or that had it last. */
export interface Link {
  /** Whether it can receive traffic: it has a carrier and the dedicated IP, and is not a port of another interface. */
  up: boolean;
  /** Null if the interface does not exist. */
  mac: string | null;
  /** Absent if it is the name in the policy. */
  name?: string;
  /** The kernel's index. It changes when an interface is recreated under the same name. */
  index?: number;
  /** No interface has the dedicated IP. */
  lacksAddress?: boolean;
  /** The bond or bridge that the interface is a port of, which therefore receives its frames. */
  master?: string;
  /** Its ports, if it is a bridge with br_netfilter. That runs conntrack and NAT before the bridge itself receives a frame. */
  filteredPorts?: string[];
}

/** Finds the cluster interface and reports changes to it. */
export interface LinkMonitor {
  /** This is cheap unless something has changed. */
  read(host: Pick<ClusterHost, "dedicatedIp" | "interface">): Promise<Link>;
  /** `listener` is called when the interface or its addresses may have changed. */
  watch(listener: () => void): void;
  close(): void;
}

export interface DataPlaneBackend {
  /**
   * Applies the complete desired state, replacing whatever is there, even from an earlier process. An existing plane is checked and
   * repaired. A null plane drops the connections to the VIPs and restores the original state. Resolves to true if anything changed.
   * Rejects, with the cause and a fix, if this machine cannot apply the plane (no interface, no nftables) or if the plane is older
   * than the last one; the last good state then stays in effect. `leaseLeft` overrides `plane.leaseMs`.
   */
  set(plane: DataPlane | null, leaseLeft: LeaseLeft): Promise<boolean>;
  /** Lets the plane accept new flows until the lease expires. Resolves to false if it accepts none. */
  renew(leaseLeft: LeaseLeft): Promise<boolean>;
  /** With `isAtRest`, `traffic` and `isSolicited` may be a few seconds old, unless a client has arrived. */
  counters(isAtRest?: boolean): Promise<Observation>;
  /** The hosts whose heartbeats have reached the NIC in the last minute. */
  beatsSeen(): Promise<ObservedHeartbeat[]>;
  /** The connections to the VIPs of the current plane. */
  connections(): Promise<Connection[]>;
  /** Stops the helper processes. The kernel keeps serving until the lease expires. */
  close(): void;
}
