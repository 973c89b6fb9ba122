/** One-time links for the initial setup, invitations and password resets. Their tokens are stored hashed. */
import { randomUUID } from "node:crypto";
import type { Actor, ApiContext } from "@bulkhead/api";
import { createRefusal, type Refusal } from "@bulkhead/core/fleet";
import { type Db, sha256, type Tx } from "@bulkhead/db";
import type { Clock } from "@bulkhead/runtime";
import { controllerActor, eventBy, systemEvent } from "../../base/audit-events.ts";
import { randomToken } from "../../base/secret-files.ts";
import type { Auth } from "./auth/auth.ts";
import { revokeOrphans } from "./credentials.ts";

const settingKey = "setup.token";

export interface SetupServiceOptions {
  db: Pick<Db, "change" | "people" | "audit">;
  clock: Clock;
  auth: Pick<Auth, "createUser" | "setPassword">;
}

/** Creates a new setup token at each start, invalidating the previous one. Returns null once an account exists. */
export async function openSetup({
  db,
  clock,
}: Pick<SetupServiceOptions, "db" | "clock">): Promise<string | null> {
  if ((await db.people.count()) > 0) return null;
  const token = randomToken();
  await db.change(async (tx) => {
    await tx.settings.set(settingKey, sha256(token));
    const object = { kind: "fleet", name: "setup" };
    tx.audit.append(systemEvent({ at: clock.nowMs(), action: "setup.open", object, outcome: "done" }));
  });
  return token;
}

export function setupService(options: SetupServiceOptions): ApiContext["setup"] {
  const { db, clock } = options;
  return {
    needed: async () => (await db.people.count()) === 0,
    async link(token) {
      const link = await db.people.link(sha256(token), clock.nowMs());
      if (!link) return null;
      const { email, role, clusters } = link;
      return {
        email,
        role,
        ...(clusters ? { clusters } : {}),
        name: (await db.people.find(email))?.name ?? null,
      };
    },
    complete: (input) => complete(options, input),
  };
}

type Input = Parameters<ApiContext["setup"]["complete"]>[0];

/** The action behind a link. The link is consumed first, atomically, so that concurrent requests cannot both use it. */
interface LinkAction {
  action: "setup.complete" | "people.join" | "people.new-password";
  email: string;
  /** The account that the link is for. A new one gets its ID early, so that the event can name it. */
  user: Actor;
  take(tx: Tx): Promise<boolean>;
  /** Restores the link after a failure, because the person has no other way to sign in. */
  restore(tx: Tx): Promise<void>;
  run(): Promise<unknown>;
}

async function complete(options: SetupServiceOptions, input: Input): Promise<Refusal | null> {
  const { db, clock } = options;
  const hash = sha256(input.token);
  const use =
    (await db.people.count()) === 0
      ? setupAction(options, input, hash)
      : await linkAction(options, input, hash);
  if (!use) return refusedLink(input.email);
  const note = (outcome: "done" | "refused" | "failed") =>
    // Without a valid link, nothing proves who has sent the request.
    eventBy(outcome === "refused" ? controllerActor : use.user, {
      at: clock.nowMs(),
      action: use.action,
      object: { kind: "user", name: use.email },
      outcome,
    });
  const isTaken = await db.change(async (tx) => {
    const isGood = await use.take(tx);
    tx.audit.append(note(isGood ? "done" : "refused"));
    return isGood;
  });
  if (!isTaken) return refusedLink(input.email);
  try {
    await use.run();
  } catch (error) {
    await db.change(async (tx) => {
      await use.restore(tx);
      tx.audit.append(note("failed"));
    });
    throw error;
  }
  return null;
}

function setupAction(
  { auth }: SetupServiceOptions,
  { name, email, password }: Input,
  hash: string,
): LinkAction {
  const id = randomUUID();
  return {
    action: "setup.complete",
    email,
    user: { kind: "user", id, name },
    take: (tx) => tx.settings.take(settingKey, hash),
    restore: (tx) => tx.settings.set(settingKey, hash),
    run: () => auth.createUser({ id, name, email, password, role: "admin", clusters: null }),
  };
}

/** Uses the link's email address, not the request's. Returns null for an unknown link. */
async function linkAction(
  { db, clock, auth }: SetupServiceOptions,
  { name, password }: Input,
  hash: string,
): Promise<LinkAction | null> {
  const link = await db.people.link(hash, clock.nowMs());
  if (!link) return null;
  const { email, role, clusters } = link;
  const person = await db.people.find(email);
  const user = { kind: "user", id: person?.id ?? randomUUID(), name: person?.name ?? name } as const;
  const common = {
    email,
    user,
    take: async (tx: Tx) => (await tx.people.takeLink(hash, clock.nowMs())) !== null,
    async restore(tx: Tx) {
      await tx.people.addLink({ ...link, tokenHash: hash });
      await revokeOrphans(tx, clock.nowMs());
    },
  };
  if (role !== null)
    return {
      ...common,
      action: "people.join",
      run: () => auth.createUser({ id: user.id, name, email, password, role, clusters }),
    };
  return (
    person && {
      ...common,
      action: "people.new-password",
      run: () => auth.setPassword(person.id, password),
    }
  );
}

function refusedLink(email: string): Refusal {
  return createRefusal("B-setup-token", [["fleet", email]], {
    message: "The link is not valid",
    reason:
      "Each link works once, expires, and can be revoked. The initial setup link works until the controller restarts.",
    fix: "Sign in if you have an account. Otherwise ask an admin for a new link. If there is no admin yet, restart the controller and open the link that it prints.",
  });
}
