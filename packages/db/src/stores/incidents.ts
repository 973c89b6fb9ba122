/** Stores the fleet's incidents. */
import type { Incident } from "@bulkhead/core/incidents";
import { type Client, pageWithTies, toDate, toDateOrNull, toJson } from "../client.ts";
import { openNotices } from "./contacts.ts";

interface Page {
  /** Only incidents that began before this time. */
  before: number | null;
  limit: number;
}

export function incidentReads(client: Client) {
  return {
    async open() {
      return (await client.incident.findMany({ where: { endedAt: null } })).map(fromRow);
    },
    /** Newest first. */
    async list({ before, limit }: Page) {
      const until = before === null ? {} : { lt: toDate(before) };
      const rows = await pageWithTies<{ beganAt: Date; body: unknown }>(
        limit,
        ({ beganAt }) => beganAt,
        ({ since, ...size }) =>
          client.incident.findMany({
            where: { beganAt: { ...until, ...since } },
            orderBy: [{ beganAt: "desc" }, { id: "desc" }],
            ...size,
          }),
      );
      return rows.map(fromRow);
    },
    async get(id: string) {
      const row = await client.incident.findUnique({ where: { id } });
      return row && fromRow(row);
    },
  };
}

export function incidentWrites(client: Client) {
  return {
    /** Inserts or updates an incident. */
    async keep(incident: Incident) {
      const { id, beganAt, endedAt } = incident;
      const data = { beganAt: toDate(beganAt), endedAt: toDateOrNull(endedAt), body: toJson(incident) };
      await client.incident.upsert({ where: { id }, create: { id, ...data }, update: data });
      await openNotices(client);
    },
    /** Deletes the incidents that ended before `at`. */
    async forgetBefore(at: number) {
      await client.incident.deleteMany({ where: { endedAt: { lt: toDate(at) } } });
    },
  };
}

const fromRow = ({ body }: { body: unknown }): Incident => body as Incident;
