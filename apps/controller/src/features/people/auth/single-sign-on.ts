/** The redirect to the identity provider and its callback. A browser opens both, so errors are shown on the sign-in page. */
import { setTimeout as sleep } from "node:timers/promises";
import { type Grant, grantText, type Provider } from "@bulkhead/core/people";
import type { PersonRow } from "@bulkhead/db";
import { eventBy, systemEvent } from "../../../base/audit-events.ts";
import { peerHeader } from "../../../base/http-requests.ts";
import { revokeOrphans } from "../credentials.ts";
import { syncRoleFromGroups } from "../person-roles.ts";
import { basePath } from "./better-auth-options.ts";
import type { AuthRequest } from "./handle-request.ts";
import { ProviderProblem, providerTimeoutMs } from "./provider.ts";
import { type Identity, providerClient, providerId } from "./provider-client.ts";
import { type AuthParts, sessionSetBy } from "./sessions.ts";

export const redirectPath = `${basePath}/${providerId}`;
export const callbackPath = `${basePath}/callback/${providerId}`;

export async function singleSignOn(parts: AuthParts, request: AuthRequest): Promise<Response> {
  const { db, clock } = parts;
  const { url, headers } = request;
  const provider = await db.people.provider();
  if (!provider) return backToSignIn("Single sign-on is not configured on this controller.");
  const seen: { who?: Identity } = {};
  const entry = (outcome: "done" | "refused", id: string, more: object) => {
    const name = seen.who?.email ?? "nobody";
    const detail = { from: headers.get(peerHeader), by: "single sign-on", ...more };
    return eventBy(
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
    if (url.pathname === redirectPath)
      return await redirectToProvider(handle, new URL(url.search, parts.publicUrl ?? url));
    const response = await Promise.race([
      handle(new Request(url, { headers })),
      sleep(2 * providerTimeoutMs, null, { ref: false }),
    ]);
    if (!response) throw new ProviderProblem("The provider is not responding. Try again later.");
    const session = await sessionSetBy(parts, response);
    const { who } = seen;
    if (!session || !who)
      throw new ProviderProblem(callbackError(new URL(response.headers.get("location") ?? "", url)));
    if (who.provedAt !== null) await db.sessions.prove(session.id, who.provedAt);
    await db.change(async (tx) => {
      const { person } = session;
      await tx.people.locked();
      await tx.people.setGroups(person.id, who.groups ?? []);
      await tx.people.signedIn(person.id, clock.nowMs());
      await tx.people.dropLink(person.email);
      // Read again: an admin may have changed the roles meanwhile.
      const grant = await syncRoleFromGroups(
        tx,
        { ...person, groups: who.groups },
        { provider: await tx.people.provider(), at: clock.nowMs() },
      );
      const detail = { person: person.name, ...(grant && { role: grantText(grant) }) };
      tx.audit.append(entry(grant ? "done" : "refused", person.id, detail));
      await revokeOrphans(tx, clock.nowMs());
    });
    return response;
  } catch (error) {
    if (!(error instanceof ProviderProblem)) throw error;
    const groups = seen.who?.groups ? { groups: seen.who.groups.slice(0, 100) } : {};
    await db.audit.append(entry("refused", seen.who?.userId ?? "unknown", { why: error.message, ...groups }));
    return backToSignIn(error.message);
  }
}

async function redirectToProvider(
  handle: (request: Request) => Promise<Response>,
  url: URL,
): Promise<Response> {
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
  parts: AuthParts,
  provider: Provider,
  { userId, email, groups, isOverage, grant }: Identity,
): Promise<Grant> {
  const people = await parts.db.people.list();
  const known = people.find(({ id }) => id === userId);
  if (known?.isBlocked)
    throw new ProviderProblem("An admin has revoked your access. Ask an admin to restore it.");
  if (isOverage)
    throw new ProviderProblem(
      `${email} is in too many groups for the provider to list them (Entra ID: more than 200). An admin should limit the groups claim to "Groups assigned to the application", or use app roles.`,
    );
  if (!grant) {
    if (known) await loseAccess(parts, known, { provider, groups });
    throw new ProviderProblem(
      groups?.length
        ? `None of the groups of ${email} has a role in Bulkhead. Ask an admin.`
        : `The provider lists no groups for ${email} in the claim "${provider.groupsClaim}". Ask an admin to check your groups, the claim and the scopes.`,
    );
  }
  // Many providers let users choose their address, so it must not give access to another person's account.
  if (people.some((person) => person.email === email && person !== known))
    throw new ProviderProblem(
      `${email} already has another account here. Sign in with that, or ask an admin to remove it.`,
    );
  return grant;
}

/** A missing claim may mean no groups or a misconfigured provider, so it suspends the account and does not delete it. */
function loseAccess(
  { db, clock }: AuthParts,
  person: PersonRow,
  { provider, groups }: { provider: Provider; groups: Identity["groups"] },
): Promise<void> {
  const at = clock.nowMs();
  return db.change(async (tx) => {
    await tx.people.locked();
    if (groups === null) {
      await tx.people.suspend(person.id);
      const object = { kind: "user", name: person.email };
      const detail = { why: `the claim "${provider.groupsClaim}" is missing` };
      tx.audit.append(systemEvent({ at, action: "people.suspend", object, outcome: "done", detail }));
    } else await syncRoleFromGroups(tx, { ...person, groups }, { provider, at });
    await revokeOrphans(tx, at);
  });
}

function callbackError({ searchParams }: URL): string {
  const code = searchParams.get("error") ?? "no reason";
  if (code.startsWith("state_"))
    return "This sign-in took too long or was started in another browser. Try again.";
  return `Single sign-on failed: ${(searchParams.get("error_description") ?? code).slice(0, 200)}`;
}

/** Passes the message in a cookie. In the URL, any link could inject its own text into the sign-in page. */
export function backToSignIn(problem: string): Response {
  const cookie = `bulkhead.problem=${encodeURIComponent(problem.replace(/\p{Cs}/gu, ""))}; Path=/; Max-Age=60; SameSite=Lax`;
  return new Response(null, { status: 302, headers: { location: "/sign-in", "set-cookie": cookie } });
}
