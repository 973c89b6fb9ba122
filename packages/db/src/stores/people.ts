/** Who may sign in, and the links that let somebody in once. E-mail addresses are in lower case. */
import type { Grant, RoleId } from "@bulkhead/core/people";
import { type Client, toDate, toMs, toMsOrNull } from "../client.ts";
import type { PersonLink, User } from "../generated/client.ts";
import { clustersColumn, grantColumns, grantFromRow } from "./grant-columns.ts";

export interface PersonRow extends Grant {
  id: string;
  name: string;
  email: string;
  lastSignInAt: number | null;
}

export interface PersonLinkRow {
  email: string;
  /** Null = a new password for the person who has the address. */
  role: RoleId | null;
  clusters: Grant["clusters"];
  expiresAt: number;
}

export function peopleReads(client: Client) {
  return {
    /** 0 = the one-time set-up is open. */
    count: () => client.user.count(),
    list: async () => (await client.user.findMany({ orderBy: { createdAt: "asc" } })).map(personFromRow),
    async find(email: string) {
      const row = await client.user.findUnique({ where: { email } });
      return row && personFromRow(row);
    },
    /** Those that have not ended. */
    async links(now: number) {
      const rows = await client.personLink.findMany({
        where: { expiresAt: { gt: toDate(now) } },
        orderBy: { email: "asc" },
      });
      return rows.map(linkFromRow);
    },
    /** Null = there is none with this hash, or it has ended. */
    async link(tokenHash: string, now: number) {
      const row = await client.personLink.findFirst({ where: { tokenHash, expiresAt: { gt: toDate(now) } } });
      return row && linkFromRow(row);
    },
  };
}

export function peopleWrites(client: Client) {
  const reads = peopleReads(client);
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
    async signedIn(id: string, at: number) {
      await client.user.updateMany({ where: { id }, data: { lastSignInAt: toDate(at) } });
    },
    /** A former link for the address ends. */
    async addLink({ email, expiresAt, ...link }: PersonLinkRow & { tokenHash: string }) {
      const data = { ...link, clusters: clustersColumn(link.clusters), expiresAt: toDate(expiresAt) };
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

function personFromRow({ id, name, email, lastSignInAt, ...row }: User): PersonRow {
  return { id, name, email, ...grantFromRow(row), lastSignInAt: toMsOrNull(lastSignInAt) };
}

function linkFromRow({ email, role, clusters, expiresAt }: PersonLink): PersonLinkRow {
  const grant = role === null ? { role, clusters: null } : grantFromRow({ role, clusters });
  return { email, ...grant, expiresAt: toMs(expiresAt) };
}
