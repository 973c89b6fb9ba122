/** `audit.*`: the audit log as answers. Exports go over plain HTTP. */
import { readTargetAddress, targetFormats, targetTypes } from "@bulkhead/core/audit";
import { may } from "@bulkhead/core/people";
import * as z from "zod";
import { auditFilterInput, limitInput } from "../inputs.ts";
import { maskedTargets } from "../masked-targets.ts";
import { needs, router } from "../trpc.ts";
import { answered } from "./http-errors.ts";

const page = auditFilterInput.extend({ beforeSeq: z.number().int().min(1).optional(), limit: limitInput });

const url = z
  .string()
  .trim()
  .max(2048)
  .superRefine((text, context) => {
    const target = readTargetAddress(text);
    if (typeof target === "string") context.addIssue({ code: "custom", message: `${target}.` });
  });

const target = z.object({
  url,
  type: z.enum(targetTypes).optional(),
  format: z.enum(targetFormats).optional(),
  authority: z
    .string()
    .max(100_000)
    .regex(/-----BEGIN CERTIFICATE-----/, "Give a certificate in PEM.")
    .nullish(),
  token: z
    .string()
    .trim()
    .min(1)
    .max(4096)
    .regex(/^[!-~]+$/, "A token has no spaces.")
    .nullish(),
  clientCertificate: z
    .object({ certificate: z.string().max(100_000), key: z.string().max(100_000) })
    .nullish(),
  after: z.number().int().min(0).optional(),
});

export const audit = router({
  /** Newest first; `beforeSeq` asks for the next page. */
  list: needs("readLog")
    .input(page)
    .query(({ ctx, input }) => ctx.audit.list(input)),

  /** Who, what and which actions a filter finds, so that one can ask on. */
  summary: needs("readLog")
    .input(auditFilterInput)
    .query(({ ctx, input }) => ctx.audit.summary(input)),

  /** Which part of a filter nothing fits. */
  whyNone: needs("readLog")
    .input(auditFilterInput)
    .query(({ ctx, input }) => ctx.audit.whyNone(input)),

  /** Number and hash of the newest record, to be written down elsewhere. */
  head: needs("readLog").query(({ ctx }) => ctx.audit.head()),

  /** Whether the controller has found the log cut off, rewritten or edited. */
  integrity: needs("readLog").query(({ ctx }) => ctx.audit.integrity()),

  /** Recomputes the whole chain in the database, and signs a checkpoint if it is intact. */
  check: needs("exportLog").mutation(({ ctx }) => ctx.audit.check()),

  /** After a fault: the log counts as it is now. */
  accept: needs("sendLog")
    .input(z.object({ reason: z.string().trim().min(1, "Say why the log has changed.").max(500) }))
    .mutation(async ({ ctx, input }) => answered(await ctx.audit.accept(ctx.actor, input.reason))),

  /** Where the log is sent as it grows, and whether it arrives. */
  targets: needs("readLog").query(({ ctx }) =>
    may(ctx.actor.role, "sendLog") ? ctx.audit.targets() : maskedTargets(ctx.audit.targets()),
  ),

  /** From now on it goes to a syslog server or an HTTP collector as well. */
  sendTo: needs("sendLog")
    .input(target)
    .mutation(async ({ ctx, input }) => answered(await ctx.audit.sendTo(ctx.actor, input))),

  stopSending: needs("sendLog")
    .input(z.object({ url: z.string().trim().min(1).max(2048) }))
    .mutation(async ({ ctx, input: { url } }) => answered(await ctx.audit.stopSending(ctx.actor, url))),
});
