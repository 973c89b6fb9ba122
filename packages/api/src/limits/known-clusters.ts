/** A limit names what is deployed: a misspelled name would silently give access to nothing. */
import { findName } from "@bulkhead/core/fleet";
import type { Grant } from "@bulkhead/core/people";
import type { Services } from "../context.ts";
import { notFound } from "../trpc.ts";

/** The same with each name once, as the fleet file spells it. 404 for one that is not there. */
export function withKnownClusters<T extends { clusters?: Grant["clusters"] | undefined }>(
  { fleet }: Services,
  order: T,
): T {
  if (!order.clusters) return order;
  const { wlbs, mscs } = fleet.snapshot();
  const known = [...wlbs, ...mscs].map(({ name }) => name);
  const cure = `The plan in force has ${known.join(", ") || "none"}.`;
  const found = order.clusters.map(
    (name) => findName(known, name) ?? notFound(`Cluster or pair ${name}`, cure),
  );
  return { ...order, clusters: [...new Set(found)] };
}
