/** `nodes.*`: machines of the fleet, and how they come in and go. */
import * as z from "zod";
import { nameInput, nodeNameInput } from "../inputs.ts";
import { needs, refuse, refuseInput, router } from "../trpc.ts";
import { answered } from "./http-errors.ts";

/** One hour is enough to log on to a machine; a week is the longest that a lost token may live. */
const token = z.object({
  name: nodeNameInput,
  ttlMinutes: z
    .number()
    .int()
    .min(1)
    .max(7 * 24 * 60)
    .default(60),
});

export const nodes = router({
  /** With role, cluster, versions and generations. */
  list: needs("see").query(({ ctx }) => ctx.fleet.snapshot().nodes),

  /** One-time enrolment token and the command that installs the agent with it. */
  createToken: needs("enrol")
    .input(token)
    .mutation(({ ctx, input }) => ctx.nodes.createToken(ctx.actor, input)),

  /** A token with which another machine takes the place of a node. 409 while the old one reports, unless confirmed. */
  replace: needs("enrol")
    .input(token.extend({ name: nameInput, confirm: z.boolean().default(false) }))
    .mutation(async ({ ctx, input }) => {
      const made = await ctx.nodes.replace(ctx.actor, input);
      return "rule" in made ? refuse([made]) : made;
    }),

  /** Revokes a node and the open enrolment tokens for its name. Refused (409) while the intent names it. */
  revoke: needs("enrol")
    .input(z.object({ name: nameInput }))
    .mutation(async ({ ctx, input }) => {
      const refusal = await ctx.nodes.revoke(ctx.actor, input.name);
      if (refusal) refuse([refusal]);
      return { revoked: input.name };
    }),

  /** Where agents look for this controller from now on. 422 for what is not an address. */
  setControllers: needs("enrol")
    .input(z.object({ urls: z.array(z.string().trim().min(1).max(2048)).max(8) }))
    .mutation(async ({ ctx, input }) => {
      const urls = await ctx.nodes.setControllers(ctx.actor, input.urls);
      return "rule" in urls ? refuseInput([urls]) : { urls };
    }),

  /** What is run on a machine to install or update its agent. */
  installCommand: needs("enrol").query(({ ctx }) => ctx.nodes.installCommand()),

  /** Brings agents to the release of the controller; no names = all. 404 for a node that is not there. */
  update: needs("enrol")
    .input(z.object({ names: z.array(nameInput).max(4096) }))
    .mutation(async ({ ctx, input }) => answered(await ctx.nodes.update(ctx.actor, input.names))),
});
