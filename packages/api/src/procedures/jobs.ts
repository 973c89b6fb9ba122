/** `jobs.*`: progress and cancellation of long-running work, such as deployments and patch runs. */
import { refuseRole } from "@bulkhead/core/people";
import * as z from "zod";
import { controlPermission } from "../conditions/jobs.ts";
import { type JobView, jobKinds, jobStates } from "../context-jobs.ts";
import { idInput } from "../inputs.ts";
import { pageInput, readInBatches } from "../pages.ts";
import { forbid } from "../refusal-error.ts";
import { needs, notFound, router } from "../trpc.ts";
import { unwrap } from "./http-errors.ts";

const query = pageInput.extend({
  kind: z.enum(jobKinds).optional(),
  subject: idInput.optional(),
  state: z.enum(jobStates).optional(),
});

export const unknownJob = (id: string): never => notFound(`Job ${id}`, "List the jobs: bulkhead jobs");

const control = (verb: "cancel" | "resume") =>
  needs("operate", "filtered")
    .input(z.object({ id: idInput }))
    .mutation(async ({ ctx, input }) => {
      const { kind } = (await ctx.jobs.get(input.id)) ?? unknownJob(input.id);
      const refusal = refuseRole(
        ctx.actor,
        controlPermission(kind),
        kind === "agent-update" ? "fleet" : "own",
      );
      if (refusal) forbid(refusal);
      return unwrap((await ctx.jobs[verb](ctx.actor, input.id)) ?? unknownJob(input.id));
    });

export const jobs = router({
  /** Newest first, paginated. */
  list: needs("see", "filtered")
    .input(query)
    .query(({ ctx, input }) =>
      readInBatches<JobView>({ limit: input.limit, perQuery: 2 }, (limit, last) =>
        ctx.jobs.list({ ...input, limit, before: last?.id ?? input.before }),
      ),
    ),

  get: needs("see", "filtered")
    .input(z.object({ id: idInput }))
    .query(async ({ ctx, input }) => (await ctx.jobs.get(input.id)) ?? unknownJob(input.id)),

  /** Requires the permission to start such a job, or `operate` for a release. 409 if the job has finished or cannot be stopped safely. */
  cancel: control("cancel"),

  /** Continues a job that is held after a restore. Requires the permission to start such a job. 409 if it is not held. */
  resume: control("resume"),
});
