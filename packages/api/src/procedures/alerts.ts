/** `alerts.*` and `incidents.*`: what went wrong in the fleet, and who is told of it. */
import { contactKindIds } from "@bulkhead/core/contacts";
import * as z from "zod";
import { labelInput, limitInput } from "../inputs.ts";
import { needs, router } from "../trpc.ts";
import { answered } from "./http-errors.ts";

const named = z.strictObject({ name: labelInput });

const contactInput = named.extend({
  kind: z.enum(contactKindIds),
  /** `error`: only incidents that are errors. */
  least: z.enum(["warn", "error"]).default("warn"),
  settings: z.record(z.string().max(100), z.string().max(100_000)),
});

export const alerts = router({
  /** Where people are notified of incidents, and whether messages arrive there. */
  contacts: needs("sendAlerts").query(({ ctx }) => ctx.contacts.list()),

  /** Makes or changes a contact point. What is left out of its secrets stays as it is. */
  setContact: needs("sendAlerts")
    .input(contactInput)
    .mutation(async ({ ctx, input }) => answered(await ctx.contacts.set(ctx.actor, input))),

  /** Nobody is told there any more. */
  removeContact: needs("sendAlerts")
    .input(named)
    .mutation(async ({ ctx, input: { name } }) => answered(await ctx.contacts.remove(ctx.actor, name))),

  /** Sends a test message and answers with what the receiver says. */
  testContact: needs("sendAlerts")
    .input(named)
    .mutation(async ({ ctx, input: { name } }) => answered(await ctx.contacts.test(ctx.actor, name))),
});

const incidentPage = z.strictObject({
  /** Epoch milliseconds: where the last row of the page before began. */
  before: z.number().int().min(0).nullable().default(null),
  limit: limitInput,
});

export const incidents = router({
  /** Newest first, page by page. */
  list: needs("see")
    .input(incidentPage)
    .query(({ ctx, input }) => ctx.incidents.list(input)),

  /** One of them with what was done meanwhile. */
  get: needs("see")
    .input(z.strictObject({ id: z.string().min(1).max(200) }))
    .query(async ({ ctx, input: { id } }) => answered(await ctx.incidents.get(id))),
});
