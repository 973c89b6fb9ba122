/** User accounts and their one-time links. Email addresses are stored in lowercase. */
import type { FactorRule, Grant, Provider, RoleId } from "@bulkhead/core/people";
import type { Cipher } from "../cipher.ts";
import { type Client, toDate, toDateOrNull, toMs, toMsOrNull } from "../client.ts";
import type { Passkey, PersonLink, User } from "../generated/client.ts";
import { clustersColumn, grantColumns, grantFromRow } from "./grant-columns.ts";
import type { Issuer } from "./one-time-credentials.ts";
import { settingReads, settingWrites } from "./tokens-and-settings.ts";

export interface PersonRow extends Grant {
  id: string;
  name: string;
  email: string;
  lastSignInAt: number | null;
  hasApp: boolean;
  passkeys: { id: string; name: string; createdAt: number }[];
  /** The groups reported by the identity provider, or null if the person has a local password. */
  groups: string[] | null;
  isBlocked: boolean;
  /** The last single sign-on had no groups claim. */
  isSuspended: boolean;
}

/** This setting is encrypted because it contains the client secret. */
export const providerSetting = "sign-in.provider";
const keys = { rule: "sign-in.second-factor", provider: providerSetting };
export const withPasskeys = { include: { passkeys: { orderBy: { createdAt: "asc" } } } } as const;

export interface PersonLinkRow extends Issuer {
  email: string;
  /** Null for a password reset link. */
  role: RoleId | null;
  clusters: Grant["clusters"];
  issuedAt: number | null;
  expiresAt: number;
}

export function peopleReads(client: Client, cipher: Cipher) {
  return {
    /** Initial setup is available while this is 0. */
    count: () => client.user.count(),
    list: async () =>
      (await client.user.findMany({ ...withPasskeys, orderBy: { createdAt: "asc" } })).map(personFromRow),
    async find(email: string) {
      const row = await client.user.findUnique({ ...withPasskeys, where: { email } });
      return row && personFromRow(row);
    },
    factorRule: async () => ((await settingReads(client).get(keys.rule)) ?? "nobody") as FactorRule,
    /** Null if single sign-on is not configured. */
    provider: async () =>
      JSON.parse(
        cipher.decrypt((await settingReads(client).get(keys.provider)) ?? "null"),
      ) as Provider | null,
    /** Returns null if no link has this hash or it has expired. */
    async link(tokenHash: string, now: number) {
      const row = await client.personLink.findFirst({ where: { tokenHash, expiresAt: { gt: toDate(now) } } });
      return row && linkFromRow(row);
    },
  };
}

export function peopleWrites(client: Client, cipher: Cipher) {
  const reads = peopleReads(client, cipher);
  const signOut = async (userId: string) => {
    await client.deviceCode.deleteMany({ where: { userId } });
    await client.session.deleteMany({ where: { userId } });
  };
  return {
    ...reads,
    /** Lists all people and locks their rows until the end of the transaction. */
    async locked() {
      await client.$queryRaw`select "id" from "User" order by "id" for update`;
      return await reads.list();
    },
    async setRole(id: string, grant: Grant) {
      await client.user.update({ where: { id }, data: grantColumns(grant) });
    },
    /** Also deletes the person's sessions and tokens. */
    async remove(id: string) {
      await client.user.delete({ where: { id } });
    },
    /** Revokes all sessions and tokens, but keeps the account. */
    async block(id: string) {
      await client.user.update({ where: { id }, data: { isBlocked: true, tokens: { deleteMany: {} } } });
      await signOut(id);
    },
    /** Revokes all sessions. API tokens are kept, but are rejected until `setGroups` is called. */
    async suspend(id: string) {
      await client.user.updateMany({ where: { id }, data: { isSuspended: true } });
      await signOut(id);
    },
    /** Also revokes all sessions, because the lost device may have one. */
    async dropFactors(id: string) {
      const all = { deleteMany: {} };
      await client.user.update({
        where: { id },
        data: { twoFactorEnabled: false, twoFactors: all, passkeys: all },
      });
      await signOut(id);
    },
    async setGroups(id: string, groups: readonly string[]) {
      await client.user.update({
        where: { id },
        data: { groups: JSON.stringify(groups), isSuspended: false },
      });
    },
    setFactorRule: (rule: FactorRule) => settingWrites(client).set(keys.rule, rule),
    setProvider: (provider: Provider | null) =>
      settingWrites(client).set(keys.provider, provider ? cipher.encrypt(JSON.stringify(provider)) : "null"),
    async signedIn(id: string, at: number) {
      await client.user.updateMany({ where: { id }, data: { lastSignInAt: toDate(at) } });
    },
    /** Replaces any earlier link for the address. */
    async addLink({ email, issuedAt, expiresAt, ...link }: PersonLinkRow & { tokenHash: string }) {
      const times = { issuedAt: toDateOrNull(issuedAt), expiresAt: toDate(expiresAt) };
      const data = { ...link, ...times, clusters: clustersColumn(link.clusters) };
      await client.personLink.upsert({ where: { email }, create: { email, ...data }, update: data });
    },
    /** Like `link`, but also consumes the link. */
    async takeLink(tokenHash: string, now: number) {
      const link = await reads.link(tokenHash, now);
      // If two requests race, only one of them deletes the row.
      return link && (await client.personLink.deleteMany({ where: { tokenHash } })).count > 0 ? link : null;
    },
    /** Returns false if there was no link. */
    async dropLink(email: string) {
      return (await client.personLink.deleteMany({ where: { email } })).count > 0;
    },
  };
}

export function personFromRow({
  id,
  name,
  email,
  isBlocked,
  ...row
}: User & { passkeys: Passkey[] }): PersonRow {
  return {
    id,
    name,
    email,
    isBlocked,
    isSuspended: row.isSuspended,
    ...grantFromRow(row),
    lastSignInAt: toMsOrNull(row.lastSignInAt),
    hasApp: row.twoFactorEnabled,
    passkeys: row.passkeys.map((key) => ({
      id: key.id,
      name: key.name ?? "Passkey",
      createdAt: toMs(key.createdAt),
    })),
    groups: row.groups === null ? null : (JSON.parse(row.groups) as string[]),
  };
}

function linkFromRow({ tokenHash: _hash, role, clusters, ...row }: PersonLink): PersonLinkRow {
  const grant = role === null ? { role, clusters: null } : grantFromRow({ role, clusters });
  return { ...row, ...grant, issuedAt: toMsOrNull(row.issuedAt), expiresAt: toMs(row.expiresAt) };
}
