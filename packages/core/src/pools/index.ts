/** Pauses of PgBouncer around planned work. See docs/guides/pgbouncer.md. */

export type * from "./messages.ts";
export * from "./poolers.ts";
export * from "./verdicts.ts";
