/**
 * The policy (desired state) of an MSCS pair. The live state is in `live/view.ts`, and docs/reference/mscs.md lists the
 * Pacemaker setting for each property. Like everything in a bundle, the schema is strict.
 */
import * as z from "zod";
import { wireShape } from "../fleet/fields/wire.ts";
import type { ValuesOf } from "../fleet/index.ts";
import { address, name, prefixLength, rows } from "../fleet/schema-parts.ts";
import { probesMax } from "../probes/fields.ts";
import { probe } from "../probes/schema.ts";
import { groupFields, networkFields, pairFields } from "./fields.ts";
import { resourceFields } from "./resource-fields.ts";
import { type ResourceSettings, type ResourceType, resourceTypes } from "./resources/types.ts";

/** The fields common to all resources. A `retryAfterS` of null means never. */
export type ResourceCommon = ValuesOf<typeof resourceFields> & { name: string };

export type MscsResource = ResourceCommon & ResourceSettings;

/**
 * Allows wider ranges than the fleet file does, so that the values of an adopted pair can be kept unchanged.
 */
const mscsResource = z.discriminatedUnion(
  "type",
  resourceTypes.map(resourceSchema) as unknown as [z.ZodObject, ...z.ZodObject[]],
) as unknown as z.ZodType<MscsResource>;

function resourceSchema({ type, fields }: ResourceType) {
  return z.strictObject({
    ...wireShape(fields),
    ...wireShape(resourceFields),
    probe: probe.exactOptional(),
    probes: z.array(probe).max(probesMax).exactOptional(),
    ...(type === "ipAddress" ? { address: z.string().max(4096), prefixLength } : {}),
    type: z.literal(type),
    name,
  });
}

const mscsGroup = z.strictObject({
  ...wireShape(groupFields),
  name,
  /** In start order (dependencies first), as sorted by the planner. */
  resources: rows(mscsResource),
});
export type MscsGroup = z.infer<typeof mscsGroup>;
export type GroupPriority = MscsGroup["priority"];

const mscsNode = z.strictObject({
  node: name,
  /** Corosync node ID. */
  nodeId: z.number().int().min(1).max(2),
  /** Heartbeat address on the first link. */
  address,
  /** Heartbeat address on the second link, or null if there is only one link. */
  secondAddress: address.nullable(),
});
export type MscsNodePolicy = z.infer<typeof mscsNode>;

const mscsNetwork = z.strictObject({
  ...wireShape(networkFields),
  name,
  /** Corosync link number, or null if the network carries no heartbeats. */
  link: z.union([z.literal(0), z.literal(1)]).nullable(),
});
export type MscsNetwork = z.infer<typeof mscsNetwork>;
export type NetworkRole = MscsNetwork["role"];

/** Identical on both nodes of the pair. */
export const mscsPolicy = z.strictObject({
  ...wireShape(pairFields),
  cluster: name,
  nodes: z.tuple([mscsNode, mscsNode]),
  networks: rows(mscsNetwork),
  /** The qnetd host, which provides the third vote. Without one, the pair is not protected. */
  witness: z.strictObject({ node: name, address }).nullable(),
  groups: rows(mscsGroup),
});
export type MscsPolicy = z.infer<typeof mscsPolicy>;
export type Fencing = NonNullable<MscsPolicy["fencing"]>;
