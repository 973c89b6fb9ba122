/** What the procedures about people need. E-mail addresses name people, and those who are invited. */
import type { Refusal } from "@bulkhead/core/fleet";
import type { Credential, FactorRule, Grant, Provider, RoleId } from "@bulkhead/core/people";
import type { Actor, Missing } from "./context.ts";

export interface PersonView extends Grant {
  email: string;
  /** Null = invited, and has not come yet. */
  name: string | null;
  lastSignInAt: number | null;
  /** Until when the invitation is good; null = the person has come. */
  invitedUntil: number | null;
  /** Empty = invited, or blocked. */
  signsInBy: ("password" | "authenticator app" | "passkey" | "single sign-on")[];
  /** The provider would let the person in, but an admin has ended the access. */
  isBlocked: boolean;
  /** The last single sign-on had no groups claim, so sessions and API tokens do not work. */
  isSuspended: boolean;
  /** Who issued the open invitation or password reset link; null = there is none. */
  linkIssuedBy: string | null;
}

/** With what somebody confirms that it is them. */
export interface OwnFactors {
  hasApp: boolean;
  passkeys: { id: string; name: string; createdAt: number }[];
  isRequired: boolean;
  /** Name of the provider; null = the person has a password here. */
  provider: string | null;
}

export interface SignInSettings {
  secondFactor: FactorRule;
  provider: Omit<Provider, "clientSecret"> | null;
  /** To be registered at the provider. */
  redirectUri: string;
}

export interface SignInContext {
  settings(): Promise<SignInSettings>;
  factorsOf(actor: Actor): Promise<OwnFactors>;
  requireFactor(actor: Actor, rule: FactorRule): Promise<void>;
  /** Asks the provider first. Without a secret the stored one stays. Refusal: B-provider. */
  setProvider(
    actor: Actor,
    provider: Omit<Provider, "clientSecret"> & { clientSecret?: string | undefined },
  ): Promise<{ warning: string | null } | { refusals: Refusal[] }>;
  /** All who came by it lose their access. */
  removeProvider(actor: Actor): Promise<void>;
}

/** A link that works once, to be given to the person. */
export interface PersonLink {
  url: string;
  expiresAt: number;
}

export interface CredentialsContext {
  list(): Promise<Credential[]>;
  revoke(actor: Actor, id: string): Promise<Credential | Missing>;
}

export interface PeopleContext {
  signIn: SignInContext;
  credentials: CredentialsContext;
  /** Takes away all second factors and sessions of the person. */
  resetFactors(actor: Actor, email: string): Promise<{ reset: string } | { refusals: Refusal[] } | Missing>;
  /** The provider decides again. */
  unblock(actor: Actor, email: string): Promise<{ unblocked: string } | Missing>;
  list(): Promise<PersonView[]>;
  /** Refusals: B-known-person, B-no-admin. */
  invite(
    actor: Actor,
    invitation: Grant & { email: string; days: number },
  ): Promise<PersonLink | { refusals: Refusal[] }>;
  /** The link gives the person a new password and ends all sessions. Until then everything stays as it is. */
  resetPassword(actor: Actor, email: string): Promise<PersonLink | { refusals: Refusal[] } | Missing>;
  /** Without `clusters` the limit stays. Tokens of the person lose what the person may no longer do. Refusal: B-last-admin. */
  setRole(
    actor: Actor,
    change: { email: string; role: RoleId; clusters?: Grant["clusters"] | undefined },
  ): Promise<PersonView | { refusals: Refusal[] } | Missing>;
  /** Ends an invitation, or the person's access with all sessions and credentials. Refusal: B-last-admin. */
  end(actor: Actor, email: string): Promise<{ ended: string } | { refusals: Refusal[] } | Missing>;
}
