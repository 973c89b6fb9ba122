/**
 * Every credential belongs to the person who issued it, also if they used an API token to do so. Invitations, password reset links and
 * enrollment tokens stay valid only while their issuer could issue them again.
 */

import { type Actor, type CredentialsContext, forbid } from "@bulkhead/api";
import { createRefusal } from "@bulkhead/core/fleet";
import {
  allows,
  type Credential,
  type CredentialKind,
  credentialKinds,
  type Grant,
  issuerText,
} from "@bulkhead/core/people";
import type { ApiTokenRow, Db, Issuer, OneTimeCredential, PersonRow, Tx } from "@bulkhead/db";
import type { Clock } from "@bulkhead/runtime";
import { type AuditEntry, eventBy, systemEvent } from "../../base/audit-events.ts";

export interface CredentialsOptions {
  db: Pick<Db, "change" | "people" | "apiTokens" | "oneTimeCredentials">;
  clock: Clock;
}

/** Everyone who can be an issuer. */
interface Accounts {
  people: readonly PersonRow[];
  tokens: readonly ApiTokenRow[];
}

export function credentialsService(options: CredentialsOptions): CredentialsContext {
  const { db, clock } = options;
  return {
    list: () => listCredentials(options),
    async revoke(actor, id) {
      const missing = {
        missing: `Credential ${id}`,
        fix: 'It may have been used or expired. List them with "bulkhead credentials".',
      };
      const credential = (await listCredentials(options)).find((each) => each.id === id);
      if (!credential) return missing;
      const at = clock.nowMs();
      const isRevoked = await db.change(async (tx) => {
        if (credential.kind === "api-token") return await revokeApiToken(tx, actor, { id, at });
        const row = (await tx.oneTimeCredentials.open(at)).find((each) => credentialId(each) === id);
        const isDone = row !== undefined && (await tx.oneTimeCredentials.revoke(row, at));
        const entry = revocation(credential, at, { issuedBy: issuerText(credential) });
        tx.audit.append(eventBy(actor, { ...entry, outcome: isDone ? "done" : "failed" }));
        return isDone;
      });
      return isRevoked ? credential : missing;
    },
  };
}

/** Newest first. */
export async function listCredentials({ db, clock }: CredentialsOptions): Promise<Credential[]> {
  const now = clock.nowMs();
  const [open, people, tokens] = await Promise.all([
    db.oneTimeCredentials.open(now),
    db.people.list(),
    db.apiTokens.list(),
  ]);
  const oneTime = open.map((row): Credential => {
    const { kind, subject, enrolled, grant, issuedAt, expiresAt } = row;
    const token = tokens.find(({ id }) => id === row.issuerTokenId)?.name ?? null;
    const issuer = { email: emailOf(row.issuerUserId, people), token };
    return {
      id: credentialId(row),
      kind,
      subject,
      ...(enrolled && { enrolled }),
      grant,
      issuer,
      issuedAt,
      expiresAt,
    };
  });
  const apiTokens = tokens
    .filter(({ expiresAt }) => expiresAt === null || expiresAt > now)
    .map((token): Credential => {
      const { id, name: subject, role, clusters, createdAt: issuedAt, expiresAt } = token;
      const issuer = apiTokenIssuer(token, people);
      return { id, kind: "api-token", subject, grant: { role, clusters }, issuer, issuedAt, expiresAt };
    });
  return [...oneTime, ...apiTokens].sort((one, other) => (other.issuedAt ?? 0) - (one.issuedAt ?? 0));
}

export function apiTokenIssuer(
  { userId, createdBy }: ApiTokenRow,
  people: readonly PersonRow[],
): Credential["issuer"] {
  // A token that belongs to no person was created by the controller or with another such token.
  return {
    email: emailOf(userId, people),
    token: userId === null && createdBy !== "controller" ? createdBy : null,
  };
}

const emailOf = (userId: string | null, people: readonly PersonRow[]): string | null =>
  people.find(({ id }) => id === userId)?.email ?? null;

/** The start of the hash of a random secret, which reveals nothing about the secret. */
export const credentialId = ({ tokenHash }: Pick<OneTimeCredential, "tokenHash">): string =>
  tokenHash.slice(0, 12);

