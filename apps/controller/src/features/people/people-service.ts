/** The `people` part of the API context: accounts and their roles. */
import type { Actor, Missing, PeopleContext, PersonLink, PersonView } from "@bulkhead/api";
import { createRefusal, type Refusal } from "@bulkhead/core/fleet";
import { allows, type Credential, type Grant, grantText, issuerText } from "@bulkhead/core/people";
import { type PersonRow, sha256, type Tx } from "@bulkhead/db";
import { eventBy, refusalDetail } from "../../base/audit-events.ts";
import { randomToken } from "../../base/secret-files.ts";
import {
  admitIssuer,
  type CredentialsOptions,
  credentialsService,
  listCredentials,
  revokeOrphans,
} from "./credentials.ts";
import { assignRole } from "./person-roles.ts";
import { signInService } from "./sign-in-settings.ts";

export interface PeopleServiceOptions extends CredentialsOptions {
  /** The address that the caller used, as the base for links. */
  baseUrl: string;
}

const dayMs = 24 * 60 * 60 * 1000;

export function peopleService(options: PeopleServiceOptions): PeopleContext {
  const { db, clock } = options;
  return {
    signIn: signInService(options),
    credentials: credentialsService(options),
    async list() {
      const [people, credentials] = await Promise.all([db.people.list(), listCredentials(options)]);
      return [...people.map((person) => viewOf(person, credentials)), ...credentials.flatMap(inviteeOf)];
    },
    async invite(actor, { email, days, ...grant }) {
      const refusal = await refuseInvitation(options, email);
      if (refusal) return { refusals: [refusal] };
      return await makeLink(options, actor, { action: "people.invite", email, grant, days });
    },
    async resetPassword(actor, email) {
      const person = await db.people.find(email);
      if (!person) return personNotFound(email);
      if (person.groups !== null) return { refusals: [managedByProvider(email)] };
      return await makeLink(options, actor, { action: "people.reset-password", email, grant: null, days: 1 });
    },
    async setRole(actor, { email, role, clusters }) {
      const after = (person: PersonRow) => ({
        role,
        clusters: clusters === undefined ? person.clusters : clusters,
      });
      const entry = { actor, email, action: "people.set-role", after, detail: { role } };
      const changed = await changePerson(options, entry, async (tx, person) => {
        await assignRole(tx, person.id, after(person));
        return { ...person, ...after(person) };
      });
      return "id" in changed ? viewOf(changed, await listCredentials(options)) : changed;
    },
    resetFactors(actor, email) {
      const entry = {
        actor,
        email,
        action: "people.reset-factors",
        after: (person: PersonRow) => person,
        detail: {},
      };
      return changePerson(options, entry, async (tx, person) => {
        await tx.people.dropFactors(person.id);
        return { reset: email };
      });
    },
    async unblock(actor, email) {
      const person = await db.people.find(email);
      if (!person?.isBlocked)
        return { ...personNotFound(email), missing: `A blocked person with the address ${email}` };
      await db.change(async (tx) => {
        await tx.people.remove(person.id);
        const object = { kind: "user", name: email };
        tx.audit.append(
          eventBy(actor, { at: clock.nowMs(), action: "people.unblock", object, outcome: "done" }),
        );
      });
      return { unblocked: email };
    },
    async end(actor, email) {
      const entry = { actor, email, action: "people.end", after: null, detail: {} };
      return await changePerson(options, entry, async (tx, person) => {
        await tx.people.dropLink(email);
        await (person.groups === null ? tx.people.remove(person.id) : tx.people.block(person.id));
        return { ended: email };
      });
    },
  };
}

function viewOf(person: PersonRow, credentials: readonly Credential[]): PersonView {
  const { email, name, role, clusters, lastSignInAt, isBlocked, isSuspended } = person;
  const reset = credentials.find(({ kind, subject }) => kind === "password-reset" && subject === email);
  const signsInBy: PersonView["signsInBy"] = isBlocked ? [] : [person.groups ? "single sign-on" : "password"];
  if (person.hasApp) signsInBy.push("authenticator app");
  if (person.passkeys.length > 0) signsInBy.push("passkey");
  return {
    email,
    name,
    role,
    clusters,
    lastSignInAt,
    invitedUntil: null,
    signsInBy,
    isBlocked,
    isSuspended,
    linkIssuedBy: reset ? issuerText(reset) : null,
  };
}

