/** One connection that an observer makes, and its result. */
import * as z from "zod";
import {
  address,
  expiringCertificate,
  port,
  programOutput,
  servedCertificate,
} from "../fleet/schema-parts.ts";

export const checksPerCommandMax = 256;

const request = z.discriminatedUnion("kind", [
  /** Connects and closes, without sending anything. */
  z.strictObject({ kind: z.literal("tcp") }),
  z.strictObject({
    kind: z.literal("http"),
    path: z.string().max(1024),
    host: z.string().max(253).nullable(),
    statusMin: z.number(),
    statusMax: z.number(),
    bodyContains: z.string().max(1024).nullable(),
    tls: z
      .strictObject({
        serverName: z.string().max(253).nullable(),
        authority: z.union([z.enum(["any", "system"]), z.strictObject({ file: z.string().max(1024) })]),
      })
      .exactOptional(),
  }),
  z.strictObject({
    kind: z.literal("postgresql"),
    user: z.string().max(63),
    database: z.string().max(63),
    /** No path, so that a check cannot send any other file to a server. */
    passwordFile: z
      .string()
      .regex(/^\w[\w.-]*$/)
      .nullable(),
  }),
]);
export type OutsideRequest = z.infer<typeof request>;

const check = z.strictObject({
  address,
  port,
  /** 0 lets the kernel choose. */
  sourcePort: port,
  timeoutMs: z.number().int().min(1).max(30_000),
  request,
});
export type OutsideCheck = z.infer<typeof check>;
export type Endpoint = Pick<OutsideCheck, "address" | "port">;
export const outsideChecks = z.array(check).max(checksPerCommandMax);

const result = z.object({
  /** `skipped`: the observer could not make the check, which says nothing about the service. */
  outcome: z.enum(["passed", "failed", "refused", "skipped"]),
  /** A phrase such as "status 503, expected 200-399". */
  text: programOutput,
  /** The observer's address on this path. Null if it has no route. */
  source: address.nullable(),
  ms: z.number().min(0),
  /** The TCP handshake completed. */
  isConnected: z.boolean(),
  /** For a failure: the server did not respond in time. */
  isTimeout: z.boolean().exactOptional(),
  /** The server sent data without being asked. */
  isGreeted: z.boolean().exactOptional(),
  certificate: expiringCertificate.exactOptional(),
  /** Present if the address is the machine's own, and its server completed a TLS handshake. */
  served: servedCertificate.exactOptional(),
});
export type CheckResult = z.infer<typeof result>;
export const checkResults = z.array(result).max(checksPerCommandMax);
