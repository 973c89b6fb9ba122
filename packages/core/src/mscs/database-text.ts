/** The words about a database that the command line and the console share. The command line loads nothing else of `index.ts`. */

export * from "./backups/copy-defaults.ts";
export * from "./databases/activity-text.ts";
export * from "./databases/listing.ts";
export { lockQueueText } from "./databases/lock-queues.ts";
export { passwordEffects } from "./databases/passwords.ts";
