/** Contact points, and what they were told. */
import type { Contact, Told } from "@bulkhead/core/contacts";
import type { Incident } from "@bulkhead/core/incidents";
import type { Cipher } from "../cipher.ts";
import { type Client, toJson } from "../client.ts";

export interface NoticeRow {
  contact: string;
  incident: Incident;
  /** Oldest first. */
  told: Told[];
  /** Nothing more is to be told. */
  isOver: boolean;
}

export function contactReads(client: Client, cipher: Cipher) {
  return {
    /** By name. */
    async list() {
      const rows = await client.contactPoint.findMany({ orderBy: { name: "asc" } });
      return rows.map(({ settings, ...row }) => ({
        ...row,
        settings: typeof settings === "string" ? (JSON.parse(cipher.decrypt(settings)) as unknown) : settings,
      })) as Contact[];
    },
  };
}

export function contactWrites(client: Client, cipher: Cipher) {
  return {
    /** Makes it or changes it. It is also told of the incidents that last. */
    async put({ name, kind, least, settings }: Contact) {
      const data = { kind, least, settings: cipher.encrypt(JSON.stringify(settings)) };
      await client.contactPoint.upsert({ where: { name }, create: { name, ...data }, update: data });
      await openNotices(client);
    },
    /** False when there was none. What it was told stays. */
    async remove(name: string) {
      await client.notice.updateMany({ where: { contact: name }, data: { isOver: true } });
      return (await client.contactPoint.deleteMany({ where: { name } })).count > 0;
    },
  };
}

/** Every contact point has a notice of every incident that lasts. */
export async function openNotices(client: Client): Promise<void> {
  await client.$executeRaw`insert into "Notice" ("incidentId", "contact", "told")
    select i."id", c."name", '[]' from "Incident" i cross join "ContactPoint" c where i."endedAt" is null
    on conflict ("incidentId", "contact") do update set "isOver" = false where "Notice"."isOver"`;
}

/** An incident and the notices of it are kept in one transaction, so that none is forgotten. */
export function noticeStore(client: Client) {
  return {
    /** Of incidents that last, or whose end was not told yet; in the order in which these began. */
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
    /** What was told is no change of the fleet, therefore not audited. */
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
  told: told as Told[],
  isOver,
});
