/** `drills.*`: rehearsed failures. List, follow and cancel them with `jobs.*`. */
import * as z from "zod";
import { idInput } from "../inputs.ts";
import { needs, notFound, router } from "../trpc.ts";
import { unwrap } from "./http-errors.ts";
import { jobOf, patchRequest } from "./patch.ts";

const target = z
  .string()
  .max(257)
  .regex(/^[^\p{C}\s:]+$/u, "Enter the name of a cluster, pair, node or service, such as data/sql.");

const request = patchRequest
  .omit({ update: true, script: true, reboot: true, updateTimeoutS: true })
  .extend({ targets: z.array(target).max(4096).default([]), isHard: z.boolean().default(false) });

export const drills = router({
  /** Previews a drill, and changes nothing. A plan with refusals is a normal result. */
  plan: needs("operate", "filtered")
    .input(request)
    .mutation(async ({ ctx, input }) => {
      const plan = await ctx.drills.plan(input, ctx.actor.clusters);
      return "missing" in plan ? notFound(plan.missing, plan.fix) : plan;
    }),

  /** Pass the plan's `request` to drill exactly the machines that it lists. 409 if the plan has errors now. */
  start: needs("operate", "filtered")
    .input(request)
    .mutation(async ({ ctx, input }) =>
      jobOf(ctx, unwrap(await ctx.drills.start(ctx.actor, input, ctx.actor.clusters))),
    ),

  /** Each step, each service's interruption, and the verdict. `id` is the job's. */
  report: needs("see", "filtered")
    .input(z.strictObject({ id: idInput }))
    .query(
      async ({ ctx, input: { id } }) =>
        (await ctx.drills.report(id, ctx.actor.clusters)) ??
        notFound(`Drill ${id}`, "List the jobs: bulkhead jobs"),
    ),
});
