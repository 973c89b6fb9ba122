/** The parts that every node of a pair loads. The rest is behind `index.ts`, which is loaded only when it is needed. */
export { readBackup } from "./backups/last-backup.ts";
export { createPostgresWatch } from "./facts/watch.ts";
export { awaitWrites } from "./server/await-writes.ts";
