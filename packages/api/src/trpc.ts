/**
 * The one tRPC instance and the two ways to begin a procedure: for everybody, or for who has a permission. Access is decided here, in the procedure layer, so
 * that no transport (HTTP, unix socket, caller in a test) can go round it.
 *
 * How refusals travel: a plan that is refused is an answer (`PlanView.report.refusals`), a command that is
 * refused is an answer per node (`CommandOutcome.refusal`). Every other refusal is an error with HTTP status
 * 409 (clash with the present state) or 422 (the input itself), whose `data.refusals` lists them.
 */
import type { Refusal } from "@bulkhead/core/fleet";
import { grantText, may, owedRefusals, type Permission, refuseRole } from "@bulkhead/core/people";
import { initTRPC, TRPCError } from "@trpc/server";
import type { ApiContext, Caller } from "./context.ts";
import { endsService } from "./grave-acts.ts";
import { limitedServices, reachOf } from "./limits/reach.ts";
import { maskedServices } from "./masked-services.ts";
import { forbid, RefusalError } from "./refusal-error.ts";
import { transformer } from "./transformer.ts";

/** Who may call a procedure: everybody, or who has the permission. Every procedure carries one in its meta. */
type AccessRule = "public" | Permission;

const t = initTRPC
  .context<ApiContext>()
  .meta<{ access: AccessRule }>()
  .create({
    transformer,
    sse: { ping: { enabled: true, intervalMs: 2_000 }, client: { reconnectAfterInactivityMs: 6_000 } },
    errorFormatter({ shape, error, ctx }) {
      const refusals = error.cause instanceof RefusalError ? [...error.cause.refusals] : [];
      // A stack trace is for the log of the controller, never for a browser.
      const { stack: _stack, ...data } = shape.data;
      const isInternal = error.code === "INTERNAL_SERVER_ERROR";
      const cause = isInternal ? ctx?.whyUnavailable?.() : null;
      const message = isInternal ? (cause ?? internalMessage) : shape.message;
      const status = cause ? { code: "SERVICE_UNAVAILABLE" as const, httpStatus: 503 } : {};
      return { ...shape, message, data: { ...data, ...status, refusals } };
    },
  });

const internalMessage =
  "The controller failed to answer. Its log names the cause; try again, and report it if it persists.";

export const router = t.router;
export const createCallerFactory = t.createCallerFactory;

/** Only for who cannot sign in yet: at the first start, and with a one-time link. */
export const publicProcedure = t.procedure.meta({ access: "public" });

/** Everything else: 401 without an actor, 403 for a role that may not. A refused act is written to the audit log, a refused look is not. */
export function needs(permission: Permission) {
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
        // Who lacks a second factor must still learn that, and set one up.
        const owes = path.startsWith("session.") ? undefined : caller.owes;
        const refusal = refuseRole({ ...caller, owes }, permission, reachOf(path));
        if (refusal) forbid(refusal);
        if (grantText(caller) !== grantText(actor)) forbid(changedRole(caller));
      };
      admit(actor);
      const { clusters } = actor;
      const services =
        clusters === null ? ctx : limitedServices(ctx, clusters, { path, input: await getRawInput() });
      // A new token or account would be a way round the question.
      const isAsked = type === "mutation" && actor.owes === "proof";
      if (isAsked && (permission === "people" || (await endsService(ctx, path, await getRawInput()))))
        forbid(owedRefusals.proof);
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

/** All answers of a batch are serialized at once, on the event loop. */
const batchSizeMax = 16_000_000;

function countInBatch(batch: { size: number }, answer: unknown): void {
  if (batch.size > batchSizeMax)
    throw new TRPCError({
      code: "PAYLOAD_TOO_LARGE",
      message: "The answers of this batch are larger than 16 MB. Send this call in a request of its own.",
    });
  batch.size += JSON.stringify(answer ?? null).length;
}

function signedIn(actor: Caller | null): Caller {
  if (!actor) throw new TRPCError({ code: "UNAUTHORIZED", message: signInFirst });
  return actor;
}

function changedRole(caller: Caller): Refusal {
  return {
    rule: "B-role",
    severity: "error",
    objects: [],
    message: `Your role is now ${grantText(caller)}`,
    reason: "This stream was opened with another one.",
    cure: "Open it again.",
  };
}

/** A stream could otherwise go on for days after the access of its reader has ended or changed. */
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

export const signInFirst = "Sign in, or send a valid API token as `Authorization: Bearer TOKEN`.";

/** Throws 409 with the refusals as data. Use for clashes with the present state. */
export function refuse(refusals: readonly Refusal[]): never {
  throw new TRPCError({ code: "CONFLICT", ...refusedOptions(refusals) });
}

/** Throws 422 with the refusals as data. Use when the input itself cannot be accepted. */
export function refuseInput(refusals: readonly Refusal[]): never {
  throw new TRPCError({ code: "UNPROCESSABLE_CONTENT", ...refusedOptions(refusals) });
}

/** 404 with words that say what was looked for and where to look. */
export function notFound(what: string, cure: string): never {
  throw new TRPCError({ code: "NOT_FOUND", message: `${what} was not found. ${cure}` });
}

function refusedOptions(refusals: readonly Refusal[]) {
  const cause = new RefusalError(refusals);
  return { message: cause.message, cause };
}
