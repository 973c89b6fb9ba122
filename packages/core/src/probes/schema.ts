/** A probe in a policy. */
import * as z from "zod";
import { wireShape } from "../fleet/fields/wire.ts";
import { port } from "../fleet/schema-parts.ts";
import {
  dialogFields,
  mountFields,
  plainRequestFields,
  probeFields,
  processFields,
  scriptFields,
  unitFields,
} from "./fields.ts";

/** The TLS settings of a probe. */
const probeTls = z.strictObject({
  /** The SNI name, which the certificate must match. Null sends no SNI. */
  serverName: z.string().min(1).max(253).nullable(),
  /** The trusted certificates: any (no verification), the host's trust store, or a CA file on the host. */
  authority: z.union([
    z.enum(["any", "system"]),
    z.strictObject({ file: z.string().startsWith("/").max(1024) }),
  ]),
});

const httpStatus = z.number().int().min(100).max(599);

/** The check that a health probe performs. Each node runs it against its own service. */
const probeCheck = z.discriminatedUnion("kind", [
  /** Passes if a TCP connection is accepted, and the server sends `expect` if that is set. */
  z.strictObject({ kind: z.literal("tcp"), port, ...wireShape(dialogFields) }),
  /** Passes if a GET returns a status in [statusMin, statusMax], and a body that contains `bodyContains` if that is set. */
  z.strictObject({
    kind: z.literal("http"),
    ...wireShape(plainRequestFields),
    port,
    statusMin: httpStatus,
    statusMax: httpStatus,
    bodyContains: z.string().min(1).max(1024).nullable(),
    /** Absent for plain HTTP. */
    tls: probeTls.exactOptional(),
  }),
  /** Passes on exit code 0. The command is an absolute path, and runs without a shell. */
  z.strictObject({
    kind: z.literal("script"),
    ...wireShape(scriptFields),
    command: z.string().startsWith("/").max(1024),
    args: z.array(z.string().max(1024)).max(32),
  }),
  z.strictObject({ kind: z.literal("unit"), ...wireShape(unitFields) }),
  z.strictObject({ kind: z.literal("process"), ...wireShape(processFields) }),
  z.strictObject({ kind: z.literal("mount"), ...wireShape(mountFields) }),
]);
export type ProbeCheck = z.infer<typeof probeCheck>;

export const probe = z.strictObject({
  ...wireShape(probeFields),
  check: probeCheck,
});
export type Probe = z.infer<typeof probe>;
