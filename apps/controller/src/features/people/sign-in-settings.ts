/** Sign-in settings: who needs a second factor, and the single sign-on provider. */
import type { Actor, SignInContext } from "@bulkhead/api";
import { createRefusal, type Refusal } from "@bulkhead/core/fleet";
import { grantText, isFactorRequired, type Provider } from "@bulkhead/core/people";
import type { Db } from "@bulkhead/db";
import type { Clock } from "@bulkhead/runtime";
import { eventBy } from "../../base/audit-events.ts";
import { clockText, discover, ProviderProblem } from "./auth/provider.ts";
import { callbackPath } from "./auth/single-sign-on.ts";
import { revokeOrphans } from "./credentials.ts";
import { syncRoleFromGroups } from "./person-roles.ts";

interface SignInOptions {
  db: Pick<Db, "change" | "people">;
  clock: Clock;
  baseUrl: string;
}

const object = { kind: "fleet", name: "sign-in" };
const clockWarningMs = 2 * 60_000;

export function signInService(options: SignInOptions): SignInContext {
  const { db, clock, baseUrl } = options;
  return {
    async settings() {
      const provider = await db.people.provider();
      return {
        secondFactor: await db.people.factorRule(),
        provider: provider && withoutSecret(provider),
        redirectUri: `${baseUrl}${callbackPath}`,
      };
    },
    async factorsOf(actor) {
      const person = (await db.people.list()).find(({ id }) => id === actor.id);
      return {
        hasApp: person?.hasApp ?? false,
        passkeys: person?.passkeys ?? [],
        isRequired: person?.groups === null && isFactorRequired(await db.people.factorRule(), person.role),
        provider: person?.groups ? ((await db.people.provider())?.name ?? null) : null,
      };
    },
    requireFactor: (actor, rule) =>
      db.change(async (tx) => {
        const detail = { from: await tx.people.factorRule(), to: rule };
        await tx.people.setFactorRule(rule);
        tx.audit.append(
          eventBy(actor, { at: clock.nowMs(), action: "factor.require", object, outcome: "done", detail }),
        );
      }),
    async setProvider(actor, wanted) {
      try {
        if ((await db.people.count()) === 0)
          throw new ProviderProblem(
            "Create the first administrator with the setup link before you add a provider.",
          );
        const { found, aheadMs } = await discover(wanted.issuer, clock.nowMs());
        const former = await db.people.provider();
        // The stored secret never goes to another provider.
        const clientSecret =
          wanted.clientSecret ?? (former?.issuer === found.issuer ? former.clientSecret : null);
        if (clientSecret === null) throw new ProviderProblem("A new provider needs its client secret.");
        await store(options, actor, { ...wanted, issuer: found.issuer, clientSecret });
        return { warning: Math.abs(aheadMs) > clockWarningMs ? clockText(aheadMs) : null };
      } catch (error) {
        if (error instanceof ProviderProblem) return { refusals: [notSaved(error.message)] };
        throw error;
      }
    },
    removeProvider: (actor) => store(options, actor, null),
  };
}

const withoutSecret = ({ clientSecret: _secret, ...provider }: Provider) => provider;

function forLog(provider: Provider | null): object {
  if (!provider) return {};
  return {
    ...withoutSecret(provider),
    groups: provider.groups.map((line) => `${line.group}: ${grantText(line)}`),
  };
}

function store({ db, clock }: SignInOptions, actor: Actor, provider: Provider | null): Promise<void> {
  const at = clock.nowMs();
  return db.change(async (tx) => {
    const people = await tx.people.locked();
    const former = await tx.people.provider();
    await tx.people.setProvider(provider);
    const isNewSecret = provider !== null && provider.clientSecret !== former?.clientSecret;
    const detail = { from: forLog(former), to: forLog(provider), isNewSecret };
    tx.audit.append(
      eventBy(actor, { at, action: provider ? "sso.set" : "sso.remove", object, outcome: "done", detail }),
    );
    // Accounts from the previous provider are not valid with a different one.
    const theirs = former?.issuer === provider?.issuer ? provider : null;
    for (const person of people)
      if (person.groups !== null && !person.isBlocked)
        await syncRoleFromGroups(tx, person, { provider: theirs, at });
    await revokeOrphans(tx, at);
  });
}

function notSaved(reason: string): Refusal {
  return createRefusal("B-provider", [], {
    message: "The provider was not saved",
    reason,
    fix: "Check the settings, then save again.",
  });
}
