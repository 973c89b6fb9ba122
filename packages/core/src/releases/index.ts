/** Releases of an application: their plan, the migration, each host's turn, and the undo. See docs/guides/releases.md. */
export { advanceRelease } from "./advance.ts";
export { type ChangedHost, findBrokenHost } from "./host-watch.ts";
export { lockTimeoutMs, lockWaitText } from "./lock-waits.ts";
export { sayRelease } from "./messages.ts";
export { advanceMigration, refuseNextMigration } from "./migration.ts";
export { hasStopped, hostsToUndo, missedHosts, type ReleaseOutcome, releaseSummary } from "./outcome.ts";
export * from "./plan.ts";
export * from "./request.ts";
export { haltedStep, restartSummary, sayRestart } from "./restart.ts";
export type { ScriptReport } from "./script-report.ts";
export {
  followWorkers,
  judgeWorkers,
  type WatchedWorker,
  type WorkerRuns,
  workersToWatch,
} from "./workers.ts";
