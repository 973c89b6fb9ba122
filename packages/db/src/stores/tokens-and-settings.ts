/** API tokens and settings. */
import type { Grant } from "@bulkhead/core/people";
import { type Client, toDate, toDateOrNull, toMs, toMsOrNull } from "../client.ts";
import type { ApiToken } from "../generated/client.ts";
import { grantColumns, grantFromRow } from "./grant-columns.ts";

/** The last use is recorded at most this often, to avoid a write on every request. */
const lastUsedIntervalMs = 60_000;

export interface ApiTokenRow extends Grant {
  id: string;
  name: string;
  createdBy: string;
  createdAt: number;
  lastUsedAt: number | null;
  /** Null if the token never expires. */
  expiresAt: number | null;
  /** The token's owner, whose removal also deletes it. Null for the controller's own token. */
  userId: string | null;
}

export function apiTokenReads(client: Client) {
  return {
    async list() {
      return (await client.apiToken.findMany({ orderBy: { createdAt: "asc" } })).map(tokenFromRow);
    },
    async get(id: string) {
      const row = await client.apiToken.findUnique({ where: { id } });
      return row && tokenFromRow(row);
    },
    /** Returns the valid token with this hash, or null. Updates `lastUsedAt` at most once a minute. */
    async findByHash(tokenHash: string, now: number) {
      const row = await client.apiToken.findFirst({
        where: { tokenHash, NOT: { user: { OR: [{ isBlocked: true }, { isSuspended: true }] } } },
      });
      if (!row || (row.expiresAt !== null && row.expiresAt.getTime() <= now)) return null;
      const stale = row.lastUsedAt === null || row.lastUsedAt.getTime() < now - lastUsedIntervalMs;
      if (stale)
        await client.apiToken.updateMany({ where: { id: row.id }, data: { lastUsedAt: toDate(now) } });
      return tokenFromRow(row);
    },
  };
}

type NewToken = Omit<ApiTokenRow, "lastUsedAt"> & { tokenHash: string };

export function apiTokenWrites(client: Client) {
  return {
    ...apiTokenReads(client),
    async create({ createdAt, expiresAt, ...token }: NewToken) {
      const times = { createdAt: toDate(createdAt), expiresAt: toDateOrNull(expiresAt) };
      await client.apiToken.create({ data: { ...token, ...grantColumns(token), ...times } });
    },
    async setRole(id: string, grant: Grant) {
      await client.apiToken.update({ where: { id }, data: grantColumns(grant) });
    },
    /** Returns false if the token did not exist. */
    async revoke(id: string) {
      return (await client.apiToken.deleteMany({ where: { id } })).count > 0;
    },
  };
}

function tokenFromRow({ tokenHash: _hash, ...row }: ApiToken): ApiTokenRow {
  return {
    ...row,
    ...grantFromRow(row),
    createdAt: toMs(row.createdAt),
    lastUsedAt: toMsOrNull(row.lastUsedAt),
    expiresAt: toMsOrNull(row.expiresAt),
  };
}

export function settingReads(client: Client) {
  return {
    async get(key: string) {
      return (await client.setting.findUnique({ where: { key } }))?.value ?? null;
    },
  };
}

export function settingWrites(client: Client) {
  return {
    ...settingReads(client),
    async set(key: string, value: string) {
      await client.setting.upsert({ where: { key }, create: { key, value }, update: { value } });
    },
    /**
     * Deletes the key only if it has this value, and returns whether it did. Used to consume one-time tokens.
     */
    async take(key: string, value: string) {
      return (await client.setting.deleteMany({ where: { key, value } })).count > 0;
    },
  };
}
