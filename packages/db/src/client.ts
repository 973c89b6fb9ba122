/** The Prisma client on a pool of its own, and the small conversions that every store needs. */
import { cleanText } from "@bulkhead/core/audit";
import { PrismaPg } from "@prisma/adapter-pg";
import { ServerPool } from "./connection/pool.ts";
import { enterTerm } from "./fence.ts";
import { Prisma, PrismaClient } from "./generated/client.ts";

/** What a store may use: the client itself or a transaction of it. */
export type Client = Prisma.TransactionClient;

export interface Connections {
  prisma: PrismaClient;
  /** For what Prisma is too slow for: long reads of the audit chain. */
  pool: ServerPool;
  close(): Promise<void>;
}

/** `urlNow` is asked whenever the pool looks for its server. A read-only server still answers reads. */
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
