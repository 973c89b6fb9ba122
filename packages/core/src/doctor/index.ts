/** The readiness report: problems, validation, plan warnings and risks in one list. See docs/guides/readiness.md. */

export * from "./backup-copies.ts";
export * from "./backup-watch.ts";
export { backupRisks, unprovenRestoreRisk } from "./backups.ts";
export { blindSpotRisks } from "./blind-spots.ts";
export * from "./controller.ts";
export { checksumRisks, databaseProblems, settingRisks } from "./database-problems.ts";
export * from "./disks.ts";
export * from "./expiry.ts";
export * from "./machine.ts";
export type * from "./machine-report.ts";
export * from "./member.ts";
export * from "./outdated-servers.ts";
export { passedChecks } from "./passed.ts";
export * from "./pools.ts";
export * from "./proofs.ts";
export * from "./report.ts";
export * from "./risk.ts";
export * from "./services.ts";
export * from "./sources.ts";
export * from "./timers.ts";
