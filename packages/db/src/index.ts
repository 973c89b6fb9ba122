/** The database package: stores, embedded Postgres and migrations. The only package that knows Prisma. */

export { lastBackupSetting, lastNightlyBackupSetting, recordBackup } from "./backup-record.ts";
export { type Claim, type ClaimOptions, claimDatabase, type Holder } from "./claim.ts";
export { NoConnection } from "./connection/connect.ts";
export { readSettings as readDatabaseUrl } from "./connection/settings.ts";
export { InvalidDatabaseUrl } from "./connection/url.ts";
export { serverVerification } from "./connection/verification.ts";
export {
  type ControllerIdentity,
  clusterKeysSetting,
  keySetting,
  readControllerIdentity,
} from "./controller-identity.ts";
export { type CopiedRows, readCopy, restoredSetting, writeCopy } from "./copy.ts";
export * from "./errors.ts";
export { faultOf } from "./faults.ts";
export { GroupCommit } from "./group-commit.ts";
export { migrate, refuseNewer } from "./migrate.ts";
export { type Db, openDatabase, type Tx, warmUpQueries } from "./open.ts";
export { runningPostgres, startEmbeddedPostgres } from "./postgres/start.ts";
export { prepareRuntimeRole, runtimeUrl } from "./role/index.ts";
export { rosterSetting, StandbyReader } from "./standby-reader.ts";
export { sha256 } from "./stores/audit/append.ts";
export type { AuditTargetRow } from "./stores/audit/targets.ts";
export type { NoticeRow } from "./stores/contacts.ts";
export { grantColumns } from "./stores/grant-columns.ts";
export type { JobRow, JobStepRow } from "./stores/jobs.ts";
export type { MscsHistoryReads, MscsHistoryWrites } from "./stores/mscs.ts";
export type { NodeRow, NodeTelemetry } from "./stores/nodes.ts";
export type { Issuer, OneTimeCredential } from "./stores/one-time-credentials.ts";
export type { PersonRow } from "./stores/people.ts";
export type {
  BundleHead,
  DeploymentNodeState,
  DeploymentRow,
  NodeOutcome,
  PlanRow,
  RevisionRow,
} from "./stores/plans.ts";
export type { SecretRow } from "./stores/secrets.ts";
export type { ServicePeriodRow } from "./stores/service-history.ts";
export type { SessionRow } from "./stores/sessions.ts";
export type { ApiTokenRow } from "./stores/tokens-and-settings.ts";
