/** The messages of releases: a call of the admin's script, and the version that a host reports. */
import { versionPattern } from "@bulkhead/core/releases/request";
import { name } from "@bulkhead/core/schema";
import * as z from "zod";

const version = z.string().regex(versionPattern);

export const releaseCall = z.object({
  phase: z.enum(["migrate", "install"]),
  cluster: name,
  node: name,
  version,
  previous: version.nullable(),
  /** After this time, an installation is killed. */
  timeoutS: z.number().int().min(1).max(86_400),
});
export type ReleaseCall = z.infer<typeof releaseCall>;

/** See `Installed` in core. */
export const installedVersion = z.object({
  cluster: name,
  version: version.nullable(),
  unfinished: version.nullable(),
});
