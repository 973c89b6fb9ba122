/** `controllers.*`: the controllers that share this database. */
import * as z from "zod";
import { needs, router } from "../trpc.ts";
import { answered } from "./http-errors.ts";

export const controllers = router({
  list: needs("see").query(({ ctx }) => ctx.controllers.list()),

  /** Takes one that is gone for good off the list, and off the agents' addresses. 404 unless it is offline. */
  forget: needs("enrol")
    .input(z.strictObject({ url: z.string().trim().min(1).max(2048) }))
    .mutation(async ({ ctx, input }) => answered(await ctx.controllers.forget(ctx.actor, input.url))),
});
