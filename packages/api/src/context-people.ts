/** What the procedures about people need. E-mail addresses name people, and those who are invited. */
import type { Refusal } from "@bulkhead/core/fleet";
import type { Grant, RoleId } from "@bulkhead/core/people";
import type { Actor, Missing } from "./context.ts";

export interface PersonView extends Grant {
  email: string;
  /** Null = invited, and has not come yet. */
  name: string | null;
  lastSignInAt: number | null;
  /** Until when the invitation is good; null = the person has come. */
  invitedUntil: number | null;
}

/** A link that works once, to be given to the person. */
export interface PersonLink {
  url: string;
  expiresAt: number;
}

export interface PeopleContext {
  list(): Promise<PersonView[]>;
  /** Refusals: B-known-person, B-no-admin. */
  invite(
    actor: Actor,
    invitation: Grant & { email: string; days: number },
  ): Promise<PersonLink | { refusals: Refusal[] }>;
  /** The link gives the person a new password and ends all sessions. Until then everything stays as it is. */
  resetPassword(actor: Actor, email: string): Promise<PersonLink | Missing>;
  /** Without `clusters` the limit stays. Tokens of the person lose what the person may no longer do. Refusal: B-last-admin. */
  setRole(
    actor: Actor,
    change: { email: string; role: RoleId; clusters?: Grant["clusters"] | undefined },
  ): Promise<PersonView | { refusals: Refusal[] } | Missing>;
  /** Ends an invitation, or the person's access with all sessions and tokens. Refusal: B-last-admin. */
  end(actor: Actor, email: string): Promise<{ ended: string } | { refusals: Refusal[] } | Missing>;
}
