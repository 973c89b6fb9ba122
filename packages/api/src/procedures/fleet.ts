/** `fleet.*`: the snapshot of all nodes, clusters and pairs. */
import { type FleetObject, fleetObjects } from "@bulkhead/core/names";
import { tracked } from "@trpc/server";
import * as z from "zod";
import { hasVersions, versionsOf } from "../conditions/releases.ts";
import { nameInput, resumeInput } from "../inputs.ts";
import type { FleetSnapshot } from "../snapshot.ts";
import { needs, router } from "../trpc.ts";

export const fleet = router({
  /** With `brief`, the lists `nodes`, `wlbs` and `mscs` are empty. In a large fleet, they are most of the snapshot. */
  snapshot: needs("see", "filtered")
    .input(z.object({ brief: z.boolean().optional() }).optional())
    .query(({ ctx, input }): FleetSnapshot => {
      if (!input?.brief) return ctx.fleet.snapshot();
      const snapshot = ctx.fleet.snapshot({ skipsMetrics: true });
      const versions = snapshot.wlbs.filter(hasVersions).map(versionsOf);
      return { ...snapshot, nodes: [], wlbs: [], mscs: [], ...(versions.length > 0 && { versions }) };
    }),

  /** Every cluster, pair, node, port rule, group and resource, with its addresses and other names. */
  names: needs("see", "filtered").query(({ ctx }): FleetObject[] =>
    fleetObjects(ctx.fleet.snapshot({ skipsMetrics: true })),
  ),

  /** Streams a full snapshot on every change. The event ID is the snapshot's time. */
  live: needs("see", "filtered")
    .input(resumeInput.optional())
    .subscription(async function* ({ ctx, signal }) {
      for await (const snapshot of ctx.fleet.live(signal ?? new AbortController().signal)) {
        yield tracked(String(snapshot.at), snapshot);
      }
    }),

  /** Streams a full snapshot and then changes (`@bulkhead/api/changes`). The event ID is the snapshot's time. */
  changes: needs("see", "filtered")
    .input(resumeInput.optional())
    .subscription(async function* ({ ctx, signal }) {
      for await (const news of ctx.fleet.changes(signal ?? new AbortController().signal)) {
        yield tracked(String(news.at), news);
      }
    }),

  /** Keeps a cluster's metrics fresh for a few seconds (`lookAgainMs`) while a page shows them. */
  look: needs("see", "cluster")
    .input(z.object({ cluster: nameInput }))
    .query(({ ctx, input }) => {
      ctx.fleet.look(input.cluster);
      return null;
    }),
});
