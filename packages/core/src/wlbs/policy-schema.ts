/** The schema of a WLBS cluster's policy. Like the rest of a bundle, it is parsed strictly. */
import * as z from "zod";
import { wireShape } from "../fleet/fields/wire.ts";
import type { ValuesOf } from "../fleet/index.ts";
import { address, hostId, name, port, prefixLength } from "../fleet/schema-parts.ts";
import { clusterFields, hostFields } from "./fields.ts";
import {
  plainRequestFields,
  probeFields,
  probesMax,
  processFields,
  scriptFields,
  unitFields,
} from "./probe-fields.ts";
import { ruleFields } from "./rule-fields.ts";
import { portRangesMax } from "./rule-ports.ts";

/** A virtual IP: a canonical IPv4 or IPv6 address, and its prefix length. */
const vip = z.strictObject({ address, prefixLength });
export type Vip = z.infer<typeof vip>;

/** The TLS settings of a probe. */
const probeTls = z.strictObject({
  /** The SNI name, which the certificate must match. Null sends no SNI. */
  serverName: z.string().min(1).max(253).nullable(),
  /** The trusted certificates: any (no verification), the host's trust store, or a CA file on the host. */
  authority: z.union([
    z.enum(["any", "system"]),
    z.strictObject({ file: z.string().startsWith("/").max(1024) }),
  ]),
});

const httpStatus = z.number().int().min(100).max(599);

/** The check that a health probe performs. Each host runs it against its own service. */
const probeCheck = z.discriminatedUnion("kind", [
  /** Passes if a TCP connection to the dedicated IP (or `address`) is accepted. */
  z.strictObject({ kind: z.literal("tcp"), port }),
  /** Passes if a GET returns a status in [statusMin, statusMax], and a body that contains `bodyContains` if that is set. */
  z.strictObject({
    kind: z.literal("http"),
    ...wireShape(plainRequestFields),
    port,
    statusMin: httpStatus,
    statusMax: httpStatus,
    bodyContains: z.string().min(1).max(1024).nullable(),
    /** Absent for plain HTTP. Agent 0.1 does not support this field; see `agent-features.ts`. */
    tls: probeTls.exactOptional(),
  }),
  /** Passes on exit code 0. The command is an absolute path, and runs without a shell. */
  z.strictObject({
    kind: z.literal("script"),
    ...wireShape(scriptFields),
    command: z.string().startsWith("/").max(1024),
    args: z.array(z.string().max(1024)).max(32),
  }),
  z.strictObject({ kind: z.literal("unit"), ...wireShape(unitFields) }),
  z.strictObject({ kind: z.literal("process"), ...wireShape(processFields) }),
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
  /** The remaining ranges of a port list. Older agents do not support this field; see `agent-features.ts`. */
  morePorts: z
    .array(z.strictObject({ startPort: port, endPort: port }))
    .min(1)
    .max(portRangesMax - 1)
    .exactOptional(),
  /** Multiple mode: every host's load weight, sorted by host ID. Equal load is 50 for all. */
  weights: z.array(z.strictObject({ hostId, weight: z.number().int().min(0).max(100) })).max(32),
  /** Single mode: every host's unique handling priority, sorted by host ID. The lowest takes all traffic. */
  priorities: z.array(z.strictObject({ hostId, priority: z.number().int().min(1).max(32) })).max(32),
  /** The first probe. Its `whenAllFail` applies to the rule. */
  probe: probe.nullable(),
  /** The other probes; see `probesOf`. Older agents do not support this field. */
  moreProbes: z
    .array(probe)
    .min(1)
    .max(probesMax - 1)
    .exactOptional(),
}) satisfies z.ZodType<ValuesOf<typeof ruleFields>>;
export type PortRule = z.infer<typeof portRule>;
export type Affinity = PortRule["affinity"];
export type Protocol = PortRule["protocol"];
export type FilteringMode = PortRule["mode"];

/** An entry in the cluster's host list. Every host has the full list. */
const clusterHost = z.strictObject({
  ...wireShape(hostFields),
  /** The name that the node is enrolled under. */
  node: name,
  /** Unique in the cluster, and also the host's priority: a lower ID has higher priority. */
  hostId,
  /** A canonical address without a prefix length. Its traffic is never filtered. */
  dedicatedIp: address,
  prefixLength,
  interface: name,
});
export type ClusterHost = z.infer<typeof clusterHost>;

/** The policy is identical on every host of a cluster. */
export const wlbsPolicy = z.strictObject({
  ...wireShape(clusterFields),
  cluster: name,
  /** The first is the primary VIP. */
  vips: z.array(vip).min(1).max(32),
  /** Lowercase. Null in direct mode. */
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
