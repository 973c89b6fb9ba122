/**
 * The part of a policy that the node agent itself reads: the service, and the addresses that the wall covers. The service that
 * applies the policy reads the rest.
 */

import * as z from "zod";
import { repositories } from "./repository.ts";
import { address, name, rows } from "./schema-parts.ts";

/**
 * The wall's addresses, in canonical form. Every bundle includes them, so that a node can enforce R4 and R5 without the controller.
 * WLBS hosts get the addresses of the pairs, pair nodes and witnesses get the virtual IPs, and released nodes get both.
 */
export const wall = z.strictObject({
  vips: rows(z.strictObject({ address, cluster: name })),
  mscsAddresses: rows(z.strictObject({ address, owner: z.string().max(512) })),
});
export type Wall = z.infer<typeof wall>;

/** A pair that a witness serves. A witness with several interfaces may use a different address for each pair. */
const servedPair = z.strictObject({
  cluster: name,
  address,
  /** The pair has a database that doesn't wait for fencing. */
  needsTerms: z.literal(true).exactOptional(),
});
export type ServedPair = z.infer<typeof servedPair>;

/** The pairs that a witness serves. The first is inlined, for compatibility with policies from earlier versions. */
const witnessPolicy = servedPair.extend({
  /** Any additional pairs, in fleet file order. */
  others: rows(servedPair).exactOptional(),
});
export type WitnessPolicy = z.infer<typeof witnessPolicy>;

export const witnessNodePolicy = z.strictObject({
  service: z.literal("witness"),
  witness: witnessPolicy,
  wall,
  repositories,
});

export const releasePolicy = z.strictObject({ service: z.literal("none"), wall, repositories });

const wlbsCluster = z.looseObject({
  cluster: name,
  vips: rows(z.looseObject({ address })),
  hosts: rows(z.looseObject({ node: name, dedicatedIp: address })),
});

const pair = z.looseObject({
  cluster: name,
  nodes: rows(z.looseObject({ node: name, address, secondAddress: address.nullable() })),
  witness: z.looseObject({ node: name, address }).nullable(),
  groups: rows(
    z.looseObject({
      name,
      resources: rows(z.looseObject({ name, type: name, address: z.string().exactOptional() })),
    }),
  ),
});

export const offeredPolicy = z.discriminatedUnion("service", [
  z.strictObject({ service: z.literal("wlbs"), wlbs: wlbsCluster, wall }),
  z.strictObject({ service: z.literal("mscs"), mscs: pair, wall, repositories }),
  witnessNodePolicy,
  releasePolicy,
]);
export type OfferedPolicy = z.infer<typeof offeredPolicy>;
