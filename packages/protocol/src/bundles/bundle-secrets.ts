/** The secrets that are sealed in a bundle. */
import { base64Text, count } from "@bulkhead/core/schema";
import * as z from "zod";

/** A certificate or key with room to spare. */
const pem = z.string().min(64).max(16_384);

export const bundleSecrets = z.strictObject({
  /** Heartbeat keys of the WLBS cluster, newest first; all are accepted, the first is used for sending. */
  heartbeatKeys: z
    .array(z.strictObject({ id: count, key: base64Text }))
    .max(16)
    .exactOptional(),
  corosyncAuthkey: base64Text.exactOptional(),
  /** For the TLS between a pair and its witness: the authority both trust, and the node's own certificate and key. */
  witnessTls: z.strictObject({ caCert: pem, cert: pem, key: pem }).exactOptional(),
  /** The named secrets that the policy refers to, by ID. Older agents refuse this member, so it is absent if there are none. */
  named: z.record(z.string().max(200), z.string().max(4096)).exactOptional(),
});
export type BundleSecrets = z.infer<typeof bundleSecrets>;
