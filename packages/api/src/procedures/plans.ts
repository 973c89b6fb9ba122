/** `plans.*`, `intent.*`: what a fleet file would change, and the one that is in force. */
import { fleetFileMax } from "@bulkhead/core/fleet";
import * as z from "zod";
import { briefInput, planShown } from "../brief-plan.ts";
import { idInput, nameInput, overrideInput } from "../inputs.ts";
import { pageInput, takePage } from "../pages.ts";
import { needs, notFound, router } from "../trpc.ts";

const order = z.object({
  /** Bounds what one request can cost. */
  yaml: z.string().max(fleetFileMax, "The fleet file is larger than 1 MB."),
  override: overrideInput,
  only: z.array(nameInput).max(100).default([]),
  base: idInput.nullable().default(null),
  brief: briefInput,
});

export const plans = router({
  /** A refused or unreadable file is an answer too, kept and audited. */
  create: needs("deploy")
    .input(order)
    .mutation(async ({ ctx, input: { brief, ...rest } }) =>
      planShown(await ctx.plans.create(ctx.actor, rest), brief),
    ),

  /** With its refusals or changes; `stale` when another plan was applied since. */
  get: needs("see")
    .input(z.object({ id: idInput, brief: briefInput }))
    .query(async ({ ctx, input: { id, brief } }) => {
      const plan = await ctx.plans.get(id);
      if (plan === null) notFound(`Plan ${id}`, "List the plans, or make a new one from the fleet file.");
      return planShown(plan, brief);
    }),

  /** Newest first, refused ones included. A page of large plans has fewer than `limit`. */
  list: needs("see")
    .input(pageInput.extend({ brief: briefInput }))
    .query(({ ctx, input: { before, limit, brief } }) =>
      takePage(ctx.plans.list({ before }), limit, (plan) => planShown(plan, brief)),
    ),
});

export const intent = router({
  /** The fleet file that is in force and the hash of its plan. */
  current: needs("see").query(({ ctx }) => ctx.intent.current()),
});
