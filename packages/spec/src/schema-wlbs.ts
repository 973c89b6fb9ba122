/** A WLBS cluster as the fleet file writes it. docs/fields.md has the ranges and defaults. */
import { canonicalAddress } from "@bulkhead/core/fleet";
import { clusterFields, hostFields, ruleFields } from "@bulkhead/core/wlbs";
import * as z from "zod";
import { own, shapeOf } from "./field-schema.ts";
import { readPorts } from "./port-list.ts";
import { cidr, guarded, name, networkInterface, nodeName } from "./schema-parts.ts";
import { type FileProbe, probe } from "./schema-probe.ts";

const heartbeat = z.union(
  [
    z.enum(["default", "fast", "nlb"]),
    z.strictObject({ periodMs: z.int().min(50).max(10_000), tolerance: z.int().min(3).max(100) }),
  ],
  "write default, fast, nlb, or { periodMs: 50 to 10000, tolerance: 3 to 100 }",
);

const host = z.strictObject({
  ...shapeOf(hostFields),
  ...own(hostFields, {
    id: z.int().min(1).max(32),
    interface: networkInterface.optional(),
    dedicatedIp: cidr,
  }),
});

const portEntry = z.union([z.int(), z.string()]);

const ports = z
  .union(
    [portEntry, z.array(portEntry)],
    "write one port or a range, or a list of them: 80, 8080-8090, [80, 443]",
  )
  .superRefine((value, context) => {
    const read = readPorts(value);
    if ("message" in read)
      context.addIssue({ code: "custom", message: read.message, params: { cure: read.cure } });
  });

const ruleVip = z
  .string()
  .refine((text) => text === "all" || canonicalAddress(text) !== null, {
    message: "it is not an address",
    params: { cure: "Write all, or one of the cluster's virtual IPs without its prefix." },
  })
  .default("all");

const portRule = z
  .strictObject({
    ...shapeOf(ruleFields),
    ...own(ruleFields, {
      vip: ruleVip,
      ports,
      weights: z.record(nodeName, z.int().min(0).max(100)).optional(),
      priorities: z.record(nodeName, z.int().min(1).max(32)).optional(),
      probe: probe.optional(),
    }),
  })
  .refine((rule) => !lacksPort(rule) || !beginsWithZero(rule.ports), {
    path: ["probe"],
    message: "the rule begins with port 0, which no probe can ask",
    params: { cure: "Name the port of the probe, for example tcp: { port: 80 }." },
  })
  .refine((rule) => !lacksPort(rule) || rule.protocol !== "udp", {
    path: ["probe"],
    message: "the rule carries UDP only, and a TCP or HTTP probe cannot ask its port",
    params: { cure: "Name the TCP port of the probe, or use a script." },
  });

/** The file's own name for what is given to a cluster that names no rules (KB 203597). */
export const defaultRules = {
  default: portRule.parse({ ports: "0-65535" }),
};

const mac = z
  .string()
  .regex(/^[0-9a-f]{2}([:-][0-9a-f]{2}){5}$/i, "write six bytes, for example 03:bf:0a:4d:00:64");

export const wlbsCluster = z.strictObject({
  ...shapeOf(clusterFields),
  ...own(clusterFields, {
    vips: z.array(cidr).min(1, "name the virtual IP").max(32),
    clusterMac: mac.optional(),
    heartbeat: heartbeat.default("default"),
    protected: guarded,
  }),
  hosts: z.record(nodeName, host),
  rules: z.record(name, portRule).optional().describe("Absent: one rule for all ports with single affinity"),
});

function beginsWithZero(value: z.infer<typeof ports>): boolean {
  const read = readPorts(value);
  return "startPort" in read && read.startPort === 0;
}

/** Does the probe need the rule's port for want of its own. */
function lacksPort(rule: { probe?: FileProbe | undefined }): boolean {
  const asked = rule.probe?.tcp ?? rule.probe?.http ?? rule.probe?.https;
  return asked !== undefined && asked.port === undefined;
}
