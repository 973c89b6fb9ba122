/**
 * The policy of an MSCS pair: what is wanted. What is seen is in `live/view.ts`. docs/mscs.md says what
 * Pacemaker is told for each property. Strict, as all of a bundle.
 */
import * as z from "zod";
import { wireShape } from "../fleet/fields/wire.ts";
import type { ValuesOf } from "../fleet/index.ts";
import { address, name, prefixLength, rows } from "../fleet/schema-parts.ts";
import { groupFields, networkFields, pairFields } from "./fields.ts";
import { resourceFields } from "./resource-fields.ts";
import { type ResourceSettings, type ResourceType, resourceTypes } from "./resources/types.ts";

/** What all resources have. A `retryAfterS` of null means never. */
export type ResourceCommon = ValuesOf<typeof resourceFields> & { name: string };

export type MscsResource = ResourceCommon & ResourceSettings;

/** Intervals and numbers are wider than a file may have them: what somebody else's engine has is carried as it is. */
const mscsResource = z.discriminatedUnion(
  "type",
  resourceTypes.map(resourceSchema) as unknown as [z.ZodObject, ...z.ZodObject[]],
) as unknown as z.ZodType<MscsResource>;

function resourceSchema({ type, fields }: ResourceType) {
  return z.strictObject({
    ...wireShape(fields),
    ...wireShape(resourceFields),
    ...(type === "ipAddress" ? { address: z.string().max(4096), prefixLength } : {}),
    type: z.literal(type),
    name,
  });
}

const mscsGroup = z.strictObject({
  ...wireShape(groupFields),
  name,
  /** In start order (dependencies first): the planner sorts. */
  resources: rows(mscsResource),
});
export type MscsGroup = z.infer<typeof mscsGroup>;
export type GroupPriority = MscsGroup["priority"];

const mscsNode = z.strictObject({
  node: name,
  /** Corosync node id. */
  nodeId: z.number().int().min(1).max(2),
  /** Heartbeat address on the first link. */
  address,
  /** Heartbeat address on the second link; null = there is one link. */
  secondAddress: address.nullable(),
});
export type MscsNodePolicy = z.infer<typeof mscsNode>;

const mscsNetwork = z.strictObject({
  ...wireShape(networkFields),
  name,
  /** Corosync link number; null = carries no heartbeats. */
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
  /** The qnetd host: the third vote. Null = none, and the pair is not protected. */
  witness: z.strictObject({ node: name, address }).nullable(),
  groups: rows(mscsGroup),
});
export type MscsPolicy = z.infer<typeof mscsPolicy>;
export type Fencing = NonNullable<MscsPolicy["fencing"]>;
