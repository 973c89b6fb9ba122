/** Sign-in. There is no public sign-up: accounts come from one-time links and single sign-on. */
import type { Caller } from "@bulkhead/api";
import type { Grant } from "@bulkhead/core/people";
import { grantColumns } from "@bulkhead/db";
import { AttemptLimit } from "../../../base/attempt-limit.ts";
import { peerHeader } from "../../../base/http-requests.ts";
import { type AuthOptions, createBetterAuth } from "./better-auth-options.ts";
import { type AuthRequest, handleAuthRequest } from "./handle-request.ts";
import { sessionOf } from "./sessions.ts";
import { backToSignIn, callbackPath, redirectPath, singleSignOn } from "./single-sign-on.ts";

interface NewUser extends Grant {
  id?: string;
  name: string;
  email: string;
  password: string;
}

/** The console's users and sessions. */
export interface Auth {
  handler(request: AuthRequest): Promise<Response>;
  actorOf(headers: Headers): Promise<Caller | null>;
  createUser(user: NewUser): Promise<{ id: string }>;
  /** Also revokes all of the person's sessions. */
  setPassword(userId: string, password: string): Promise<void>;
}

export function createAuth(options: AuthOptions): Auth {
  const auth = createBetterAuth(options);
  const parts = { ...options, library: auth };
  // Rate-limited, because each visit causes a request to the provider.
  const visits = new AttemptLimit(options.clock, { attempts: 120, windowMs: 60_000 });
  return {
    async handler(request) {
      if (![redirectPath, callbackPath].includes(request.url.pathname))
        return await handleAuthRequest(parts, request);
      if (visits.allows(request.headers.get(peerHeader) ?? "")) return await singleSignOn(parts, request);
      return backToSignIn("Too many attempts. Wait a minute, then try again.");
    },
    async actorOf(headers) {
      const session = await sessionOf(parts, headers);
      if (!session) return null;
      const { id, name, role, clusters } = session.person;
      return { kind: "user", id, name, role, clusters, ...(session.owes ? { owes: session.owes } : {}) };
    },
    async createUser({ id, name, email, password, ...grant }) {
      const context = await auth.$context;
      const hash = await context.password.hash(password);
      const user = await context.internalAdapter.createUser(
        { ...(id && { id }), name, email, ...grantColumns(grant), emailVerified: false },
        { method: "email-password" },
      );
      await context.internalAdapter.linkAccount({
        userId: user.id,
        providerId: "credential",
        accountId: user.id,
        password: hash,
      });
      return { id: user.id };
    },
    async setPassword(userId, password) {
      const context = await auth.$context;
      await context.internalAdapter.updatePassword(userId, await context.password.hash(password));
      await context.internalAdapter.deleteUserSessions(userId);
    },
  };
}
