/** `secrets.*`: named secrets that fleet files refer to. */
import { mask } from "@bulkhead/core/fleet";
import { coversCluster, outOfScope } from "@bulkhead/core/people";
import { secretNamePattern } from "@bulkhead/core/secrets";
import * as z from "zod";
import type { Caller } from "../context.ts";
import { forbid } from "../refusal-error.ts";
import { needs, router } from "../trpc.ts";
import { unwrap } from "./http-errors.ts";

const named = z.strictObject({
  name: z
    .string()
    .regex(
      secretNamePattern,
      "A secret's name starts with a letter and has up to 63 letters, digits, dots, hyphens and underscores.",
    ),
  /** Null = the fleet, or the only cluster of a limited role. */
  cluster: z
    .string()
    .regex(/^[\w-]{1,63}$/, "Name a cluster or pair, for example data.")
    .nullable()
    .default(null),
});

/** Fence agents read one parameter per line, and XML cannot hold control characters. */
const value = z
  .string()
  .min(1, "The value is empty.")
  .max(1024, "A secret has at most 1024 characters.")
  .regex(/^[^\p{Cc}\p{Cs}\ufffd-\uffff]*$/u, "A secret is one line of UTF-8 text without control characters.")
  .refine((text) => text !== mask, "These asterisks only hide a secret. Enter its real value.");

function scopeFor(actor: Caller, given: string | null): string | null {
  const cluster = given ?? (actor.clusters?.length === 1 ? actor.clusters[0] : null) ?? null;
  if (cluster === null && actor.clusters !== null)
    forbid(outOfScope(actor, "Name the cluster or pair that the secret is for (--cluster)"));
  if (cluster !== null && !coversCluster(actor, cluster))
    forbid(outOfScope(actor, `${cluster} is outside your role`));
  return cluster?.toLowerCase() ?? null;
}

export const secrets = router({
  /** A limited role sees the secrets of its own clusters. */
  list: needs("deploy", "filtered").query(({ ctx: { actor, secrets } }) =>
    secrets
      .list()
      .filter(({ cluster }) => (cluster === null ? actor.clusters === null : coversCluster(actor, cluster))),
  ),

  set: needs("deploy", "filtered")
    .input(named.extend({ value }))
    .mutation(({ ctx, input }) =>
      ctx.secrets.set(ctx.actor, { ...input, cluster: scopeFor(ctx.actor, input.cluster) }),
    ),

  remove: needs("deploy", "filtered")
    .input(named)
    .mutation(async ({ ctx, input }) =>
      unwrap(await ctx.secrets.remove(ctx.actor, { ...input, cluster: scopeFor(ctx.actor, input.cluster) })),
    ),
});