function inviteeOf(credential: Credential): PersonView[] {
  const { kind, subject: email, grant, expiresAt: invitedUntil } = credential;
  if (kind !== "invitation" || grant === null) return [];
  return [
    {
      email,
      name: null,
      ...grant,
      lastSignInAt: null,
      invitedUntil,
      signsInBy: [],
      isBlocked: false,
      isSuspended: false,
      linkIssuedBy: issuerText(credential),
    },
  ];
}

async function refuseInvitation({ db }: PeopleServiceOptions, email: string): Promise<Refusal | null> {
  if ((await db.people.count()) === 0)
    return createRefusal("B-no-admin", [], {
      message: "This controller has no administrator yet",
      reason: "The first account is created with the setup link, and is an admin.",
      fix: "Open the setup link from bulkhead server setup-link, then invite others.",
    });
  if (!(await db.people.find(email))) return null;
  return createRefusal("B-known-person", [], {
    message: `${email} already has an account`,
    reason: "Each email address can have only one account.",
    fix: "Change the account's role, or reset its password.",
  });
}

async function makeLink(
  { db, clock, baseUrl }: PeopleServiceOptions,
  actor: Actor,
  { action, email, grant, days }: { action: string; email: string; grant: Grant | null; days: number },
): Promise<PersonLink> {
  const token = randomToken();
  const at = clock.nowMs();
  return await db.change(async (tx) => {
    const { issuer, accessEndsAt } = await admitIssuer(tx, actor, grant ? "invitation" : "password-reset");
    const expiresAt = Math.min(at + days * dayMs, accessEndsAt);
    await tx.people.addLink({
      email,
      role: null,
      clusters: null,
      ...grant,
      ...issuer,
      issuedAt: at,
      expiresAt,
      tokenHash: sha256(token),
    });
    const detail = { expiresAt, ...(grant === null ? {} : { role: grantText(grant) }) };
    const object = { kind: "user", name: email };
    tx.audit.append(eventBy(actor, { at, action, object, outcome: "done", detail }));
    return { url: `${baseUrl}/setup?token=${token}`, expiresAt };
  });
}

interface PersonChange {
  actor: Actor;
  email: string;
  action: string;
  /** The person's grant after the change; null if access is removed. */
  after: ((person: PersonRow) => Grant) | null;
  detail: Record<string, unknown>;
}

/** Locks all accounts, so that two admins cannot remove each other's role at the same time. */
async function changePerson<T>(
  { db, clock }: PeopleServiceOptions,
  { actor, email, action, after, detail }: PersonChange,
  change: (tx: Tx, person: PersonRow) => Promise<T>,
): Promise<T | { refusals: Refusal[] } | Missing> {
  const object = { kind: "user", name: email };
  const entry = { at: clock.nowMs(), action, object };
  return await db.change(async (tx) => {
    const people = await tx.people.locked();
    const person = people.find((each) => each.email === email);
    if (!person) {
      const isWithdrawn = after === null && (await tx.people.dropLink(email));
      tx.audit.append(eventBy(actor, { ...entry, outcome: isWithdrawn ? "done" : "failed", detail }));
      return isWithdrawn ? ({ ended: email } as T) : personNotFound(email);
    }
    // Single sign-on admins do not count, because the provider can be down.
    const others = people.filter((each) => each !== person && each.groups === null);
    const grant = after?.(person);
    const isLast = ![...others, ...(grant ? [grant] : [])].some((each) => allows(each, "people"));
    if (isLast || (grant && person.groups !== null)) {
      const refusals = [isLast ? lastAdmin(person.name) : managedByProvider(email)];
      tx.audit.append(eventBy(actor, { ...entry, outcome: "refused", detail: refusalDetail(refusals) }));
      return { refusals };
    }
    const [from, to] = [grantText(person), grant ? grantText(grant) : "no access"];
    const changed = from === to ? detail : { ...detail, from, to };
    tx.audit.append(eventBy(actor, { ...entry, outcome: "done", detail: changed }));
    const result = await change(tx, person);
    await revokeOrphans(tx, entry.at);
    return result;
  });
}

function managedByProvider(email: string): Refusal {
  return createRefusal("B-provider-person", [], {
    message: `${email} uses single sign-on`,
    reason: "The provider manages the password and second factor, and its groups determine the role.",
    fix: "Change it at the provider, or change the group roles under Settings.",
  });
}

function lastAdmin(name: string): Refusal {
  return createRefusal("B-last-admin", [], {
    message: `${name} is the last admin of the whole fleet with a local password`,
    reason: "Without one, you could be locked out of managing accounts.",
    fix: "Make another person an admin first.",
  });
}

function personNotFound(email: string): Missing {
  return { missing: `A person with the address ${email}`, fix: "To list the accounts, run: bulkhead users" };
}
