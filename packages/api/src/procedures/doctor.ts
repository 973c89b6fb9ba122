/** `doctor.*`: whether the fleet is ready for production. */
import { may } from "@bulkhead/core/people";
import * as z from "zod";
import { lineInput } from "../inputs.ts";
import { needs, router } from "../trpc.ts";
import { unwrap } from "./http-errors.ts";

const riskInput = lineInput(1_000);

export const doctor = router({
  /**
   * Lists the risks of the fleet, or of the cluster, pair, service, node or `controller` in `name`. It inspects the machines if their
   * last inspection is five minutes old. With `fresh`, an operator or admin has them inspected now.
   */
  report: needs("see", "filtered")
    .input(
      z.strictObject({ name: lineInput(257).nullable().default(null), fresh: z.boolean().default(false) }),
    )
    .query(async ({ ctx, input: { name, fresh } }) =>
      unwrap(await ctx.doctor.report(ctx.actor, { name, fresh: fresh && may(ctx.actor.role, "operate") })),
    ),

  /** Accepts a risk. It stays in the report, but no longer affects the verdict. */
  accept: needs("deploy", "filtered")
    .input(z.strictObject({ id: riskInput, reason: lineInput(500) }))
    .mutation(async ({ ctx, input }) => unwrap(await ctx.doctor.accept(ctx.actor, input))),

  /** Withdraws the acceptance of a risk. */
  unaccept: needs("deploy", "filtered")
    .input(z.strictObject({ id: riskInput }))
    .mutation(async ({ ctx, input }) => unwrap(await ctx.doctor.unaccept(ctx.actor, input.id))),
});
