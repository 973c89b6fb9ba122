/** `deployments.*`: applying plans, following their progress, canceling and undoing them. */
import { tracked } from "@trpc/server";
import * as z from "zod";
import { briefInput, planResponse } from "../brief-plan.ts";
import type { DeploymentView, Services } from "../context.ts";
import { commentInput, idInput, overrideInput, resumeInput } from "../inputs.ts";
import { pageInput } from "../pages.ts";
import { needs, notFound, router } from "../trpc.ts";
import type { UndoRequest } from "../undo-request.ts";
import { unwrap } from "./http-errors.ts";

const startInput = z.object({
  planId: idInput,
  hash: z.string().regex(/^[0-9a-f]{64}$/, "A plan hash has 64 hexadecimal digits."),
  /** The rules that were overridden when the plan was created. */
  override: overrideInput,
  comment: commentInput.optional(),
  /** False keeps a change that stops a service from working. */
  rollback: z.boolean().optional(),
  /** Required if the plan removes a service or a protection, which `report.endings` lists. */
  confirm: z.boolean().default(false),
});

/** The ID, or a unique prefix of it. */
const byId = z.object({ id: idInput });

const unknown = (id: string): never => notFound(`Deployment ${id}`, "List them: bulkhead deployments");

async function find({ deployments }: Pick<Services, "deployments">, id: string): Promise<DeploymentView> {
  return unwrap((await deployments.get(id)) ?? unknown(id));
}

export const deployments = router({
  /** Applies the plan with the hash that the admin reviewed. Named `start` because tRPC reserves `apply`. */
  start: needs("deploy", "filtered")
    .input(startInput)
    .mutation(async ({ ctx, input }) => unwrap(await ctx.deployments.apply(ctx.actor, input))),

  /** Includes the state of every node. */
  get: needs("see", "filtered")
    .input(byId)
    .query(({ ctx, input }) => find(ctx, input.id)),

  /** Paginated, newest first. */
  list: needs("see", "filtered")
    .input(pageInput)
    .query(({ ctx, input }) => ctx.deployments.list(input)),

  /** Cancels the deployment's job. It stays `running` until the job has stopped. */
  cancel: needs("deploy", "filtered")
    .input(byId)
    .mutation(async ({ ctx, input }) => {
      const { id } = await find(ctx, input.id);
      unwrap((await ctx.jobs.cancel(ctx.actor, id)) ?? unknown(input.id));
      return await find(ctx, id);
    }),

  /** Creates a plan that reverts this deployment and keeps later changes. Apply it with `start`. */
  planUndo: needs("deploy", "filtered")
    .input(byId.extend({ override: overrideInput, brief: briefInput }))
    .mutation(async ({ ctx, input: { id: prefix, override, brief } }) => {
      const { id } = await find(ctx, prefix);
      const { yaml, base, clusters, removesCluster } = unwrap(
        (await ctx.deployments.undoFile(id)) ?? unknown(id),
      );
      // A plan for selected clusters retries nobody else's stopped deployment, but cannot remove a cluster.
      const only = removesCluster ? [] : clusters;
      const request: UndoRequest = { yaml, base, only, override, undoes: id };
      return planResponse(await ctx.plans.create(ctx.actor, request), brief);
    }),

  /** Streams a deployment's state until it finishes. */
  live: needs("see", "filtered")
    .input(resumeInput.extend({ id: idInput }))
    .subscription(async function* ({ ctx, input, signal }) {
      let sent = 0;
      for await (const view of ctx.deployments.live(input.id, signal ?? new AbortController().signal)) {
        sent += 1;
        yield tracked(`${view.id}.${sent}`, view);
      }
    }),
});
