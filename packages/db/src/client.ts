/** The Prisma client with its own pool, and conversion helpers for the stores. */
import { cleanText } from "@bulkhead/core/audit";
import { PrismaPg } from "@prisma/adapter-pg";
import { ServerPool } from "./connection/pool.ts";
import { enterTerm } from "./fence.ts";
import { Prisma, PrismaClient } from "./generated/client.ts";

/** The Prisma client or one of its transactions. */
export type Client = Prisma.TransactionClient;

export interface Connections {
  prisma: PrismaClient;
  /** For queries where Prisma is too slow, such as long reads of the audit log. */
  pool: ServerPool;
  close(): Promise<void>;
}

/** `urlNow` is called whenever the pool looks up its server. A read-only server can still serve reads. */
export function connect(urlNow: () => string, term?: string): Connections {
  const pool = new ServerPool(urlNow, {
    max: 12,
    isReadOnly: true,
    ...(term === undefined ? {} : { prepare: (client) => enterTerm(client, term) }),
  });
  const prisma = new PrismaClient({ adapter: new PrismaPg(pool) });
  const close = async () => {
    await prisma.$disconnect();
    await pool.end();
  };
  return { prisma, pool, close };
}

/** Makes a sorted query start after the row with this ID, or at the first row if it is null. */
export const afterRow = (id: string | null): { cursor?: { id: string }; skip?: number } =>
  id === null ? {} : { cursor: { id }, skip: 1 };

/** A page by time includes every row with the time of its last one, because the next page begins before that time. */
export async function pageWithTies<Row>(
  limit: number,
  timeOf: (row: Row) => Date,
  find: (query: { take?: number; since?: { gte: Date } }) => Promise<Row[]>,
): Promise<Row[]> {
  const rows = await find({ take: limit + 1 });
  const [last, next] = rows.slice(limit - 1).map(timeOf);
  return last && last.getTime() === next?.getTime()
    ? await find({ since: { gte: last } })
    : rows.slice(0, limit);
}

/** Conversions between timestamp columns and epoch milliseconds. */
export const toMs = (at: Date): number => at.getTime();
export const toMsOrNull = (at: Date | null): number | null => at?.getTime() ?? null;
export const toDate = (ms: number): Date => new Date(ms);
export const toDateOrNull = (ms: number | null): Date | null => (ms === null ? null : toDate(ms));

/**
 * Converts a value for a JSON column. Characters that Postgres cannot store are replaced, because agents can
 * send anything.
 */
export function toJson(value: unknown): Prisma.InputJsonValue {
  return JSON.parse(toJsonText(value)) as Prisma.InputJsonValue;
}

/** Like `toJson`, but for a parameter of a raw query. */
export function toJsonText(value: unknown): string {
  const text = JSON.stringify(value, (_key, item: unknown) =>
    typeof item === "string" ? cleanText(item) : item,
  );
  return text ?? "null";
}

/** Like `toJson`, but for a nullable column. */
export function toJsonOrNull(value: unknown): Prisma.InputJsonValue | typeof Prisma.DbNull {
  return value === null || value === undefined ? Prisma.DbNull : toJson(value);
}
