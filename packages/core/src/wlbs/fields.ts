/** The schema of a WLBS cluster and its hosts. */
import {
  defaultsTo,
  type Field,
  type IntentOf,
  isSameJson,
  optional,
  protectedField,
  required,
  type Shape,
} from "../fleet/index.ts";
import { applicationFields } from "./application-fields.ts";
import { ruleShape } from "./rule-fields.ts";
import { workerShape } from "./worker-fields.ts";

export const hostFields = [
  {
    name: "id",
    title: "Host ID",
    help: "Identifies the host and sets its priority. The running host with the lowest ID is the default host.",
    kind: "number",
    range: [1, 32],
    ...required,
    isCompiled: true,
  },
  {
    name: "interface",
    title: "Interface",
    help: "The network interface for cluster traffic.",
    kind: "interface",
    ...optional,
    empty: "the interface that has the dedicated IP",
    isCompiled: true,
  },
  {
    name: "dedicatedIp",
    title: "Dedicated IP",
    help: "The host's own IPv4 address in the cluster's subnet. It carries the heartbeats and is never load balanced.",
    kind: "cidr",
    ...required,
    isCompiled: true,
  },
  {
    name: "initialState",
    title: "Initial state",
    help: "The state that the host starts in, unless a command has set a different one.",
    kind: "choice",
    choices: ["started", "stopped", "suspended"],
    ...defaultsTo("started"),
    isAlwaysWritten: true,
  },
  {
    name: "retainSuspended",
    title: "Keep suspended state",
    help: "A suspended host stays suspended after a restart, regardless of its initial state.",
    kind: "flag",
    ...defaultsTo(true),
  },
] as const satisfies readonly Field[];

/**
 * `metal` detects a dead host in 0.5 s. `fast` takes 0.3 s, the shortest time that caused no false alarms on a loaded machine.
 * `nlb` matches NLB's 5 x 1 s (KB 193601). `virtual` takes 2 s, so that a hypervisor's brief stalls move no clients. It is shorter
 * than a pair's timeout, because a false alarm resets no host. `default` is the name that `metal` had while it was the default.
 */
export const heartbeatPresets = {
  metal: { periodMs: 125, tolerance: 4 },
  fast: { periodMs: 100, tolerance: 3 },
  nlb: { periodMs: 1000, tolerance: 5 },
  virtual: { periodMs: 250, tolerance: 8 },
  default: { periodMs: 125, tolerance: 4 },
} as const;

const heartbeatFields = [
  {
    name: "periodMs",
    title: "Period",
    help: "The time between heartbeats.",
    kind: "number",
    range: [50, 10_000],
    stored: { kind: "number", range: [10, 60_000] },
    unit: "ms",
    ...required,
  },
  {
    name: "tolerance",
    title: "Tolerance",
    help: "The number of missed heartbeats after which a host is considered down.",
    kind: "number",
    range: [3, 100],
    stored: { kind: "number", range: [2, 100] },
    ...required,
  },
] as const satisfies readonly Field[];

type Heartbeat = IntentOf<typeof heartbeatFields>;
type Preset = keyof typeof heartbeatPresets;

const heartbeatShape = { kind: "object", fields: heartbeatFields } as const satisfies Shape;
const presets = Object.keys(heartbeatPresets) as Preset[];

