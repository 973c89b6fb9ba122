/** Where the audit log is sent as it grows, and how far it has come there. */
import type { TargetFormat } from "@bulkhead/core/audit";
import type { Client } from "../../client.ts";

/** Where the log is sent as it grows. */
export interface AuditTargetRow {
  url: string;
  format: TargetFormat;
  /** PEM; null = the well-known authorities. */
  authority: string | null;
  token: string | null;
  /** The last event that has arrived. */
  sentSeq: number;
}

export function auditTargetReads(client: Client) {
  return {
    async targets(): Promise<AuditTargetRow[]> {
      const rows = await client.auditTarget.findMany({ orderBy: { url: "asc" } });
      return rows.map((row) => ({
        ...row,
        format: row.format as TargetFormat,
        sentSeq: Number(row.sentSeq),
      }));
    },
    /** No change of the fleet, therefore not audited: otherwise sending an event would make another one. */
    async sent(url: string, seq: number) {
      await client.auditTarget.updateMany({ where: { url }, data: { sentSeq: seq } });
    },
  };
}

export function auditTargetWrites(client: Client) {
  return {
    /** Replaces the one with the same address. */
    async put({ url, ...data }: AuditTargetRow) {
      await client.auditTarget.upsert({ where: { url }, create: { url, ...data }, update: data });
    },
    /** False when there was none. */
    async remove(url: string) {
      return (await client.auditTarget.deleteMany({ where: { url } })).count > 0;
    },
  };
}
