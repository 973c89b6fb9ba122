/** The `tokens` part of the API context, and bearer token authentication. Only hashes are stored. */
import { randomUUID } from "node:crypto";
import type { ApiContext, Caller } from "@bulkhead/api";
import { type Db, sha256 } from "@bulkhead/db";
import type { Clock } from "@bulkhead/runtime";
import { eventBy, systemEvent } from "../../base/audit-events.ts";
import { randomToken } from "../../base/secret-files.ts";
import { admitIssuer, apiTokenIssuer, revokeApiToken } from "./credentials.ts";

/** Makes a leaked token easy to recognize. */
const prefix = "bha_";
const dayMs = 24 * 60 * 60 * 1000;

export interface TokenServiceOptions {
  db: Pick<Db, "change" | "apiTokens" | "people">;
  clock: Clock;
}

export function tokensService({ db, clock }: TokenServiceOptions): ApiContext["tokens"] {
  return {
    async create(actor, { name, days, role, clusters }) {
      const made = newToken();
      const createdAt = clock.nowMs();
      const expiresAt = days === null ? null : createdAt + days * dayMs;
      await db.change(async (tx) => {
        const { issuer } = await admitIssuer(tx, actor, "api-token");
        const { id, hash: tokenHash } = made;
        await tx.apiTokens.create({
          id,
          name,
          role,
          clusters,
          tokenHash,
          createdBy: actor.name,
          createdAt,
          expiresAt,
          userId: issuer.issuerUserId,
        });
        const object = { kind: "api-token", name };
        const detail = { id, role, ...(clusters ? { clusters } : {}), expiresAt };
        tx.audit.append(
          eventBy(actor, { at: createdAt, action: "token.create", object, outcome: "done", detail }),
        );
      });
      return { token: made.token, id: made.id };
    },
    async list() {
      const [tokens, people] = await Promise.all([db.apiTokens.list(), db.people.list()]);
      return tokens.map((row) => {
        const { userId: _userId, ...token } = row;
        return { ...token, issuer: apiTokenIssuer(row, people) };
      });
    },
    async revoke(actor, id) {
      const isRevoked = await db.change((tx) => revokeApiToken(tx, actor, { id, at: clock.nowMs() }));
      const fix = "To list the tokens with their IDs, run: bulkhead credentials";
      return isRevoked ? { revoked: id } : { missing: `API token ${id}`, fix };
    },
  };
}

/** Returns null unless the token is valid. */
export async function actorOfToken(
  { db, clock }: TokenServiceOptions,
  token: string,
): Promise<Caller | null> {
  if (!token.startsWith(prefix)) return null;
  const row = await db.apiTokens.findByHash(sha256(token), clock.nowMs());
  return row ? { kind: "token", id: row.id, name: row.name, role: row.role, clusters: row.clusters } : null;
}

/** Creates the token for the CLI on the controller's own machine. */
export async function createLocalToken({ db, clock }: TokenServiceOptions): Promise<string> {
  const made = newToken();
  const at = clock.nowMs();
  const name = "local CLI";
  await db.change(async (tx) => {
    await tx.apiTokens.create({
      id: made.id,
      name,
      role: "admin",
      clusters: null,
      tokenHash: made.hash,
      createdBy: "controller",
      createdAt: at,
      expiresAt: null,
      userId: null,
    });
    const object = { kind: "api-token", name };
    tx.audit.append(
      systemEvent({ at, action: "token.create", object, outcome: "done", detail: { id: made.id } }),
    );
  });
  return made.token;
}

function newToken(): { token: string; hash: string; id: string } {
  const token = `${prefix}${randomToken()}`;
  return { token, hash: sha256(token), id: randomUUID() };
}
