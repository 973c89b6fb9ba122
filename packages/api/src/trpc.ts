/**
 * The tRPC instance and its two procedure builders, `publicProcedure` and `needs`. Access is checked here, so that no transport can
 * bypass it.
 *
 * A refused plan is a normal result (`PlanView.report.refusals`), and so is a command that a node refuses (`CommandOutcome.refusal`).
 * Every other refusal is an error with status 409 (conflict with the current state) or 422 (invalid input), listed in `data.refusals`.
 */

import { createRefusal, didYouMean, type Refusal } from "@bulkhead/core/fleet";
import { authStepRefusals, grantText, may, type Permission, refuseRole } from "@bulkhead/core/people";
import { initTRPC, TRPCError } from "@trpc/server";
import * as z from "zod";
import type { ApiContext, Caller } from "./context.ts";
import { isDisruptive } from "./disruptive-calls.ts";
import { inputIssues, issueLines } from "./input-errors.ts";
import { withoutLogs } from "./limits/logs.ts";
import { limitedServices, type Reach } from "./limits/reach.ts";
import { maskedServices } from "./masked-services.ts";
import { forbid, RefusalError, refusedWith } from "./refusal-error.ts";
import { transformer } from "./transformer.ts";

/** The permission that a procedure requires. Every procedure has one in its meta. */
export type AccessRule = "public" | Permission;

const t = initTRPC
  .context<ApiContext>()
  .meta<{ access: AccessRule }>()
  .create({
    transformer,
    sse: { ping: { enabled: true, intervalMs: 2_000 }, client: { reconnectAfterInactivityMs: 6_000 } },
    errorFormatter({ shape, error, ctx, input }) {
      const refusals = error.cause instanceof RefusalError ? [...error.cause.refusals] : [];
      // Stack traces go to the controller's log, never to a browser.
      const { stack: _stack, ...data } = shape.data;
      const isInternal = error.code === "INTERNAL_SERVER_ERROR";
      const cause = isInternal ? ctx?.whyUnavailable?.() : null;
      const issues =
        error.code === "BAD_REQUEST" && error.cause instanceof z.core.$ZodError
          ? inputIssues(error.cause, input)
          : null;
      const message = isInternal ? (cause ?? internalMessage) : issues ? issueLines(issues) : shape.message;
      const status = cause ? { code: "SERVICE_UNAVAILABLE" as const, httpStatus: 503 } : {};
      return {
        ...shape,
        message,
        data: {
          ...data,
          ...status,
          refusals,
          ...(issues && { issues }),
          ...("similar" in error && { similar: error.similar }),
        },
      };
    },
  });

const internalMessage =
  "Internal error. The controller's log has the cause. Try again, and report it if it persists.";

export const router = t.router;
export const createCallerFactory = t.createCallerFactory;

/** Only for people who cannot sign in yet: during setup, and with a one-time link. */
export const publicProcedure = t.procedure.meta({ access: "public" });

/** Throws 401 if unauthenticated and 403 if the role does not allow the call. Refused mutations are audited; refused queries are not. */
export function needs(permission: Permission, reach: Reach) {
  return t.procedure
    .meta({ access: permission })
    .use(async ({ ctx, next, path, type }) => {
      const actor = signedIn(ctx.actor);
      const result = await next({ ctx: { actor } });
      if (type === "query" && result.ok && ctx.batch) countInBatch(ctx.batch, result.data);
      if (type === "mutation" && !result.ok && result.error.code === "FORBIDDEN") {
        const [refusal] = result.error.cause instanceof RefusalError ? result.error.cause.refusals : [];
        if (refusal) await ctx.audit.refused(actor, path, refusal);
      }
      return result;
    })
    .use(async ({ ctx, next, path, type, getRawInput }) => {
      const { actor } = ctx;
      const admit = (caller: Caller) => {
        // A person without a required second factor must still be able to see that and set one up.
        const owes = path.startsWith("session.") ? undefined : caller.owes;
        const refusal = refuseRole({ ...caller, owes }, permission, reach === "fleet" ? "fleet" : "own");
        if (refusal) forbid(refusal);
        if (grantText(caller) !== grantText(actor)) forbid(changedRole(caller));
      };
      admit(actor);
      const { clusters } = actor;
      const own =
        clusters === null ? ctx : limitedServices(ctx, clusters, { reach, input: await getRawInput() });
      const services = may(actor.role, "operate") ? own : withoutLogs(own);
      // Creating a token or an account would bypass the second-factor check.
      const isAsked = type === "mutation" && actor.owes === "proof";
      if (isAsked && (permission === "people" || (await isDisruptive(ctx, path, await getRawInput()))))
        forbid(authStepRefusals.proof);
      // A limited admin sees only clusters in which the role can deploy.
      const isMasked = !may(actor.role, "deploy");
      const result = await next({
        ctx: { ...ctx, ...(isMasked ? maskedServices(services) : services), actor },
      });
      if (!result.ok) return result;
      // The snapshot is large, and masked at its source.
      const isRedacted = isMasked && !path.startsWith("fleet.");
      if (type !== "subscription")
        return isRedacted ? { ...result, data: ctx.secrets.redact(result.data) } : result;
      const admitAgain = async () => admit(signedIn(await ctx.actorNow()));
      return { ...result, data: whileAllowed(result.data as AsyncIterable<unknown>, admitAgain) };
    });
}

/** A batch's results are serialized together, on the event loop. */
const batchSizeMax = 16_000_000;

function countInBatch(batch: { size: number }, answer: unknown): void {
  if (batch.size > batchSizeMax)
    throw new TRPCError({
      code: "PAYLOAD_TOO_LARGE",
      message: "This batch's results exceed 16 MB. Send this call in a separate request.",
    });
  batch.size += JSON.stringify(answer ?? null).length;
}

function signedIn(actor: Caller | null): Caller {
  if (!actor) throw new TRPCError({ code: "UNAUTHORIZED", message: signInMessage });
  return actor;
}

function changedRole(caller: Caller): Refusal {
  return createRefusal("B-role", [], {
    message: `Your role is now ${grantText(caller)}`,
    reason: "This stream was opened with a different role.",
    fix: "Reconnect.",
  });
}

/** Without this check, a stream could stay open for days after its reader's access was revoked or changed. */
async function* whileAllowed(source: AsyncIterable<unknown>, admitAgain: () => Promise<void>) {
  let checkedAt = performance.now();
  for await (const item of source) {
    if (performance.now() - checkedAt > recheckMs) {
      await admitAgain();
      checkedAt = performance.now();
    }
    yield item;
  }
}

const recheckMs = 2_000;

export const signInMessage = "Sign in, or send a valid API token as `Authorization: Bearer TOKEN`.";

/** Throws 409 with the refusals as data, for conflicts with the current state. */
export function refuse(refusals: readonly Refusal[]): never {
  throw refusedWith("CONFLICT", refusals);
}

/** Throws 422 with the refusals as data, for invalid input. */
export function refuseInput(refusals: readonly Refusal[]): never {
  throw refusedWith("UNPROCESSABLE_CONTENT", refusals);
}

/** Throws 404 with a message that names the missing object and the fix. */
export function notFound(what: string, fix: string, similar: readonly string[] = []): never {
  const message = `${what} was not found. ${didYouMean(similar) ?? fix}`;
  throw Object.assign(new TRPCError({ code: "NOT_FOUND", message }), similar.length > 0 && { similar });
}
