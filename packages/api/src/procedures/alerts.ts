/** `alerts.*` and `incidents.*`: contact points and incidents. */
import { contactKindIds } from "@bulkhead/core/contacts";
import { noteLengthMax } from "@bulkhead/core/incidents";
import * as z from "zod";
import { labelInput, limitInput, lineInput } from "../inputs.ts";
import { needs, router } from "../trpc.ts";
import { unwrap } from "./http-errors.ts";

const named = z.strictObject({ name: labelInput });

const contactInput = named.extend({
  kind: z.enum(contactKindIds),
  /** The lowest severity that triggers a notification. */
  least: z.enum(["warn", "error"]).default("warn"),
  settings: z.record(z.string().max(100), z.string().max(100_000)),
  replace: z.boolean().optional(),
});

export const alerts = router({
  /** Lists contact points with their delivery status. */
  contacts: needs("sendAlerts", "fleet").query(({ ctx }) => ctx.contacts.list()),

  /**
   * Creates a contact point, or updates the one with the same name, kind and destination. 409 if another one has the name, unless `replace`
   * is true. With `replace: false`, the name must be new. Omitted secrets are kept, but a new server needs each again, or an empty string.
   */
  setContact: needs("sendAlerts", "fleet")
    .input(contactInput)
    .mutation(async ({ ctx, input: { replace, ...contact } }) =>
      unwrap(await ctx.contacts.set(ctx.actor, contact, replace)),
    ),

  removeContact: needs("sendAlerts", "fleet")
    .input(named)
    .mutation(async ({ ctx, input: { name } }) => unwrap(await ctx.contacts.remove(ctx.actor, name))),

  /** Sends a test notification and returns the receiver's response. */
  testContact: needs("sendAlerts", "fleet")
    .input(named)
    .mutation(async ({ ctx, input: { name } }) => unwrap(await ctx.contacts.test(ctx.actor, name))),
});

const incidentPage = z.strictObject({
  /** The start time (epoch ms) of the previous page's last incident. */
  before: z.number().int().min(0).nullable().default(null),
  limit: limitInput,
});

const incidentId = z.strictObject({ id: lineInput(200) });

export const incidents = router({
  /** Paginated, newest first. */
  list: needs("see", "filtered")
    .input(incidentPage)
    .query(({ ctx, input }) => ctx.incidents.list(input)),

  /** Returns an incident with its audit events and notifications. */
  get: needs("see", "filtered")
    .input(incidentId)
    .query(async ({ ctx, input: { id } }) => unwrap(await ctx.incidents.get(id))),

  /** Records that the caller is handling the incident. */
  acknowledge: needs("operate", "filtered")
    .input(incidentId)
    .mutation(async ({ ctx, input: { id } }) => unwrap(await ctx.incidents.acknowledge(ctx.actor, id))),

  /** Adds a note to the timeline of an open or resolved incident. */
  addNote: needs("operate", "filtered")
    .input(incidentId.extend({ text: lineInput(noteLengthMax) }))
    .mutation(async ({ ctx, input }) => unwrap(await ctx.incidents.addNote(ctx.actor, input))),
});
