/**
 * A node's report on its ability to start the groups and to fence its peer. `obstacles.ts` evaluates both
 * reports together.
 */
import * as z from "zod";
import { count, name, rows, sentence } from "../../fleet/schema-parts.ts";

/** A missing prerequisite on this node. `text` and `fix` are sentences without the final period. */
const missingPrerequisite = z.object({
  /** The group that needs it, or null if it is needed for fencing. */
  group: name.nullable(),
  text: sentence,
  fix: sentence,
});
export type MissingPrerequisite = z.infer<typeof missingPrerequisite>;

/** A resource that runs as its own user on a shared disk. */
const service = z.object({
  group: name,
  resource: name,
  user: name,
  uid: count,
  gid: count,
  /** Major version of the installed server, or null if the version does not matter. */
  version: name.nullable(),
  /** The data directory, or null if the disk is not mounted on this node. */
  data: z.object({ path: sentence, uid: count, version: name.nullable() }).nullable(),
});
export type ServiceFact = z.infer<typeof service>;

export const readiness = z.object({
  lacks: rows(missingPrerequisite),
  services: rows(service),
  /** Paths in arguments and parameters, which a resource may or may not need. */
  mentions: rows(z.object({ group: name, resource: name, path: sentence, isPresent: z.boolean() })),
  /** The pair has addresses to hold during a move, but this node has no nft. The text is the fix. */
  nftFix: sentence.exactOptional(),
  /** The pair uses watchdog fencing, and this node's watchdog is the kernel's own. */
  hasSoftdog: z.boolean().exactOptional(),
});
export type Readiness = z.infer<typeof readiness>;
