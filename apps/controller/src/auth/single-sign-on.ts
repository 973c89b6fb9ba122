/** The way to the provider and back. Both are pages that a browser opens, so a failure leads to the sign-in page, which tells it. */
import { setTimeout as sleep } from "node:timers/promises";
import { type Grant, grantText, type Provider } from "@bulkhead/core/people";
import { deedOf } from "../audit.ts";
import { followGroups } from "../services/person-roles.ts";
import type { AuthRequest } from "./answer.ts";
import { basePath, peerHeader } from "./library.ts";
import { ProviderProblem, providerWaitMs } from "./provider.ts";
import { type Identity, providerClient, providerId } from "./provider-client.ts";
import { type AuthParts, sessionSetBy } from "./sessions.ts";

export const leavePath = `${basePath}/${providerId}`;
export const returnPath = `${basePath}/callback/${providerId}`;

export async function singleSignOn(parts: AuthParts, request: AuthRequest): Promise<Response> {
  const { db, clock } = parts;
  const { url, headers } = request;
  const provider = await db.people.provider();
  if (!provider) return backToSignIn("This controller has no single sign-on.");
  const seen: { who?: Identity } = {};
  const deed = (outcome: "done" | "refused", id: string, more: object) => {
    const name = seen.who?.email ?? "nobody";
    const detail = { from: headers.get(peerHeader), by: "single sign-on", ...more };
    return deedOf(
      { kind: "user", id, name },
      { at: clock.nowMs(), action: "session.sign-in", object: { kind: "session", name }, outcome, detail },
    );
  };
  try {
    const handle = await providerClient(parts, {
      provider,
      isAgain: url.searchParams.has("again"),
      admit(identity) {
        seen.who = identity;
        return admit(parts, provider, identity);
      },
    });
    if (url.pathname === leavePath) return await leave(handle, new URL(url.search, parts.publicUrl ?? url));
    const response = await Promise.race([
      handle(new Request(url, { headers })),
      sleep(2 * providerWaitMs, null, { ref: false }),
    ]);
    if (!response) throw new ProviderProblem("The provider does not answer. Try again when it is back.");
    const session = await sessionSetBy(parts, response);
    const { who } = seen;
    if (!session || !who)
      throw new ProviderProblem(whyNot(new URL(response.headers.get("location") ?? "", url)));
    if (who.provedAt !== null) await db.sessions.prove(session.id, who.provedAt);
    await db.change(async (tx) => {
      const { person } = session;
      await tx.people.locked();
      await tx.people.setGroups(person.id, who.groups);
      await tx.people.signedIn(person.id, clock.nowMs());
      await tx.people.dropLink(person.email);
      // Read again: an admin may have changed the roles meanwhile.
      const grant = await followGroups(
        tx,
        { ...person, groups: who.groups },
        { provider: await tx.people.provider(), at: clock.nowMs() },
      );
      tx.audit.append(deed(grant ? "done" : "refused", person.id, grant ? { role: grantText(grant) } : {}));
    });
    return response;
  } catch (error) {
    if (!(error instanceof ProviderProblem)) throw error;
    const groups = seen.who ? { groups: seen.who.groups.slice(0, 100) } : {};
    await db.audit.append(deed("refused", seen.who?.userId ?? "unknown", { why: error.message, ...groups }));
    return backToSignIn(error.message);
  }
}

async function leave(handle: (request: Request) => Promise<Response>, url: URL): Promise<Response> {
  const next = URL.parse(url.searchParams.get("next") ?? "/", url.origin);
  const response = await handle(
    new Request(new URL(`${basePath}/sign-in/social`, url), {
      method: "POST",
      headers: { "content-type": "application/json", origin: url.origin },
      body: JSON.stringify({
        provider: providerId,
        callbackURL: next?.href.startsWith(`${url.origin}/`) ? next.href : "/",
      }),
    }),
  );
  return response.ok ? new Response(null, { status: 302, headers: response.headers }) : response;
}

async function admit(
  { db, clock }: AuthParts,
  provider: Provider,
  { userId, email, groups, grant }: Identity,
): Promise<Grant> {
  const people = await db.people.list();
  const known = people.find(({ id }) => id === userId);
  if (known?.isBlocked)
    throw new ProviderProblem("An admin has ended your access. Ask for it to be allowed again.");
  if (!grant) {
    if (known)
      await db.change((tx) => followGroups(tx, { ...known, groups }, { provider, at: clock.nowMs() }));
    throw new ProviderProblem(
      groups.length === 0
        ? `The provider names no group of ${email} in the claim "${provider.groupsClaim}". An admin should check your groups, the claim and the scopes.`
        : `No group of ${email} has a role in Bulkhead. Ask an admin.`,
    );
  }
  // At many providers people choose their own address: it must not open the account of somebody else.
  if (people.some((person) => person.email === email && person !== known))
    throw new ProviderProblem(
      `${email} already has another account here. Sign in with that, or ask an admin to remove it.`,
    );
  return grant;
}

function whyNot({ searchParams }: URL): string {
  const code = searchParams.get("error") ?? "no reason";
  if (code.startsWith("state_")) return "This sign-in took too long, or began in another browser. Try again.";
  return `Single sign-on has failed: ${(searchParams.get("error_description") ?? code).slice(0, 200)}`;
}

/** By a cookie: if the words stood in the address, any link could put its own on the sign-in page. */
export function backToSignIn(problem: string): Response {
  const cookie = `bulkhead.problem=${encodeURIComponent(problem.replace(/\p{Cs}/gu, ""))}; Path=/; Max-Age=60; SameSite=Lax`;
  return new Response(null, { status: 302, headers: { location: "/sign-in", "set-cookie": cookie } });
}
