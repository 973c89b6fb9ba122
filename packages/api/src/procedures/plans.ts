/** `plans.*`, `intent.*`: dry runs of fleet files, and the deployed fleet file. */
import { fleetFileMax } from "@bulkhead/core/fleet";
import * as z from "zod";
import { briefInput, planResponse } from "../brief-plan.ts";
import { idInput, nameInput, overrideInput } from "../inputs.ts";
import { pageInput, takePage } from "../pages.ts";
import { needs, notFound, router } from "../trpc.ts";

const planInput = z.object({
  /** Bounds what one request can cost. */
  yaml: z.string().max(fleetFileMax, "The fleet file is larger than 1 MB."),
  override: overrideInput,
  only: z.array(nameInput).max(100).default([]),
  base: idInput.nullable().default(null),
  brief: briefInput,
});

export const plans = router({
  /** A refused or invalid file also yields a plan, which is stored and audited. */
  create: needs("deploy", "filtered")
    .input(planInput)
    .mutation(async ({ ctx, input: { brief, ...rest } }) =>
      planResponse(await ctx.plans.create(ctx.actor, rest), brief),
    ),

  /** Includes the refusals or changes. `stale` is set if another plan was applied since. */
  get: needs("see", "filtered")
    .input(z.object({ id: idInput, brief: briefInput }))
    .query(async ({ ctx, input: { id, brief } }) => {
      const plan = await ctx.plans.get(id);
      if (plan === null) notFound(`Plan ${id}`, "Create a new one from the fleet file.");
      return planResponse(plan, brief);
    }),

  /** Newest first, refused ones included. A page of large plans has fewer than `limit`. */
  list: needs("see", "filtered")
    .input(pageInput.extend({ brief: briefInput }))
    .query(({ ctx, input: { before, limit, brief } }) =>
      takePage(ctx.plans.list({ before }), limit, (plan) => planResponse(plan, brief)),
    ),
});

export const intent = router({
  /** Returns the deployed fleet file and its plan's hash. */
  current: needs("see", "filtered").query(({ ctx }) => ctx.intent.current()),
});
