/** The decisions that only a database's node, its backup machine or the controller makes. They are not in `index.ts`, because every node of a pair loads all of that. */
export * from "./backups/config-text.ts";
export * from "./backups/copies.ts";
export * from "./backups/restore-choice.ts";
export * from "./backups/verification.ts";
export * from "./databases/lockouts.ts";
export * from "./databases/move-in/copying.ts";
export { sqlIdentifier } from "./databases/move-in/findings.ts";
export * from "./databases/trial.ts";
export * from "./databases/upgrade.ts";
