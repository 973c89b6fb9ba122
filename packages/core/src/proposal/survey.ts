/** The response of `node.survey`. */

import * as z from "zod";
import { machineRoleNames } from "../fleet/machine-roles.ts";
import { address, count, name, port, programOutput, rows, tunable } from "../fleet/schema-parts.ts";

const url = z.string().regex(/^[\x21-\x7e]{1,2048}$/);
const route = {
  /** The machine's own address, to which all requests went. */
  address,
  /** The last URL that was requested. */
  url,
  /** The ports of all requests. */
  ports: rows(port),
};

/** How a request for the site's URL ended, after the redirects within the site. */
const visit = z.discriminatedUnion("outcome", [
  z.object({
    outcome: z.literal("response"),
    ...route,
    status: count,
    ms: count,
    redirects: count,
    /** The response has the headers of a file or of a cached copy. */
    looksStatic: z.boolean(),
    certificateFault: z.enum(["self-signed", "expired", "other-name", "untrusted"]).exactOptional(),
  }),
  z.object({ outcome: z.literal("other-site"), ...route, location: url }),
  z.object({ outcome: z.literal("loop"), ...route }),
  z.object({ outcome: z.literal("no-response"), ...route, error: programOutput }),
]);
export type Visit = z.infer<typeof visit>;

export const survey = z.object({
  /** The services whose software is installed. */
  preparedFor: rows(z.enum(["wlbs", "mscs", "witness"])),
  /** The role that the machine was last prepared for. */
  role: z.enum(machineRoleNames).exactOptional(),
  /** The fence agents that the machine neither has nor can install from its distribution. */
  lacksFenceAgents: rows(name).exactOptional(),
  /** The TCP servers that clients of a new address would reach. */
  servers: rows(z.object({ port: count, program: name, unit: name.exactOptional() })),
  /** The units to which its web server passes requests. Absent before agent level 2. */
  upstreamUnits: rows(name).exactOptional(),
  /** Whether a request for / on port 80 succeeds. */
  hasHomePage: z.boolean(),
  /** The major version of each database cluster. */
  postgresql: rows(name),
  /** Absent before agent level 2, and unless the machine has one cluster whose settings are all known. */
  tunable: tunable.exactOptional(),
  /** The MAC address that answers for the address in question. */
  addressHolder: name.nullable(),
  /** Only if the survey names a URL, and an address in one of the machine's subnets. */
  visit: visit.exactOptional(),
});
export type Survey = z.infer<typeof survey>;
