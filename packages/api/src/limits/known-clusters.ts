/** A role can be limited only to deployed clusters, because a misspelled name would silently grant nothing. */
import { findName } from "@bulkhead/core/fleet";
import type { Grant } from "@bulkhead/core/people";
import type { Services } from "../context.ts";
import { notFound } from "../trpc.ts";

/** Deduplicates the names and spells them as in the fleet file. Throws 404 for an unknown name. */
export function withKnownClusters<T extends { clusters?: Grant["clusters"] | undefined }>(
  { fleet }: Services,
  order: T,
): T {
  if (!order.clusters) return order;
  const { wlbs, mscs } = fleet.snapshot();
  const known = [...wlbs, ...mscs].map(({ name }) => name);
  const fix = `Deployed clusters and pairs: ${known.join(", ") || "none"}.`;
  const found = order.clusters.map(
    (name) => findName(known, name) ?? notFound(`Cluster or pair ${name}`, fix),
  );
  return { ...order, clusters: [...new Set(found)] };
}
