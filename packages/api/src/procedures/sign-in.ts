/** `signIn.*`: second-factor requirements and single sign-on. */
import { factorRules, providerDefaults } from "@bulkhead/core/people";
import * as z from "zod";
import { clustersInput, labelInput, roleInput } from "../inputs.ts";
import { withKnownClusters } from "../limits/known-clusters.ts";
import { needs, router } from "../trpc.ts";
import { unwrap } from "./http-errors.ts";

const line = z
  .string()
  .trim()
  .min(1)
  .max(1000)
  .regex(/^\P{C}*$/u, "Enter a single line.");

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
  /** Never includes the client secret. */
  settings: needs("people", "fleet").query(({ ctx }) => ctx.people.signIn.settings()),

  /** Takes effect immediately, including for open sessions. */
  requireFactor: needs("people", "fleet")
    .input(z.strictObject({ of: z.enum(factorRules) }))
    .mutation(async ({ ctx, input }) => {
      await ctx.people.signIn.requireFactor(ctx.actor, input.of);
      return input;
    }),

  /** Applies the new group mapping to existing accounts immediately. 409 if the issuer is not a working OpenID provider. */
  setProvider: needs("people", "fleet")
    .input(provider)
    .mutation(async ({ ctx, input }) => {
      const groups = input.groups.map((each) => withKnownClusters(ctx, each));
      return unwrap(await ctx.people.signIn.setProvider(ctx.actor, { ...input, groups }));
    }),

  removeProvider: needs("people", "fleet").mutation(async ({ ctx }) => {
    await ctx.people.signIn.removeProvider(ctx.actor);
    return { removed: true };
  }),
});
