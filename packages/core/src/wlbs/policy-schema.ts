/** The policy of a WLBS cluster: what its hosts are given. Strict, as all of a bundle. */
import * as z from "zod";
import { wireShape } from "../fleet/fields/wire.ts";
import type { ValuesOf } from "../fleet/index.ts";
import { address, hostId, name, port, prefixLength } from "../fleet/schema-parts.ts";
import { clusterFields, hostFields } from "./fields.ts";
import { plainRequestFields, probeFields, scriptFields } from "./probe-fields.ts";
import { ruleFields } from "./rule-fields.ts";
import { portRangesMax } from "./rule-ports.ts";

/** A virtual IP: canonical address, IPv4 or IPv6, and its prefix. */
const vip = z.strictObject({ address, prefixLength });
export type Vip = z.infer<typeof vip>;

/** How a probe asks over TLS. */
const probeTls = z.strictObject({
  /** The name that the server is asked for (SNI) and that its certificate must carry; null = none is asked for. */
  serverName: z.string().min(1).max(253).nullable(),
  /** Whose certificates count: those of the host's own store, of this file on the host, or any, unchecked. */
  authority: z.union([
    z.enum(["any", "system"]),
    z.strictObject({ file: z.string().startsWith("/").max(1024) }),
  ]),
});

const httpStatus = z.number().int().min(100).max(599);

/** What a health probe asks; it runs on each host against that host's own service. */
const probeCheck = z.discriminatedUnion("kind", [
  /** A TCP connection to the dedicated IP (or `address`) is accepted. */
  z.strictObject({ kind: z.literal("tcp"), port }),
  /** GET answers with a status in [statusMin, statusMax] and, unless null, a body that contains `bodyContains`. */
  z.strictObject({
    kind: z.literal("http"),
    ...wireShape(plainRequestFields),
    port,
    statusMin: httpStatus,
    statusMax: httpStatus,
    bodyContains: z.string().min(1).max(1024).nullable(),
    /** Absent = without TLS. Agents of version 0.1.0 do not know the field, see `agent-features.ts`. */
    tls: probeTls.exactOptional(),
  }),
  /** Exit code 0 = healthy. Absolute path; no shell. */
  z.strictObject({
    kind: z.literal("script"),
    ...wireShape(scriptFields),
    command: z.string().startsWith("/").max(1024),
    args: z.array(z.string().max(1024)).max(32),
  }),
]);
export type ProbeCheck = z.infer<typeof probeCheck>;

/** A failing probe drains its rule on this host only. */
const probe = z.strictObject({
  ...wireShape(probeFields),
  check: probeCheck,
});
export type Probe = z.infer<typeof probe>;

/** A port rule, the same on every host. */
const portRule = z.strictObject({
  ...wireShape(ruleFields),
  name,
  /** The first range, inclusive. */
  startPort: port,
  endPort: port,
  /** The other ranges of a rule that lists several. Older agents do not know the field, see `agent-features.ts`. */
  morePorts: z
    .array(z.strictObject({ startPort: port, endPort: port }))
    .min(1)
    .max(portRangesMax - 1)
    .exactOptional(),
  /** Multiple mode: load weight of every host of the policy; equal load = 50 for all. Sorted by host ID. */
  weights: z.array(z.strictObject({ hostId, weight: z.number().int().min(0).max(100) })).max(32),
  /** Single mode: handling priority of every host of the policy, distinct, lowest takes all. Sorted by host ID. */
  priorities: z.array(z.strictObject({ hostId, priority: z.number().int().min(1).max(32) })).max(32),
  probe: probe.nullable(),
}) satisfies z.ZodType<ValuesOf<typeof ruleFields>>;
export type PortRule = z.infer<typeof portRule>;
export type Affinity = PortRule["affinity"];
export type Protocol = PortRule["protocol"];
export type FilteringMode = PortRule["mode"];

/** One row of the cluster's host list: everybody has all of it. */
const clusterHost = z.strictObject({
  ...wireShape(hostFields),
  /** Node name (the enrolment name). */
  node: name,
  /** Host ID = host priority, unique. Lower = higher priority. */
  hostId,
  /** Canonical address without prefix; never filtered. */
  dedicatedIp: address,
  prefixLength,
  interface: name,
});
export type ClusterHost = z.infer<typeof clusterHost>;

/** Identical on every host of a cluster, except for who "I" am. */
export const wlbsPolicy = z.strictObject({
  ...wireShape(clusterFields),
  cluster: name,
  /** The first is the primary VIP. */
  vips: z.array(vip).min(1).max(32),
  /** Lower case; null in direct mode. */
  clusterMac: z
    .string()
    .regex(/^[0-9a-f]{2}(:[0-9a-f]{2}){5}$/)
    .nullable(),
  hosts: z.array(clusterHost).min(1).max(32),
  /** A rule's slot is its index here. */
  rules: z.array(portRule).max(32),
  /** Seed of the bucket hash, the same on all hosts. */
  hashSeed: z.number().int().min(0).max(0xffff_ffff),
  /** UDP port and IPv4 multicast group of the heartbeats. */
  heartbeatGroup: address,
  heartbeatPort: port,
}) satisfies z.ZodType<ValuesOf<typeof clusterFields>>;
export type WlbsPolicy = z.infer<typeof wlbsPolicy>;
export type DeliveryMode = WlbsPolicy["mode"];
