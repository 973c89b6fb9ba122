/** `people.*`, `tokens.*`, `credentials.*`, `session.*`: accounts, roles and API tokens. */
import * as z from "zod";
import { accountInput, clustersInput, emailInput, idInput, labelInput, roleInput } from "../inputs.ts";
import { withKnownClusters } from "../limits/known-clusters.ts";
import { needs, router } from "../trpc.ts";
import { unwrap } from "./http-errors.ts";

const invitation = z.object({
  email: emailInput,
  role: roleInput,
  clusters: clustersInput.default(null),
  days: z.number().int().min(1).max(30).default(3),
});

export const people = router({
  /** Lists accounts and invitations, with role and last sign-in. */
  list: needs("people", "fleet").query(({ ctx }) => ctx.people.list()),

  /** Creates a one-time invitation link. 409 if the account already exists. */
  invite: needs("people", "fleet")
    .input(invitation)
    .mutation(async ({ ctx, input }) =>
      unwrap(await ctx.people.invite(ctx.actor, withKnownClusters(ctx, input))),
    ),

  /** Takes effect on the person's next request. 409 for the last admin. */
  setRole: needs("people", "fleet")
    .input(z.object({ email: accountInput, role: roleInput, clusters: clustersInput.optional() }))
    .mutation(async ({ ctx, input }) =>
      unwrap(await ctx.people.setRole(ctx.actor, withKnownClusters(ctx, input))),
    ),

  /** Creates a one-time password reset link. */
  resetPassword: needs("people", "fleet")
    .input(z.object({ email: accountInput }))
    .mutation(async ({ ctx, input }) => unwrap(await ctx.people.resetPassword(ctx.actor, input.email))),

  /** For a lost second factor: the password alone works until a new factor is set up. */
  resetFactors: needs("people", "fleet")
    .input(z.object({ email: accountInput }))
    .mutation(async ({ ctx, input }) => unwrap(await ctx.people.resetFactors(ctx.actor, input.email))),

  /** Allows a blocked person to use single sign-on again. */
  unblock: needs("people", "fleet")
    .input(z.object({ email: accountInput }))
    .mutation(async ({ ctx, input }) => unwrap(await ctx.people.unblock(ctx.actor, input.email))),

  /** Immediately revokes an invitation, or a person's access with all sessions and credentials. 409 for the last admin. */
  end: needs("people", "fleet")
    .input(z.object({ email: accountInput }))
    .mutation(async ({ ctx, input }) => unwrap(await ctx.people.end(ctx.actor, input.email))),
});

/** The defaults keep name-only requests from older clients working as before. */
const token = z.object({
  name: labelInput,
  role: roleInput.default("admin"),
  clusters: clustersInput.default(null),
  days: z.number().int().min(1).max(3650).nullable().default(null),
});

export const tokens = router({
  /** Creates an API token. Its value is returned only once. */
  create: needs("people", "fleet")
    .input(token)
    .mutation(({ ctx, input }) => ctx.tokens.create(ctx.actor, withKnownClusters(ctx, input))),

  /** Lists names and last use, but never token values. */
  list: needs("people", "fleet").query(({ ctx }) => ctx.tokens.list()),

  /** Takes effect immediately. 404 for an unknown ID. */
  revoke: needs("people", "fleet")
    .input(z.object({ id: idInput }))
    .mutation(async ({ ctx, input }) => unwrap(await ctx.tokens.revoke(ctx.actor, input.id))),
});

export const credentials = router({
  /** Open invitations, password reset links, enrollment tokens and API tokens, newest first. */
  list: needs("people", "fleet")
    .input(z.object({ issuer: accountInput.optional() }).default({}))
    .query(async ({ ctx, input: { issuer } }) =>
      (await ctx.people.credentials.list()).filter(
        (each) => issuer === undefined || each.issuer.email === issuer,
      ),
    ),

  /** Takes effect at once. 404 if it has been used or has expired. */
  revoke: needs("people", "fleet")
    .input(z.object({ id: idInput }))
    .mutation(async ({ ctx, input }) => unwrap(await ctx.people.credentials.revoke(ctx.actor, input.id))),
});

export const session = router({
  /** Identifies the caller, for the console's account menu and `bulkhead whoami`. */
  me: needs("see", "unscoped").query(({ ctx }) => ctx.actor),

  /** The caller's own second factors. */
  factors: needs("see", "unscoped").query(({ ctx }) => ctx.people.signIn.factorsOf(ctx.actor)),
});
