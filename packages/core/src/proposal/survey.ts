/** The response of `node.survey`. */

import * as z from "zod";
import { machineRoleNames } from "../fleet/machine-roles.ts";
import { count, name, rows } from "../fleet/schema-parts.ts";

export const survey = z.object({
  /** The services whose software is installed. */
  preparedFor: rows(z.enum(["wlbs", "mscs", "witness"])),
  /** The role that the machine was last prepared for. */
  role: z.enum(machineRoleNames).exactOptional(),
  /** The fence agents that the machine neither has nor can install from its distribution. */
  lacksFenceAgents: rows(name).exactOptional(),
  /** The TCP servers that clients of a new address would reach. */
  servers: rows(z.object({ port: count, program: name, unit: name.exactOptional() })),
  /** Whether a request for / on port 80 succeeds. */
  hasHomePage: z.boolean(),
  /** The major version of each database cluster. */
  postgresql: rows(name),
  /** The MAC address that answers for the address in question. */
  addressHolder: name.nullable(),
});
export type Survey = z.infer<typeof survey>;