export const clusterFields = [
  protectedField,
  {
    name: "vips",
    title: "Virtual IPs",
    help: "The addresses that clients connect to. The cluster MAC, heartbeat group and hash seed are derived from the first one, the primary virtual IP.",
    kind: "list",
    item: { kind: "cidr" },
    length: [1, 32],
    belowMin: "write at least one virtual IP",
    values: "1 to 32 addresses, IPv4 or IPv6, with prefix",
    ...required,
    isCompiled: true,
  },
  {
    name: "clusterMac",
    title: "Cluster MAC",
    help: "Set this only if you need a specific MAC. It must be valid for the delivery mode (R9).",
    kind: "text",
    pattern: {
      source: "^[0-9a-fA-F]{2}([:-][0-9a-fA-F]{2}){5}$",
      says: "write six bytes, for example 03:bf:0a:4d:00:64",
    },
    codec: {
      read: (text: string): string => text.toLowerCase().replaceAll("-", ":"),
      write: (mac: string): string => mac,
    },
    values: "a MAC address",
    ...optional,
    empty: "derived from the primary virtual IP",
    isCompiled: true,
  },
  {
    name: "heartbeat",
    title: "Heartbeat",
    help: "A host is considered down after `tolerance` missed heartbeats: 2 s with virtual, 0.5 s with metal, for physical servers, 0.3 s with fast, and 5 s with nlb. default is an older name for metal.",
    kind: "either",
    options: [{ kind: "choice", choices: presets }, heartbeatShape],
    error: "write virtual, metal, fast, nlb, or { periodMs: 50 to 10000, tolerance: 3 to 100 }",
    codec: {
      read: (written: Preset | Heartbeat): Heartbeat =>
        typeof written === "string" ? heartbeatPresets[written] : written,
      write: (heartbeat: Heartbeat): Preset | Heartbeat =>
        presets.find((name) => isSameJson(heartbeatPresets[name], heartbeat)) ?? heartbeat,
    },
    stored: heartbeatShape,
    text: ({ periodMs, tolerance }: Heartbeat): string =>
      `${periodMs} ms x ${tolerance} (a dead host is found in ${(periodMs * tolerance) / 1000} s)`,
    values:
      "`virtual` 250 ms x 8, `metal` 125 ms x 4, `fast` 100 ms x 3, `nlb` 1000 ms x 5, or `{ periodMs, tolerance }`",
    ...defaultsTo("virtual"),
    isAlwaysWritten: true,
  },
  {
    name: "heartbeatTransport",
    title: "Heartbeat transport",
    help: "multicast: one datagram reaches all hosts. unicast: each host sends a copy to every other host, for networks that drop multicast.",
    kind: "choice",
    choices: ["multicast", "unicast"],
    ...defaultsTo("multicast"),
    isSparse: true,
  },
  {
    name: "mode",
    title: "Delivery mode",
    help: "How frames for a virtual IP reach all hosts.",
    kind: "choice",
    choices: ["unicast", "multicast", "igmp", "direct"],
    ...defaultsTo("multicast"),
    isAlwaysWritten: true,
  },
  {
    name: "internetName",
    title: "Full Internet name",
    help: "For display only.",
    kind: "hostName",
    ...optional,
  },
  {
    name: "partition",
    title: "Partition policy",
    help: "Which hosts keep serving during a network partition. serve: all of them, as in NLB. majority: only the side with the most hosts; in a tie, the side with the lowest host ID.",
    kind: "choice",
    choices: ["serve", "majority"],
    ...defaultsTo("serve"),
  },
  {
    name: "failbackDelayS",
    title: "Failback delay",
    help: "A host that returns after a failure or reboot waits this long before it takes clients again. It does not wait if no other host serves them.",
    kind: "number",
    range: [0, 3600],
    unit: "s",
    ...defaultsTo(0),
    isSparse: true,
  },
  {
    name: "replaces",
    title: "Replaces",
    help: "The program that has the virtual IPs now. The hosts stay stopped until `bulkhead wlbs switch` hands the addresses over.",
    kind: "choice",
    choices: ["keepalived"],
    ...optional,
    empty: "nothing",
    isSparse: true,
  },
  {
    name: "filterIcmp",
    title: "ICMP filter",
    help: "If on, only the default host answers pings to a virtual IP. Otherwise every host does.",
    kind: "flag",
    ...defaultsTo(false),
  },
  {
    name: "hosts",
    title: "Hosts",
    help: "The hosts that share the virtual IPs.",
    kind: "map",
    key: "node",
    item: { kind: "object", plural: "WLBS hosts", fields: hostFields },
    ...required,
    isCompiled: true,
  },
  {
    name: "rules",
    title: "Port rules",
    help: "How traffic is distributed, by port. Traffic that matches no rule goes to the default host.",
    kind: "map",
    key: "cluster",
    item: ruleShape,
    // This matches NLB's default rule (KB 203597).
    fallback: { default: { ports: "0-65535" } },
    defaultText: "one rule for all ports, with single affinity",
    isRequired: false,
    isAlwaysWritten: true,
    isCompiled: true,
  },
  {
    name: "application",
    title: "Application",
    help: "The application behind the web server. A change restarts it on one drained host at a time.",
    kind: "object",
    fields: applicationFields,
    ...optional,
    empty: "none",
    isCompiled: true,
    isSparse: true,
    minAgentLevel: 2,
  },
  {
    name: "workers",
    title: "Workers",
    help: "Systemd services or timers that run on one host at a time, such as a job runner. They have no port.",
    kind: "map",
    key: "cluster",
    item: workerShape,
    ...optional,
    empty: "none",
    isCompiled: true,
    isSparse: true,
  },
] as const satisfies readonly Field[];

export const clusterShape = {
  kind: "object",
  plural: "WLBS clusters",
  fields: clusterFields,
} as const satisfies Shape;

type Cluster = IntentOf<typeof clusterFields>;

/** Whether each host sends its heartbeats to every peer instead of the multicast group. */
export function hasUnicastHeartbeats({ heartbeatTransport }: Pick<Cluster, "heartbeatTransport">): boolean {
  return heartbeatTransport === "unicast";
}

/** Whether the hosts depend on their membership in the heartbeat group. */
export function needsGroup(cluster: Pick<Cluster, "heartbeatTransport" | "mode">): boolean {
  return !hasUnicastHeartbeats(cluster) || cluster.mode === "igmp";
}
