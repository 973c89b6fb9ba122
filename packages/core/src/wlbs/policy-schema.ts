/** The schema of a WLBS cluster's policy. Like the rest of a bundle, it is parsed strictly. */
import * as z from "zod";
import { wireShape } from "../fleet/fields/wire.ts";
import type { ValuesOf } from "../fleet/index.ts";
import { address, hostId, name, port, prefixLength } from "../fleet/schema-parts.ts";
import { probesMax } from "../probes/fields.ts";
import { probe } from "../probes/schema.ts";
import { applicationFields } from "./application-fields.ts";
import { clusterFields, hostFields } from "./fields.ts";
import { ruleFields } from "./rule-fields.ts";
import { portRangesMax } from "./rule-ports.ts";
import { workerFields } from "./worker-fields.ts";

/** A virtual IP: a canonical IPv4 or IPv6 address, and its prefix length. */
const vip = z.strictObject({ address, prefixLength });
export type Vip = z.infer<typeof vip>;

/** A port rule, the same on every host. */
const portRule = z.strictObject({
  ...wireShape(ruleFields),
  name,
  /** The first range, inclusive. */
  startPort: port,
  endPort: port,
  /** The remaining ranges of a port list. */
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
  /** The other probes; see `probesOf`. */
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

/** A worker, the same on every host. Its `unit` has the type suffix. */
const worker = z.strictObject({
  ...wireShape(workerFields),
  name,
  priorities: portRule.shape.priorities,
}) satisfies z.ZodType<ValuesOf<typeof workerFields>>;
export type WorkerPolicy = z.infer<typeof worker>;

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
  /** Its units have the type suffix. */
  application: z.strictObject(wireShape(applicationFields)).exactOptional(),
  /** Sorted by name, and absent if there are none. Their slots follow those of the rules. */
  workers: z.array(worker).min(1).max(32).exactOptional(),
  /** Seed of the bucket hash, the same on all hosts. */
  hashSeed: z.number().int().min(0).max(0xffff_ffff),
  /** UDP port and IPv4 multicast group of the heartbeats. */
  heartbeatGroup: address,
  heartbeatPort: port,
}) satisfies z.ZodType<ValuesOf<typeof clusterFields>>;
export type WlbsPolicy = z.infer<typeof wlbsPolicy>;
export type DeliveryMode = WlbsPolicy["mode"];
