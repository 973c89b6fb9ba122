/** Announces the expiry of what the controller, its nodes and its scripts authenticate with. */
import { createProblem, type Place, type Problem } from "../problems/index.ts";

const dayMs = 86_400_000;

const kinds = {
  witness: {
    leadDays: 180,
    what: (name: string) => `The certificate with which ${name} and its witness authenticate`,
    fix: "Apply the fleet file again as a fleet-wide admin, while both nodes are up. No group restarts.",
  },
  authority: {
    leadDays: 180,
    what: () => "The controller's own certificate authority",
    fix: 'Renew it on the controller and on every node: see "Renew the authority" in the guide to the controller.',
  },
  certificate: {
    leadDays: 21,
    what: () => "The controller's certificate",
    fix: "Replace its file. The controller reloads it within a minute.",
  },
  token: {
    leadDays: 14,
    what: (name: string) => `The API token ${JSON.stringify(name)}`,
    fix: "Give its script a new token, and then revoke this one.",
  },
};

export interface Credential {
  kind: keyof typeof kinds;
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
    const { leadDays, what, fix } = kinds[kind];
    const since = expiresAt - Math.min(leadDays * dayMs, (expiresAt - (issuedAt ?? 0)) / 4);
    if (now < since) return [];
    const day = new Date(expiresAt).toISOString().slice(0, 10);
    return createProblem("credential-expiring", place, {
      key: `expiry ${kind} ${id}`,
      severity: now < expiresAt ? "warn" : "error",
      message: `${what(name)} ${now < expiresAt ? "expires" : "expired"} on ${day}.`,
      fix,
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
