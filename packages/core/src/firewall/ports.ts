/** The incoming ports that Bulkhead's own traffic needs, by tier. */

export type Tier = "wlbs" | "mscs" | "witness";

/** Ports `first` to `last` of a protocol. IGMP has no ports. */
export type RequiredPorts =
  { protocol: "udp" | "tcp"; first: number; last: number } | { protocol: "igmp"; first: 0; last: 0 };

export const requiredPorts: Record<Tier, readonly RequiredPorts[]> = {
  wlbs: [
    // Heartbeats, and the probe frames that check whether the cluster MAC reaches every host.
    { protocol: "udp", first: 2504, last: 2505 },
    // Heartbeats are multicast, and an IGMP snooping switch forwards them only to hosts that answer its querier.
    { protocol: "igmp", first: 0, last: 0 },
  ],
  // Corosync uses one port for each of the two heartbeat networks.
  mscs: [{ protocol: "udp", first: 5405, last: 5406 }],
  // Corosync's qnetd.
  witness: [{ protocol: "tcp", first: 5403, last: 5403 }],
};

export const tierNames: Record<Tier, string> = {
  wlbs: "front-tier host",
  mscs: "pair node",
  witness: "witness",
};

/** For example "UDP 2504-2505". */
export function formatRequiredPorts({ protocol, first, last }: RequiredPorts): string {
  const name = protocol.toUpperCase();
  return protocol === "igmp" ? name : `${name} ${portsText({ first, last }, "-")}`;
}

/** Formats a port range with the separator that a firewall uses. */
export function portsText({ first, last }: { first: number; last: number }, dash: string): string {
  return first === last ? `${first}` : `${first}${dash}${last}`;
}
