/** `fleet.*`: the live picture, with all nodes, clusters and pairs. */
import { tracked } from "@trpc/server";
import * as z from "zod";
import { nameInput, resumeInput } from "../inputs.ts";
import { needs, router } from "../trpc.ts";

export const fleet = router({
  snapshot: needs("see").query(({ ctx }) => ctx.fleet.snapshot()),

  /** All of it, now and on every change. The id is the time of the picture. */
  live: needs("see")
    .input(resumeInput.optional())
    .subscription(async function* ({ ctx, signal }) {
      for await (const snapshot of ctx.fleet.live(signal ?? new AbortController().signal)) {
        yield tracked(String(snapshot.at), snapshot);
      }
    }),

  /** All of it, and then what changes in it (`@bulkhead/api/changes`). The id is the time of the picture. */
  changes: needs("see")
    .input(resumeInput.optional())
    .subscription(async function* ({ ctx, signal }) {
      for await (const news of ctx.fleet.changes(signal ?? new AbortController().signal)) {
        yield tracked(String(news.at), news);
      }
    }),

  /** A page shows this cluster, so its figures are to be up to date for some seconds (`lookAgainMs`). */
  look: needs("see")
    .input(z.object({ cluster: nameInput }))
    .query(({ ctx, input }) => {
      ctx.fleet.look(input.cluster);
      return null;
    }),
});
