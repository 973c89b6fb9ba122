/** The options of a release, with their defaults and limits. The console, the command line and the agent load only this file. */
import type { Installed, PatchSettings } from "../patching/request.ts";

export type ReleaseTimeouts = Pick<PatchSettings, "drainTimeoutS" | "updateTimeoutS" | "healthTimeoutS">;

export interface ReleaseRequest extends ReleaseTimeouts {
  cluster: string;
  /** Null, or the cluster's current version, catches up: no migration, and only the hosts that differ. */
  version: string | null;
  /** The version of the hosts that have none recorded, to which a failed release returns them. */
  from: string | null;
}

export const releaseDefaults: ReleaseTimeouts = {
  drainTimeoutS: 60,
  updateTimeoutS: 30 * 60,
  healthTimeoutS: 30,
};

export const releaseScript = "/etc/bulkhead/release";

/** The script could take a leading hyphen for an option. */
export const versionPattern = /^(?!-)[^\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]{1,128}$/u;
export const versionHint =
  "Enter a version of 1 to 128 printable characters that does not begin with a hyphen.";

export function hasVersion(installed: Installed | undefined, version: string): boolean {
  return installed?.version === version && installed.unfinished === null;
}

/** The `application_name` of a migration's database sessions. */
export const migrationApplication = (cluster: string): string => `bulkhead-migration-${cluster}`;
