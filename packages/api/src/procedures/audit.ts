/** `audit.*`: audit log queries and forwarding. Exports use a plain HTTP route. */

import type { AuditRecord } from "@bulkhead/core/audit";
import { readTargetAddress, targetFormats, targetTypes } from "@bulkhead/core/audit";
import { may } from "@bulkhead/core/people";
import * as z from "zod";
import { auditFilterInput, limitInput } from "../inputs.ts";
import { maskedTargets } from "../masked-targets.ts";
import { readInBatches } from "../pages.ts";
import { needs, router } from "../trpc.ts";
import { unwrap } from "./http-errors.ts";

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
    .regex(/-----BEGIN CERTIFICATE-----/, "Enter a certificate in PEM format.")
    .nullish(),
  token: z
    .string()
    .trim()
    .min(1)
    .max(4096)
    .regex(/^[!-~]+$/, "A token cannot contain spaces.")
    .nullish(),
  clientCertificate: z
    .object({ certificate: z.string().max(100_000), key: z.string().max(100_000) })
    .nullish(),
  after: z.number().int().min(0).optional(),
});

export const audit = router({
  /** Newest first. `beforeSeq` selects the next page. */
  list: needs("readLog", "filtered")
    .input(page)
    .query(({ ctx, input }) =>
      // Clients take a short page for the end of the log.
      readInBatches<AuditRecord>(
        { limit: input.limit, perQuery: 50, sizeMax: Number.POSITIVE_INFINITY },
        (limit, last) => ctx.audit.list({ ...input, limit, ...(last && { beforeSeq: last.seq }) }),
      ),
    ),

  /** Counts the matching people, objects and actions, to help refine a filter. */
  summary: needs("readLog", "filtered")
    .input(auditFilterInput)
    .query(({ ctx, input }) => ctx.audit.summary(input)),

  /** Names the filter terms that match no event. */
  whyNone: needs("readLog", "filtered")
    .input(auditFilterInput)
    .query(({ ctx, input }) => ctx.audit.whyNone(input)),

  /** Returns the latest record's number and hash, to be stored outside Bulkhead. */
  head: needs("readLog", "unscoped").query(({ ctx }) => ctx.audit.head()),

  /** Reports whether the log was found truncated, rewritten or edited. */
  integrity: needs("readLog", "unscoped").query(({ ctx }) => ctx.audit.integrity()),

  /** Recomputes the whole chain in the database, and signs a checkpoint if it is intact. */
  check: needs("exportLog", "fleet").mutation(({ ctx }) => ctx.audit.check()),

  /** Accepts the log's current state after a fault. */
  accept: needs("sendLog", "fleet")
    .input(z.object({ reason: z.string().trim().min(1, "Explain why the log changed.").max(500) }))
    .mutation(async ({ ctx, input }) => unwrap(await ctx.audit.accept(ctx.actor, input.reason))),

  /** Lists forwarding targets with their delivery status. */
  targets: needs("readLog", "filtered").query(({ ctx }) =>
    may(ctx.actor.role, "sendLog") ? ctx.audit.targets() : maskedTargets(ctx.audit.targets()),
  ),

  /** Starts forwarding events to a syslog server or an HTTP collector. */
  sendTo: needs("sendLog", "fleet")
    .input(target)
    .mutation(async ({ ctx, input }) => unwrap(await ctx.audit.sendTo(ctx.actor, input))),

  stopSending: needs("sendLog", "fleet")
    .input(z.object({ url: z.string().trim().min(1).max(2048) }))
    .mutation(async ({ ctx, input: { url } }) => unwrap(await ctx.audit.stopSending(ctx.actor, url))),
});
