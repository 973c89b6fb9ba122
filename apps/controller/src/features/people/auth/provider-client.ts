/**
 * The OAuth client, built on better-auth: state, PKCE, code exchange, account and session. It is created per request, so that settings
 * apply immediately on every controller and an unreachable provider blocks nothing else.
 */

import { getOwn } from "@bulkhead/core/fleet";
import { type Grant, grantOfGroups, groupsIn, hasGroupsOverage, type Provider } from "@bulkhead/core/people";
import { grantColumns } from "@bulkhead/db";
import { type AuthContext, betterAuth } from "better-auth";
import { genericOAuth } from "better-auth/plugins/generic-oauth";
import type { JWTPayload } from "jose";
import { type AuthOptions, commonOptions } from "./better-auth-options.ts";
import { discover, exchangeCode, lineOf, ProviderProblem, readIdToken, withUserInfo } from "./provider.ts";

export const providerId = "sso";

/** The person that the provider authenticated. */
export interface Identity {
  /** Null on the first sign-in. */
  userId: string | null;
  email: string;
  /** Null if the claim is missing. */
  groups: string[] | null;
  /** The claim is missing because the person has too many groups. */
  isOverage: boolean;
  grant: Grant | null;
  /** When the person last authenticated at the provider, by the controller's clock; null if it is not reported. */
  provedAt: number | null;
}

interface ClientOptions {
  provider: Provider;
  /** Forces a new login at the provider, even if it has a session. */
  isAgain: boolean;
  /** Throws if the person is not allowed to sign in. */
  admit(identity: Identity): Promise<Grant>;
}

export async function providerClient(
  options: AuthOptions,
  { provider, isAgain, admit }: ClientOptions,
): Promise<(request: Request) => Promise<Response>> {
  const { clock, log } = options;
  const { found, aheadMs } = await discover(provider.issuer, clock.nowMs());
  let verified: JWTPayload | null = null;
  let columns = {};
  /** Kept here because better-auth would replace it with a generic error code. */
  let problem: Error | null = null;
  const keep = (error: Error) => {
    problem = error;
    return null;
  };

  async function userOf(accessToken: string) {
    if (!verified)
      throw new ProviderProblem(
        "The provider sent no ID token. Ask an admin to check the client settings at the provider.",
      );
    const { groupsClaim } = provider;
    const isOverage = hasGroupsOverage(verified, groupsClaim);
    const isWhole = isOverage || (verified["email"] && groupsIn(verified, groupsClaim)?.length);
    const claims = isWhole ? verified : await withUserInfo(verified, found, accessToken);
    const email = emailIn(claims);
    const id = `${found.issuer} ${claims.sub}`;
    const account = await context.internalAdapter.findAccountByKey({ providerId, accountId: id });
    const groups = groupsIn(claims, groupsClaim);
    // By the provider's clock. Entra ID backdates `iat`, but not `auth_time`.
    const providerNow = Math.max((verified.iat ?? 0) * 1000, clock.nowMs() + aheadMs);
    const signedInAt = verified["auth_time"];
    const provedAt =
      typeof signedInAt === "number" ? clock.nowMs() - Math.max(0, providerNow - signedInAt * 1000) : null;
    const grant = await admit({
      userId: account?.userId ?? null,
      email,
      groups,
      isOverage: hasGroupsOverage(claims, groupsClaim),
      grant: grantOfGroups(provider.groups, groups ?? []),
      provedAt,
    });
    columns = { ...grantColumns(grant), groups: JSON.stringify(groups) };
    return { id, email, name: lineOf(claims["name"]) || email, emailVerified: false };
  }

  const withoutTokens = async () => ({ data: { accessToken: null, refreshToken: null, idToken: null } });
  const library = betterAuth({
    ...commonOptions(options),
    rateLimit: { enabled: false },
    logger: {
      level: "error",
      log: (_level, message, err: unknown) => log.warn({ part: "single sign-on", err }, message),
    },
    account: { accountLinking: { enabled: false }, updateAccountOnSignIn: false },
    databaseHooks: {
      user: { create: { before: async () => ({ data: columns }) } },
      account: { create: { before: withoutTokens } },
    },
    plugins: [
      genericOAuth({
        config: [
          {
            providerId,
            clientId: provider.clientId,
            authorizationUrl: found.authorization_endpoint,
            getToken: (code) =>
              exchangeCode(code, { found, provider }).catch((error: Error) => {
                keep(error);
                throw error;
              }),
            scopes: [...new Set(["openid", ...provider.scopes.split(/[ ,]+/)])],
            ...(isAgain ? { prompt: "login", authorizationUrlParams: { max_age: "0" } } : {}),
            overrideUserInfo: true,
            getUserInfo: ({ accessToken = "" }) => userOf(accessToken).catch(keep),
          },
        ],
      }),
    ],
  });
  const context: Pick<AuthContext, "internalAdapter" | "socialProviders"> = await library.$context;
  for (const each of context.socialProviders) {
    each.issuer = found.issuer;
    each.requiresIdTokenNonce = true;
    each.idToken = {
      async verify(token, nonce) {
        verified = await readIdToken(token, { found, aheadMs, provider, now: clock.nowMs() }).catch(keep);
        return verified !== null && verified["nonce"] === nonce;
      },
    };
  }
  return async (request) => {
    const response = await library.handler(request);
    if (problem) throw problem;
    return response;
  };
}

/** Only a label: the account is found by `sub`. Entra ID sends no `email` for an account without a mailbox. */
function emailIn(claims: JWTPayload): string {
  const email = ["email", "preferred_username", "upn"]
    .map((name) => lineOf(getOwn(claims, name)).toLowerCase())
    .find((value) => value.includes("@"));
  if (email !== undefined) return email;
  throw new ProviderProblem(
    "The provider sent no email address and no user name in that form. Ask an admin to check your account at the provider, and the email and profile scopes.",
  );
}
