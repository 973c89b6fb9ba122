/** `people.*`, `tokens.*`, `credentials.*`, `session.*`: who may do what, by password or by API token. */
import * as z from "zod";
import { accountInput, clustersInput, emailInput, idInput, labelInput, roleInput } from "../inputs.ts";
import { withKnownClusters } from "../limits/known-clusters.ts";
import { needs, router } from "../trpc.ts";
import { answered } from "./http-errors.ts";

const invitation = z.object({
  email: emailInput,
  role: roleInput,
  clusters: clustersInput.default(null),
  days: z.number().int().min(1).max(30).default(3),
});

export const people = router({
  /** Who may sign in and who is invited, with role and last sign-in. */
  list: needs("people").query(({ ctx }) => ctx.people.list()),

  /** A link that works once and lets a colleague make an account with the role. 409 for who is there already. */
  invite: needs("people")
    .input(invitation)
    .mutation(async ({ ctx, input }) =>
      answered(await ctx.people.invite(ctx.actor, withKnownClusters(ctx, input))),
    ),

  /** Counts from the next request on. 409 for the last admin. */
  setRole: needs("people")
    .input(z.object({ email: accountInput, role: roleInput, clusters: clustersInput.optional() }))
    .mutation(async ({ ctx, input }) =>
      answered(await ctx.people.setRole(ctx.actor, withKnownClusters(ctx, input))),
    ),

  /** A link that works once and gives the person a new password. */
  resetPassword: needs("people")
    .input(z.object({ email: accountInput }))
    .mutation(async ({ ctx, input }) => answered(await ctx.people.resetPassword(ctx.actor, input.email))),

  /** For who has lost the second factor: the password is enough again, until a new one is set up. */
  resetFactors: needs("people")
    .input(z.object({ email: accountInput }))
    .mutation(async ({ ctx, input }) => answered(await ctx.people.resetFactors(ctx.actor, input.email))),

  /** Somebody whose access was ended may come by single sign-on again. */
  unblock: needs("people")
    .input(z.object({ email: accountInput }))
    .mutation(async ({ ctx, input }) => answered(await ctx.people.unblock(ctx.actor, input.email))),

  /** Ends somebody's access at once, with all sessions and credentials, or an invitation. 409 for the last admin. */
  end: needs("people")
    .input(z.object({ email: accountInput }))
    .mutation(async ({ ctx, input }) => answered(await ctx.people.end(ctx.actor, input.email))),
});

/** A caller that says only a name gets what it always got. */
const token = z.object({
  name: labelInput,
  role: roleInput.default("admin"),
  clusters: clustersInput.default(null),
  days: z.number().int().min(1).max(3650).nullable().default(null),
});

export const tokens = router({
  /** An API token for scripts. Its text is in this answer and nowhere else. */
  create: needs("people")
    .input(token)
    .mutation(({ ctx, input }) => ctx.tokens.create(ctx.actor, withKnownClusters(ctx, input))),

  /** Names and last use, never their text. */
  list: needs("people").query(({ ctx }) => ctx.tokens.list()),

  /** It ends at once. */
  revoke: needs("people")
    .input(z.object({ id: idInput }))
    .mutation(async ({ ctx, input }) => {
      await ctx.tokens.revoke(ctx.actor, input.id);
      return { revoked: input.id };
    }),
});

export const credentials = router({
  /** Open invitations, password reset links, enrolment tokens and API tokens, newest first. */
  list: needs("people")
    .input(z.object({ issuer: accountInput.optional() }).default({}))
    .query(async ({ ctx, input: { issuer } }) =>
      (await ctx.people.credentials.list()).filter(
        (each) => issuer === undefined || each.issuer.email === issuer,
      ),
    ),

  /** Takes effect at once. 404 if it has been used or has expired. */
  revoke: needs("people")
    .input(z.object({ id: idInput }))
    .mutation(async ({ ctx, input }) => answered(await ctx.people.credentials.revoke(ctx.actor, input.id))),
});

export const session = router({
  /** Who is signed in, for the corner of the console and `bulkhead whoami`. */
  me: needs("see").query(({ ctx }) => ctx.actor),

  /** The caller's own second factors. */
  factors: needs("see").query(({ ctx }) => ctx.people.signIn.factorsOf(ctx.actor)),
});
