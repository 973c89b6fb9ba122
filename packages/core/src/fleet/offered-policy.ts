/**
 * What the agent's frame reads of a policy: which service it gives, and the addresses that the wall is about. The rest of
 * a policy is read by the service that carries it out.
 */
import * as z from "zod";
import { address, name, rows } from "./schema-parts.ts";

/**
 * Addresses of the wall, carried by every bundle: with them a node can hold R4 and R5 alone, without the controller. A host has those of
 * the pairs, the others have the virtual IPs; a node that is released has both. Canonical, without prefix.
 */
export const wall = z.strictObject({
  vips: rows(z.strictObject({ address, cluster: name })),
  mscsAddresses: rows(z.strictObject({ address, owner: z.string().max(512) })),
});
export type Wall = z.infer<typeof wall>;

/** One pair of a witness. A witness with several cards may have another address for each. */
const servedPair = z.strictObject({ cluster: name, address });
export type ServedPair = z.infer<typeof servedPair>;

/** Which pairs a witness serves. The first stands by itself, so that policies of earlier versions are of this form, too. */
const witnessPolicy = servedPair.extend({
  /** Further pairs, in the order of the fleet file. Absent = none. */
  others: rows(servedPair).exactOptional(),
});
export type WitnessPolicy = z.infer<typeof witnessPolicy>;

export const witnessNodePolicy = z.strictObject({
  service: z.literal("witness"),
  witness: witnessPolicy,
  wall,
});

export const releasePolicy = z.strictObject({ service: z.literal("none"), wall });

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
  z.strictObject({ service: z.literal("mscs"), mscs: pair, wall }),
  witnessNodePolicy,
  releasePolicy,
]);
export type OfferedPolicy = z.infer<typeof offeredPolicy>;