/**
 * Call this in the transaction that stores a new credential. Throws 403 if the caller lost the permission during the request.
 * `accessEndsAt`: when the caller's API token expires; Infinity if never.
 */
export async function admitIssuer(
  tx: Tx,
  actor: Actor,
  kind: CredentialKind,
): Promise<{ issuer: Issuer; accessEndsAt: number }> {
  const accounts = await lockAccounts(tx);
  const token = accounts.tokens.find(({ id }) => id === actor.id);
  const issuer =
    actor.kind === "user"
      ? { issuerUserId: actor.id, issuerTokenId: null }
      : { issuerUserId: token?.userId ?? null, issuerTokenId: actor.id };
  if (!mayIssue(accounts, issuer, kind))
    forbid(
      createRefusal("B-role", [], {
        message: `The ${credentialKinds[kind].title} was not created`,
        reason: "Your role or access changed during the request.",
        fix: "Ask an admin.",
      }),
    );
  return { issuer, accessEndsAt: token?.expiresAt ?? Number.POSITIVE_INFINITY };
}

/** Call this after every change that can take a permission from a person or an API token. */
export async function revokeOrphans(tx: Tx, at: number): Promise<void> {
  const accounts = await lockAccounts(tx);
  const why = "its issuer lost access or the admin role";
  for (const row of await tx.oneTimeCredentials.open(at)) {
    if (mayIssue(accounts, row, row.kind) || !(await tx.oneTimeCredentials.revoke(row, at))) continue;
    tx.audit.append(systemEvent(revocation({ ...row, id: credentialId(row) }, at, { why })));
  }
}

/** API tokens that were created with it stay: that is how scripts rotate their token. False if there is no such token. */
export async function revokeApiToken(
  tx: Tx,
  actor: Actor,
  { id, at }: { id: string; at: number },
): Promise<boolean> {
  await tx.people.locked();
  const token = (await tx.apiTokens.list()).find((each) => each.id === id);
  const isRevoked = await tx.apiTokens.revoke(id);
  const object = { kind: "api-token", name: token?.name ?? id };
  tx.audit.append(
    eventBy(actor, {
      at,
      action: "token.revoke",
      object,
      outcome: isRevoked ? "done" : "failed",
      detail: { id },
    }),
  );
  await revokeOrphans(tx, at);
  return isRevoked;
}

/** The lock orders issuing and revoking: a credential is either refused, or seen and revoked. */
async function lockAccounts(tx: Tx): Promise<Accounts> {
  return { people: await tx.people.locked(), tokens: await tx.apiTokens.list() };
}

function mayIssue(
  { people, tokens }: Accounts,
  { issuerUserId, issuerTokenId }: Issuer,
  kind: CredentialKind,
): boolean {
  const isAllowed = (grant: Grant | undefined) =>
    grant !== undefined && allows(grant, credentialKinds[kind].needs);
  const person = activePerson(people, issuerUserId);
  const token = tokens.find(({ id }) => id === issuerTokenId);
  return (issuerUserId === null || isAllowed(person)) && (issuerTokenId === null || isAllowed(token));
}

function activePerson(people: readonly PersonRow[], userId: string | null): PersonRow | undefined {
  return people.find(({ id, isBlocked, isSuspended }) => id === userId && !isBlocked && !isSuspended);
}

/** The role of someone who made a request earlier. Null if that person or token has lost access since. */
export async function currentGrant({ db, clock }: CredentialsOptions, actor: Actor): Promise<Grant | null> {
  const people = await db.people.list();
  if (actor.kind === "user") return activePerson(people, actor.id) ?? null;
  const token = await db.apiTokens.get(actor.id);
  if (!token || (token.expiresAt !== null && token.expiresAt <= clock.nowMs())) return null;
  return token.userId === null || activePerson(people, token.userId) ? token : null;
}

function revocation(
  { id, kind, subject, enrolled }: Pick<Credential, "id" | "kind" | "subject" | "enrolled">,
  at: number,
  detail: Record<string, string>,
): AuditEntry {
  const object = enrolled
    ? { kind, name: id }
    : { kind: kind === "enrolment-token" ? "node" : "user", name: subject };
  return { at, action: "credential.revoke", object, outcome: "done", detail: { kind, ...detail } };
}
