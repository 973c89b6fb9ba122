/** A node's reports about its fence devices during a drill. */
import * as z from "zod";
import { longValue, name, programOutput, rows } from "../../fleet/schema-parts.ts";

export const fenceReport = z.object({
  /** `absent`: not started, or the agent has restarted since. */
  state: z.enum(["absent", "running", "done", "failed"]),
  /** These can fail even if a later level succeeds. */
  failedDevices: rows(name),
  /** The last error, as a phrase. Empty if there was none. */
  error: programOutput,
});
export type FenceReport = z.infer<typeof fenceReport>;

export const fenceWiring = z.object({
  /** How the machine identifies itself: the addresses of its BMC, and its hardware UUID. */
  identities: rows(longValue),
  /** For each device that should fence this node: the addresses, plugs and labels of what it switches. */
  targets: rows(rows(longValue)),
});
export type FenceWiring = z.infer<typeof fenceWiring>;
