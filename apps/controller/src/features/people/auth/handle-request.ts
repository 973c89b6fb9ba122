/** Passes a request to better-auth, and adds reauthentication, single-use codes and audit events. */
import { authStepRefusals } from "@bulkhead/core/people";
import { type PersonRow, type SessionRow, sha256 } from "@bulkhead/db";
import { peerHeader } from "../../../base/http-requests.ts";
import { basePath } from "./better-auth-options.ts";
import { type AuthParts, hasFactor, type Session, sessionOf, sessionSetBy } from "./sessions.ts";
import { firstCode, isBlockedPath, type Step, steps } from "./steps.ts";

export interface AuthRequest {
  url: URL;
  method: string;
  headers: Headers;
  body: Record<string, unknown> | null;
}

interface Attempt {
  request: AuthRequest;
  step: Step;
  before: Session | null;
  /** The session's person, or the one being asked for a code. */
  person: PersonRow | null;
}

/** A TOTP code is also accepted for 30 seconds before and after its own period. */
const codeLifetimeMs = 2 * 60_000;
const wrongCodesMax = 5;

export async function handleAuthRequest(parts: AuthParts, request: AuthRequest): Promise<Response> {
  const { db, clock, library } = parts;
  const path = request.url.pathname.slice(basePath.length);
  if (isBlockedPath(path)) return refuse(404, "NOT_FOUND", "Not found.");
  const before = await sessionOf(parts, request.headers);
  const isAppCode = path === "/two-factor/verify-totp";
  const step = isAppCode && before && !before.person.hasApp ? firstCode : (steps[path] ?? {});
  const person = before?.person ?? (takesCode(step) ? await challenged(parts, request) : null);
  const attempt = { request, step, before, person };
  const refusal = refusalOf(attempt);
  if (refusal) return refusal;
  if (isAppCode || path === "/device/code") await db.sessions.forgetExpired(clock.nowMs());
  const code = isAppCode ? sha256(JSON.stringify([person?.id, request.body?.["code"]])) : null;
  if (code && (await db.sessions.isSpent(code))) return usedCode();

  const response = await library.handler(forwardedRequest(attempt));
  // Rate-limited requests are not audited, so that the log cannot be flooded.
  if (!step.action || request.method !== "POST" || response.status === 429) return response;
  if (!response.ok) {
    if (before && takesCode(step)) await db.sessions.countWrongCode(before.id, wrongCodesMax);
    if (step.by !== "browser" && (step.by || before)) await record(parts, attempt, null);
    return response;
  }
  let made = await sessionSetBy(parts, response);
  // Reauthentication keeps the existing session. With a second one, signing out would leave the first open.
  if (made && step.by === "passkey" && made.person.id === before?.person.id) {
    await db.sessions.end(made.id);
    response.headers.delete("set-cookie");
    made = null;
  }
  if (code && !(await db.sessions.spend(code, clock.nowMs() + codeLifetimeMs))) {
    if (made && !before) await db.sessions.end(made.id);
    return usedCode();
  }
  // A correct password creates no session while a second factor is pending.
  const after = made ?? (step.by === "password" ? null : before);
  if (after) {
    await recordVerification(parts, attempt, after);
    await record(parts, attempt, after.person);
  }
  return response;
}

const takesCode = ({ by }: Step): boolean => by === "authenticator app" || by === "recovery code";
const refuse = (status: number, code: string, message: string): Response =>
  Response.json({ code, message }, { status });
const usedCode = (): Response =>
  refuse(401, "USED_CODE", "This code was already used. Wait for the next one.");

async function challenged({ db }: AuthParts, { headers }: AuthRequest): Promise<PersonRow | null> {
  // With two such cookies, better-auth might read a different one than we do.
  const [cookie, ...others] = (headers.get("cookie") ?? "")
    .split(";")
    .filter((each) => each.includes("two_factor"));
  const identifier = /=(2fa-[\w-]+)\./.exec(cookie ?? "")?.[1];
  return identifier === undefined || others.length > 0 ? null : await db.sessions.challenged(identifier);
}

function refusalOf({ step, before, person }: Attempt): Response | null {
  if (takesCode(step) ? !person?.hasApp : step.needs && !before)
    return refuse(401, "SIGNED_OUT", "This sign-in has expired. Sign in again.");
  if (!step.needs || !before) return null;
  if (step.needs === "local" && before.person.groups !== null)
    return refuse(
      403,
      "B-provider-person",
      "You use single sign-on. Set up your second factor at the provider.",
    );
  if (before.owes === null || (before.owes === "factor" && step.needs === "local")) return null;
  const { rule, message, cure } = authStepRefusals[before.owes];
  return refuse(403, rule, `${message}. ${cure}`);
}

function forwardedRequest({ request: { url, method, headers, body }, step: { fields } }: Attempt): Request {
  const kept = body && fields ? Object.fromEntries(fields.map((name) => [name, body[name]])) : body;
  return new Request(url, { method, headers, ...(kept ? { body: JSON.stringify(kept) } : {}) });
}

async function recordVerification(
  { db, clock }: AuthParts,
  { step, before }: Attempt,
  after: SessionRow,
): Promise<void> {
  if (step.by === "password") return;
  const isAdded = step.action === "factor.add";
  // Some changes give the session a new ID.
  const provedAt = step.by || isAdded ? clock.nowMs() : before?.provedAt;
  if (provedAt) await db.sessions.prove(after.id, provedAt);
  if (isAdded && before && !hasFactor(before.person)) await db.sessions.keepOnly(after);
}

/** `done` is the person for whom the attempt succeeded; null if it was refused. */
async function record(
  { db, clock }: AuthParts,
  { request, step, before, person }: Attempt,
  done: PersonRow | null,
): Promise<void> {
  const { by, factor, action = "" } = step;
  const who = done ?? (by === "password" ? null : person);
  const isConfirmation =
    by !== undefined && by !== "password" && before !== null && before.person.id === who?.id;
  const isSignIn = by !== undefined && !isConfirmation;
  const typed = request.body?.["email"];
  const name =
    (isSignIn ? who?.email : who?.name) ?? (typeof typed === "string" ? typed.slice(0, 200) : "nobody");
  const at = clock.nowMs();
  await db.change(async (tx) => {
    // For single sign-on accounts, only a sign-in at the provider counts.
    if (isSignIn && done?.groups === null) await tx.people.signedIn(done.id, at);
    tx.audit.append({
      at,
      actor: { kind: "user", id: who?.id ?? "unknown", name },
      action: isConfirmation ? "session.confirm" : action,
      object:
        who && action.startsWith("factor.") ? { kind: "user", name: who.email } : { kind: "session", name },
      outcome: done ? "done" : "refused",
      detail: {
        from: request.headers.get(peerHeader),
        ...(by ? { by } : {}),
        ...(factor ? { factor } : {}),
        ...(isSignIn && who ? { person: who.name } : {}),
      },
    });
  });
}
