/** Contact points and the notifications sent to them. */

import type { Contact, SentNotification } from "@bulkhead/core/contacts";
import { compareNames } from "@bulkhead/core/fleet";
import type { Incident } from "@bulkhead/core/incidents";
import type { Cipher } from "../cipher.ts";
import { type Client, toJson } from "../client.ts";

export interface NoticeRow {
  contact: string;
  incident: Incident;
  /** Oldest first. */
  told: SentNotification[];
  /** True if no more notifications are due. */
  isOver: boolean;
}

export function contactReads(client: Client, cipher: Cipher) {
  return {
    /** Sorted by name. */
    async list() {
      const rows = await client.contactPoint.findMany();
      rows.sort((a, b) => compareNames(a.name, b.name));
      return rows.map(({ settings, ...row }) => ({
        ...row,
        settings: typeof settings === "string" ? (JSON.parse(cipher.decrypt(settings)) as unknown) : settings,
      })) as Contact[];
    },
  };
}

export function contactWrites(client: Client, cipher: Cipher) {
  return {
    /** Creates or updates a contact point. It is also notified of open incidents. */
    async put({ name, kind, least, settings }: Contact) {
      const data = { kind, least, settings: cipher.encrypt(JSON.stringify(settings)) };
      await client.contactPoint.upsert({ where: { name }, create: { name, ...data }, update: data });
      await openNotices(client);
    },
    /** Returns false if it did not exist. Its notification history is kept. */
    async remove(name: string) {
      await client.notice.updateMany({ where: { contact: name }, data: { isOver: true } });
      return (await client.contactPoint.deleteMany({ where: { name } })).count > 0;
    },
  };
}

/** Ensures that every contact point, except a dead man's switch, has a notice for every open incident. */
export async function openNotices(client: Client): Promise<void> {
  await client.$executeRaw`insert into "Notice" ("incidentId", "contact", "told")
    select i."id", c."name", '[]' from "Incident" i cross join "ContactPoint" c
    where i."endedAt" is null and c."kind" <> 'deadman'
    on conflict ("incidentId", "contact") do update set "isOver" = false where "Notice"."isOver"`;
}

/** An incident and its notices are stored in one transaction, so that no notification is lost. */
export function noticeStore(client: Client) {
  return {
    /**
     * Notices for incidents that are open or whose resolution has not been sent yet, oldest incident first.
     */
    async open(contact: string): Promise<NoticeRow[]> {
      const rows = await client.notice.findMany({
        where: { contact, isOver: false },
        include: { incident: true },
        orderBy: { incident: { beganAt: "asc" } },
      });
      return rows.map(({ incident, ...row }) => ({
        ...fromRow(row),
        incident: incident.body as unknown as Incident,
      }));
    },
    async ofIncident(incidentId: string) {
      const rows = await client.notice.findMany({ where: { incidentId }, orderBy: { contact: "asc" } });
      return rows.map(fromRow);
    },
    /** Sending a notification does not change the fleet, so it is not audited. */
    async keep({ contact, incident, told, isOver }: NoticeRow) {
      await client.notice.updateMany({
        where: { incidentId: incident.id, contact },
        data: { told: toJson(told), isOver },
      });
    },
  };
}

const fromRow = ({ contact, told, isOver }: { contact: string; told: unknown; isOver: boolean }) => ({
  contact,
  told: told as SentNotification[],
  isOver,
});
