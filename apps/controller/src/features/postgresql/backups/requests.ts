/** Answers an admin's requests about a database's backups. */
import type { DatabaseBackupView } from "@bulkhead/api";
import { foreignFix } from "@bulkhead/core/doctor";
import { defaultBackupDirectory, followersOf } from "@bulkhead/core/mscs";
import { type Database, observe, type Sources } from "../database.ts";
import { runningBackupJob } from "../jobs/job-starter.ts";
import { checkAgents, type Objection, objection } from "../jobs/refusals.ts";
import { backupJob, type PlannedJob, stepOf } from "../jobs/stored-job.ts";
import { isReplacement } from "../replacement/replacement-job.ts";
import { repositoryIdOf } from "./records.ts";

export function backupView(sources: Sources, database: Database): DatabaseBackupView | null {
  const { id, pair, group } = database;
  const { machine, s3, directory } = group.backup ?? {};
  if (!machine) return null;
  const { lastTest, lastFailure, testFailure, mayAdopt } = sources.backups.records.get(
    id,
    repositoryIdOf(pair.cluster, group),
  );
  const isForeign =
    sources.backups.stateOf(id) === "foreign" && !mayAdopt && sources.backups.needOf(id) === null;
  return {
    machine,
    place: s3 ? `${s3.endpoint}/${s3.bucket}${directory ?? ""}` : (directory ?? defaultBackupDirectory),
    lastTest,
    lastFailure: lastFailure ?? testFailure,
    // A test that has failed outweighs what the list of files suggests.
    restorable: testFailure ? null : sources.backups.rangesOf(id),
    obstacle: isForeign
      ? `The repository has the backups of another database. ${foreignFix(id, sources.backups.otherStanzaOf(id))}`
      : null,
    runningJob: runningBackupJob(sources, database)?.row.id ?? null,
  };
}

export function decideBackup(
  sources: Sources,
  database: Database,
  testOnly: boolean,
): PlannedJob | Objection | { id: string } {
  const machine = database.group.backup?.machine;
  if (!machine) return objection("no-backups", database);
  const running = runningBackupJob(sources, database)?.row;
  // The first backup starts automatically, usually just before the admin asks for it.
  const isSameWork =
    running?.canceledBy === null && stepOf(running, testOnly ? "test" : "back-up") !== undefined;
  if (running) return isSameWork ? { id: running.id } : objection("busy", running);
  const replacing = sources.runner
    .running("database")
    .find(({ row }) => row.subject === database.id && isReplacement(row));
  if (replacing) return objection("busy", replacing.row);
  const live = observe(sources, database);
  if (!live) return objection("no-report");
  if (live.primary === null)
    return objection(followersOf(live.group).length > 0 ? "following" : "no-primary");
  return (
    checkAgents(sources, [machine, live.primary]) ??
    backupJob(database, { hasBackup: !testOnly, hasTest: true })
  );
}
