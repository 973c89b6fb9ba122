/** The secrets that are sealed in a bundle. */
import { base64Text, count } from "@bulkhead/core/schema";
import * as z from "zod";

/** A PEM certificate or key, with a generous size limit. */
const pem = z.string().min(64).max(16_384);

export const bundleSecrets = z.strictObject({
  /** The WLBS cluster's heartbeat keys, newest first. The first is used for sending, and all are accepted. */
  heartbeatKeys: z
    .array(z.strictObject({ id: count, key: base64Text }))
    .max(16)
    .exactOptional(),
  corosyncAuthkey: base64Text.exactOptional(),
  /** For TLS between a pair and its witness: their shared CA, and the node's certificate and key. */
  witnessTls: z.strictObject({ caCert: pem, cert: pem, key: pem }).exactOptional(),
  /** The same for pgBackRest. Only a machine with `repositories` in its policy gets it. */
  backupTls: z.strictObject({ caCert: pem, cert: pem, key: pem }).exactOptional(),
  /** The CA of the replicated databases. A pair that has one also gets its certificate. Needs agent level 2. */
  databaseTls: z
    .strictObject({ caCert: pem, server: z.strictObject({ cert: pem, key: pem }).exactOptional() })
    .exactOptional(),
  /** The named secrets that the policy refers to, by ID. Omitted if empty, because older agents reject this field. */
  named: z.record(z.string().max(200), z.string().max(4096)).exactOptional(),
});
export type BundleSecrets = z.infer<typeof bundleSecrets>;
