/**
 * Reads what earlier releases stored where no migration can reach: the audit chain, immutable plans, the nodes' files, and IDs that
 * admins have recorded. The patterns are those of the releases, so they never follow a rewording.
 */

export * from "./failover-steps.ts";
export * from "./problem-keys.ts";
export * from "./unmasked-changes.ts";
