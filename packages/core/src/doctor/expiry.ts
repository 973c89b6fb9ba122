/** Announces the expiry of what the controller, its nodes and its scripts authenticate with. */
import { createProblem, type Place, type Problem } from "../problems/index.ts";

const dayMs = 86_400_000;

const leadDays = { witness: 180, authority: 180, certificate: 21, token: 14 };

export interface Credential {
  kind: keyof typeof leadDays;
  /** Unique within its kind and place. */
  id: string;
  name: string;
  place: Place;
  /** Null if it is unknown. */
  issuedAt: number | null;
  expiresAt: number;
}

/** A short-lived credential is renewed by a program, which gets three quarters of its lifetime for that. */
export function expiryProblems(credentials: readonly Credential[], now: number): Problem[] {
  return credentials.flatMap(({ kind, id, name, place, issuedAt, expiresAt }) => {
    const since = expiresAt - Math.min(leadDays[kind] * dayMs, (expiresAt - (issuedAt ?? 0)) / 4);
    if (now < since) return [];
    return createProblem("credential-expiring", place, {
      key: `expiry ${kind} ${id}`,
      severity: now < expiresAt ? "warn" : "error",
      args: { kind, name, expiresAt, isExpired: now >= expiresAt },
      since,
    });
  });
}

/** A token that lives for days is meant to expire, and so is one that nothing has used for a week. */
export function isTokenRelied(
  { createdAt, lastUsedAt, expiresAt }: { createdAt: number; lastUsedAt: number | null; expiresAt: number },
  now: number,
): boolean {
  return now < expiresAt && expiresAt - createdAt >= 28 * dayMs && now - (lastUsedAt ?? 0) < 7 * dayMs;
}
