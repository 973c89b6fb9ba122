/**
 * The building blocks of the other schemas, with size limits that no legitimate message reaches. Agent reports are defined once, as
 * schemas with inferred types. Only `protocol` uses the schemas at runtime; all other packages import just the types.
 */
import * as z from "zod";
import type { ProgramOutput } from "./text/program-output.ts";

/** The name of a node, cluster, group, resource or interface. */
export const name = z.string().min(1).max(128);
/** A resource name, qualified by its group. */
export const objectName = z.string().min(1).max(256);
/** An IP address. It is not parsed here; core canonicalizes it before comparing. */
export const address = z.string().min(2).max(64);
/** Text for people, which can quote a program's output. The controller masks it on arrival, and never decides on it. */
export const sentence = z.string().max(4096);
/** The result of a probe or check, or a line of a log. */
export const programOutput: z.ZodType<ProgramOutput> = z.string().max(4096);
/** A path, version, ID or setting. Unlike a sentence, it may be compared. */
export const longValue = z.string().max(4096);
/** Epoch milliseconds, counters, generations. */
export const count = z.number().int().min(0).max(Number.MAX_SAFE_INTEGER);
export const prefixLength = z.number().int().min(0).max(128);
export const port = z.number().int().min(0).max(65535);
export const hostId = z.number().int().min(1).max(32);
export const base64Text = z
  .string()
  .max(700_000)
  .regex(/^[A-Za-z0-9+/]*={0,2}$/);
/** Nonces, key IDs, and other base64url strings. */
export const idText = z
  .string()
  .min(1)
  .max(128)
  .regex(/^[A-Za-z0-9_.:-]+$/);
export const signature = z
  .string()
  .max(128)
  .regex(/^[A-Za-z0-9+/]+={0,2}$/);

export const expiringCertificate = z.object({ expiresAt: count, isRejected: z.boolean() });

/** The parts of a certificate that clients check. Times are in epoch milliseconds. */
export const servedCertificate = z.object({
  /** The name that was requested with SNI. */
  serverName: z.string().max(253).nullable(),
  /** Its DNS names, in lowercase. */
  names: z.array(z.string().max(253)).max(250),
  /** The issuer of the last certificate in its chain. That is the root CA, unless the chain is incomplete. */
  authority: z.string().max(200),
  isSelfSigned: z.boolean(),
  /** It is valid now, and its chain leads to a CA that browsers trust. */
  isPublic: z.boolean(),
  issuedAt: count.max(8.64e15),
  expiresAt: count.max(8.64e15),
});
export type ServedCertificate = z.infer<typeof servedCertificate>;

/** An array with the standard length limit. */
export function rows<T extends z.ZodType>(row: T): z.ZodArray<T> {
  return z.array(row).max(4096);
}

/** What decides the PostgreSQL settings that are proposed for a machine. */
export const tunable = z.object({
  memoryBytes: count,
  /** On the file system of the WAL. */
  freeBytes: count,
  /** The library pg_stat_statements is installed. */
  hasStatements: z.boolean(),
  /** Those of the settings that an admin has set. */
  chosen: z.array(name).max(100),
});
export type Tunable = z.infer<typeof tunable>;
