/** Who may sign in, and the links that let somebody in once. E-mail addresses are in lower case. */
import type { FactorRule, Grant, Provider, RoleId } from "@bulkhead/core/people";
import type { Cipher } from "../cipher.ts";
import { type Client, toDate, toMs, toMsOrNull } from "../client.ts";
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
  /** As the provider named them; null = the person has a password here. */
  groups: string[] | null;
  isBlocked: boolean;
  /** The last single sign-on had no groups claim. */
  isSuspended: boolean;
}

/** Encrypted: it holds the client secret. */
export const providerSetting = "sign-in.provider";
const keys = { rule: "sign-in.second-factor", provider: providerSetting };
export const withPasskeys = { include: { passkeys: { orderBy: { createdAt: "asc" } } } } as const;

export interface PersonLinkRow extends Issuer {
  email: string;
  /** Null = a new password for the person who has the address. */
  role: RoleId | null;
  clusters: Grant["clusters"];
  issuedAt: number | null;
  expiresAt: number;
}

export function peopleReads(client: Client, cipher: Cipher) {
  return {
    /** 0 = the one-time set-up is open. */
    count: () => client.user.count(),
    list: async () =>
      (await client.user.findMany({ ...withPasskeys, orderBy: { createdAt: "asc" } })).map(personFromRow),
    async find(email: string) {
      const row = await client.user.findUnique({ ...withPasskeys, where: { email } });
      return row && personFromRow(row);
    },
    factorRule: async () => ((await settingReads(client).get(keys.rule)) ?? "nobody") as FactorRule,
    /** Null = there is no single sign-on. */
    provider: async () =>
      JSON.parse(
        cipher.decrypt((await settingReads(client).get(keys.provider)) ?? "null"),
      ) as Provider | null,
    /** Null = there is none with this hash, or it has ended. */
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
    /** All of them, and nobody else can change these people before this change has ended. */
    async locked() {
      await client.$queryRaw`select "id" from "User" order by "id" for update`;
      return await reads.list();
    },
    async setRole(id: string, grant: Grant) {
      await client.user.update({ where: { id }, data: grantColumns(grant) });
    },
    /** With all sessions and tokens. */
    async remove(id: string) {
      await client.user.delete({ where: { id } });
    },
    /** Ends all sessions and tokens, and remembers who it was. */
    async block(id: string) {
      await client.user.update({ where: { id }, data: { isBlocked: true, tokens: { deleteMany: {} } } });
      await signOut(id);
    },
    /** Ends all sessions. API tokens stay, but are refused until `setGroups`. */
    async suspend(id: string) {
      await client.user.updateMany({ where: { id }, data: { isSuspended: true } });
      await signOut(id);
    },
    /** With all sessions: the device that was lost may have one. */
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
    /** A former link for the address ends. */
    async addLink({ email, issuedAt, expiresAt, ...link }: PersonLinkRow & { tokenHash: string }) {
      const times = { issuedAt: issuedAt === null ? null : toDate(issuedAt), expiresAt: toDate(expiresAt) };
      const data = { ...link, ...times, clusters: clustersColumn(link.clusters) };
      await client.personLink.upsert({ where: { email }, create: { email, ...data }, update: data });
    },
    /** As `link`, and it works no more. */
    async takeLink(tokenHash: string, now: number) {
      const link = await reads.link(tokenHash, now);
      // Of two that come at once, one deletes it.
      return link && (await client.personLink.deleteMany({ where: { tokenHash } })).count > 0 ? link : null;
    },
    /** False when there was none. */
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
