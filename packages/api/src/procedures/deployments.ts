/** `deployments.*`: plans that are carried out. */
import { tracked } from "@trpc/server";
import * as z from "zod";
import { idInput, overrideInput, resumeInput } from "../inputs.ts";
import { pageInput } from "../pages.ts";
import { needs, notFound, refuse, router } from "../trpc.ts";

const order = z.object({
  planId: idInput,
  hash: z.string().regex(/^[0-9a-f]{64}$/, "The hash of a plan has 64 hexadecimal digits."),
  /** The rules that were set aside when the plan was made. */
  override: overrideInput,
});

export const deployments = router({
  /** Carries out the plan whose hash the admin saw. `apply` is a reserved word of tRPC routers. */
  start: needs("deploy")
    .input(order)
    .mutation(async ({ ctx, input }) => {
      const result = await ctx.deployments.apply(ctx.actor, input);
      return "refusals" in result ? refuse(result.refusals) : result;
    }),

  /** With the state of every node. */
  get: needs("see")
    .input(z.object({ id: idInput }))
    .query(async ({ ctx, input }) => {
      const deployment = await ctx.deployments.get(input.id);
      return deployment ?? notFound(`Deployment ${input.id}`, "List the deployments to see which exist.");
    }),

  /** Newest first, page by page. */
  list: needs("see")
    .input(pageInput)
    .query(({ ctx, input }) => ctx.deployments.list(input)),

  /** One deployment now and on every change, until it is finished. */
  live: needs("see")
    .input(resumeInput.extend({ id: idInput }))
    .subscription(async function* ({ ctx, input, signal }) {
      let sent = 0;
      for await (const view of ctx.deployments.live(input.id, signal ?? new AbortController().signal)) {
        sent += 1;
        yield tracked(`${view.id}.${sent}`, view);
      }
    }),
});
