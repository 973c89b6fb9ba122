/** `work.*`: planned work on a node, cluster or pair. */
import { workMsMax } from "@bulkhead/core/incidents";
import * as z from "zod";
import { labelInput, nameInput } from "../inputs.ts";
import { needs, router } from "../trpc.ts";
import { answered } from "./http-errors.ts";

const announcement = z.strictObject({
  name: nameInput,
  reason: labelInput,
  forMs: z.number().int().min(60_000).max(workMsMax),
});

export const work = router({
  /** Until its end, what goes wrong there is no incident. */
  begin: needs("operate")
    .input(announcement)
    .mutation(async ({ ctx, input }) => answered(await ctx.work.begin(ctx.actor, input))),

  /** It is done before its time is over. */
  end: needs("operate")
    .input(z.strictObject({ name: nameInput }))
    .mutation(async ({ ctx, input: { name } }) => answered(await ctx.work.end(ctx.actor, name))),
});
