/** The Prisma client on a pool of its own, and the small conversions that every store needs. */
import { cleanText } from "@bulkhead/core/audit";
import { PrismaPg } from "@prisma/adapter-pg";
import pg from "pg";
import { enterTerm } from "./fence.ts";
import { Prisma, PrismaClient } from "./generated/client.ts";

/** What a store may use: the client itself or a transaction of it. */
export type Client = Prisma.TransactionClient;

export interface Connections {
  prisma: PrismaClient;
  /** For what Prisma is too slow for: long reads of the audit chain. */
  pool: pg.Pool;
  close(): Promise<void>;
}

/** The session speaks UTC: otherwise the adapter would relabel local times as UTC, silently. */
export function connect(url: string, term?: string): Connections {
  const onConnect = async (client: pg.ClientBase) => {
    // One that breaks while it is lent fails its next query.
    client.on("error", () => {});
    if (term !== undefined) await enterTerm(client, term);
  };
  // oxlint-disable-next-line typescript/no-misused-promises -- the pool awaits it, although its types do not say so
  const pool = new pg.Pool({ connectionString: url, options: "-c TimeZone=UTC", max: 12, onConnect });
  // A connection that breaks while idle is replaced by the pool; without a listener it would end the process.
  pool.on("error", () => {});
  const prisma = new PrismaClient({ adapter: new PrismaPg(pool) });
  const close = async () => {
    await prisma.$disconnect();
    await pool.end();
  };
  return { prisma, pool, close };
}

/** Makes a sorted query start after the row with this ID; null = at the first row. */
export const afterRow = (id: string | null): { cursor?: { id: string }; skip?: number } =>
  id === null ? {} : { cursor: { id }, skip: 1 };

/** Epoch milliseconds of a column, and back. */
export const toMs = (at: Date): number => at.getTime();
export const toMsOrNull = (at: Date | null): number | null => at?.getTime() ?? null;
export const toDate = (ms: number): Date => new Date(ms);

/** A value for a JSON column. Characters that Postgres cannot store are replaced: agents may send anything. */
export function toJson(value: unknown): Prisma.InputJsonValue {
  return JSON.parse(toJsonText(value)) as Prisma.InputJsonValue;
}

/** The same as a parameter of a raw query. */
export function toJsonText(value: unknown): string {
  const text = JSON.stringify(value, (_key, item: unknown) =>
    typeof item === "string" ? cleanText(item) : item,
  );
  return text ?? "null";
}

/** The same for a column that may be null. */
export function toJsonOrNull(value: unknown): Prisma.InputJsonValue | typeof Prisma.DbNull {
  return value === null || value === undefined ? Prisma.DbNull : toJson(value);
}
