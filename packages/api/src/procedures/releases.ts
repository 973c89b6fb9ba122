/** `releases.*`: new versions of a front cluster's application. Follow and cancel them with `jobs.*`. */
import { releaseDefaults, versionHint, versionPattern } from "@bulkhead/core/releases/request";
import * as z from "zod";
import { idInput, nameInput } from "../inputs.ts";
import { needs, notFound, router } from "../trpc.ts";
import { unwrap } from "./http-errors.ts";
import { jobOf, seconds } from "./patch.ts";

const version = z.string().regex(versionPattern, versionHint).nullable().default(null);

const request = z.strictObject({
  cluster: nameInput,
  version,
  from: version,
  drainTimeoutS: seconds.default(releaseDefaults.drainTimeoutS),
  updateTimeoutS: seconds.default(releaseDefaults.updateTimeoutS),
  healthTimeoutS: seconds.default(releaseDefaults.healthTimeoutS),
});

export const releases = router({
  /** Previews a release, and changes nothing. A plan with refusals is a normal result. */
  plan: needs("release", "cluster")
    .input(request)
    .mutation(async ({ ctx, input }) => {
      const plan = await ctx.releases.plan(input);
      return "missing" in plan ? notFound(plan.missing, plan.fix) : plan;
    }),

  /** Without a version, the hosts that differ catch up with the cluster's. 409 if the plan has errors now. */
  start: needs("release", "cluster")
    .input(request)
    .mutation(async ({ ctx, input }) => jobOf(ctx, unwrap(await ctx.releases.start(ctx.actor, input)))),

  /** Restarts the cluster's application on one drained host at a time. 409 if the fleet file names none, or no host can be spared. */
  restart: needs("operate", "cluster")
    .input(z.strictObject({ cluster: nameInput }))
    .mutation(async ({ ctx, input }) =>
      jobOf(ctx, unwrap(await ctx.restarts.start(ctx.actor, input.cluster))),
    ),

  /** The end of the script's output so far, for each step that has any. `id` is the job's. */
  output: needs("release", "filtered")
    .input(z.strictObject({ id: idInput }))
    .query(async ({ ctx, input: { id } }) => {
      // A limited role gets only the jobs of its own clusters.
      const job = await ctx.jobs.get(id);
      if (job?.kind !== "release") notFound(`Release ${id}`, "List the jobs: bulkhead jobs");
      return await ctx.releases.output(job.id);
    }),
});
