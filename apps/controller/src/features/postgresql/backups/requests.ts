/** Answers an admin's requests about a database's backups. */

import type { DatabaseBackupView } from "@bulkhead/api";
import {
  backupNeed,
  type Database,
  defaultBackupDirectory,
  foreignFix,
  refuseBackup,
  repositoryIdOf,
} from "@bulkhead/core/mscs";
import type { FindingMessage } from "@bulkhead/core/problems";
import { namedJob, type PostgresqlContext, situationOf } from "../context.ts";
import { runningJobOn } from "../jobs/job-starter.ts";
import { backupJob, isReplacement, type PlannedJob, stepOf } from "../jobs/stored-job.ts";

export function backupView(context: PostgresqlContext, database: Database): DatabaseBackupView | null {
  const { id, pair, group } = database;
  const { machine, s3, directory } = group.backup ?? {};
  if (!machine) return null;
  const { lastTest, lastFailure, testFailure, mayAdopt } = context.backups.records.get(
    id,
    repositoryIdOf(pair.cluster, group),
  );
  const report = context.backups.reportOf(id);
  const isForeign = report?.result === "foreign" && !mayAdopt && backupNeed(report) === null;
  return {
    machine,
    place: s3 ? `${s3.endpoint}/${s3.bucket}${directory ?? ""}` : (directory ?? defaultBackupDirectory),
    lastTest,
    lastFailure: lastFailure ?? testFailure,
    // A test that has failed outweighs what the list of files suggests.
    restorable: testFailure ? null : context.backups.rangesOf(id),
    obstacle: isForeign
      ? `The repository has the backups of another database. ${foreignFix(id, context.backups.otherStanzaOf(id))}`
      : null,
    runningJob: runningJobOn(context, "backup", database)?.id ?? null,
  };
}

export function decideBackup(
  context: PostgresqlContext,
  database: Database,
  testOnly: boolean,
): PlannedJob | FindingMessage | { id: string } {
  const running = runningJobOn(context, "backup", database);
  // The first backup starts automatically, usually just before the admin asks for it.
  const isSameWork =
    running?.canceledBy === null && stepOf(running, testOnly ? "test" : "back-up") !== undefined;
  if (isSameWork && database.group.backup?.machine) return { id: running.id };
  const changing = runningJobOn(context, "database", database);
  const other = running ?? (changing && isReplacement(changing) ? changing : null);
  return (
    refuseBackup(situationOf(context, database), other && namedJob(other)) ??
    backupJob(database, { hasBackup: !testOnly, hasTest: true })
  );
}
