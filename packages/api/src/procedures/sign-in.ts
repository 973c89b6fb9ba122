/** `signIn.*`: who must have a second factor, and single sign-on. */
import { factorRules, providerDefaults } from "@bulkhead/core/people";
import * as z from "zod";
import { clustersInput, labelInput, roleInput } from "../inputs.ts";
import { withKnownClusters } from "../limits/known-clusters.ts";
import { needs, router } from "../trpc.ts";
import { answered } from "./http-errors.ts";

const line = z
  .string()
  .trim()
  .min(1, "Fill this in.")
  .max(1000)
  .regex(/^\P{C}*$/u, "Write it in one line.");

const provider = z.strictObject({
  name: labelInput.default(providerDefaults.name),
  issuer: line,
  clientId: line,
  clientSecret: line.optional(),
  scopes: line.default(providerDefaults.scopes),
  groupsClaim: line.default(providerDefaults.groupsClaim),
  groups: z
    .array(z.strictObject({ group: line, role: roleInput, clusters: clustersInput.default(null) }))
    .min(1, "Give at least one group a role.")
    .max(200),
  asksAgain: z.boolean().default(providerDefaults.asksAgain),
});

export const signIn = router({
  /** Never with the client secret. */
  settings: needs("people").query(({ ctx }) => ctx.people.signIn.settings()),

  /** Counts at once, also for open sessions. */
  requireFactor: needs("people")
    .input(z.strictObject({ of: z.enum(factorRules) }))
    .mutation(async ({ ctx, input }) => {
      await ctx.people.signIn.requireFactor(ctx.actor, input.of);
      return input;
    }),

  /** Those who came by it get the roles of the new list at once. 409 if the provider does not answer as one. */
  setProvider: needs("people")
    .input(provider)
    .mutation(async ({ ctx, input }) => {
      const groups = input.groups.map((each) => withKnownClusters(ctx, each));
      return answered(await ctx.people.signIn.setProvider(ctx.actor, { ...input, groups }));
    }),

  removeProvider: needs("people").mutation(async ({ ctx }) => {
    await ctx.people.signIn.removeProvider(ctx.actor);
    return { removed: true };
  }),
});
