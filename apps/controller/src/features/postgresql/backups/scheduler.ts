/** Starts the backups of new data and after a gap, starts the regular restore tests, and keeps the backup machine's timers set. */
import { dueBackupWork, scheduleOf, withBackupNeed } from "@bulkhead/core/mscs";
import { controllerActor } from "../../deployments/apply.ts";
import { type Database, databasesOf, observe, type Sources } from "../database.ts";
import { type JobStarter, runningBackupJob } from "../jobs/job-starter.ts";
import { checkAgents } from "../jobs/refusals.ts";
import { backupJob } from "../jobs/stored-job.ts";
import { scheduleBackups } from "./backup-job.ts";
import { repositoryIdOf } from "./records.ts";

/** A replaced backup machine has no timers, and nothing else would tell it the data directory. */
const scheduleEveryMs = 600_000;

export class BackupScheduler {
  readonly #sources: Sources;
  readonly #starter: JobStarter;
  /** The services for which a request is under way. */
  readonly #busy = new Set<string>();
  readonly #scheduleDueMs = new Map<string, number>();
  #known: { plan: unknown; databases: Database[] } = { plan: undefined, databases: [] };

  constructor(sources: Sources, starter: JobStarter) {
    this.#sources = sources;
    this.#starter = starter;
  }

  /** Call it once a second. */
  check(): void {
    const { fleetCache, backups, failures } = this.#sources;
    const report = (error: unknown): void => failures.report("schedule the database backups", error);
    const plan = fleetCache.applied?.plan;
    if (plan !== this.#known.plan) {
      const databases = databasesOf(this.#sources).filter(({ group }) => group.backup?.machine);
      this.#known = { plan, databases };
      backups.records.keepOnly(databases.map(({ id }) => id)).catch(report);
    }
    for (const database of this.#known.databases) {
      if (this.#busy.has(database.id)) continue;
      this.#busy.add(database.id);
      this.#check(database)
        .catch(report)
        .finally(() => this.#busy.delete(database.id));
    }
  }

  async #check(database: Database): Promise<void> {
    const sources = this.#sources;
    const { backups, clock, runner } = sources;
    const { id, pair, group, nodes } = database;
    const repository = repositoryIdOf(pair.cluster, group);
    const record = backups.records.get(id, repository);
    const holder = runner.lockHolder({ clusters: [pair.cluster], nodes });
    const isChanging = holder?.kind === "deployment" || holder?.kind === "database";
    const work = dueBackupWork(record, scheduleOf(group.backup ?? {}).testEveryDays, clock.nowMs());
    const primary = observe(sources, database)?.primary;
    // A repository of another database is waiting for a restore, and is left alone.
    const isReady =
      primary &&
      (backups.stateOf(id) !== "foreign" || record.mayAdopt) &&
      !checkAgents(sources, [primary, group.backup?.machine ?? ""]);
    const isRunning = runningBackupJob(sources, database) !== undefined;
    if (record.isBackupDue && record.lastFailure === null && (isRunning || isChanging || (work && isReady)))
      backups.expectFirstBackup(id);
    if (isRunning || isChanging) return;
    const need = backups.needOf(id);
    const needy = need && withBackupNeed(record, need);
    if (needy) return await backups.records.update(id, repository, () => needy);
    if (!isReady) return;
    if (work) return await this.#start(database, work, record.mayAdopt === true);
    if (record.isBackupDue || clock.monotonicMs() < (this.#scheduleDueMs.get(id) ?? 0)) return;
    this.#scheduleDueMs.set(id, clock.monotonicMs() + scheduleEveryMs);
    // A failure shows as an old backup, and the next attempt follows anyway.
    await scheduleBackups(sources, database);
  }

  async #start(
    database: Database,
    work: { hasBackup: boolean; hasTest: boolean },
    mayAdopt: boolean,
  ): Promise<void> {
    const sources = this.#sources;
    if (
      !mayAdopt &&
      ["unreadable", null].includes(sources.backups.stateOf(database.id)) &&
      (await sources.backups.refresh(database.id)) === "foreign"
    )
      return;
    if (sources.runner.isStopped) return;
    const actor = controllerActor("backup schedule");
    await this.#starter.start({ actor, database, verb: work.hasBackup ? "back-up" : "test-restore" }, () => {
      const running =
        runningBackupJob(sources, database) ??
        sources.runner.running("database").find(({ row }) => row.subject === database.id);
      return running ? { id: running.row.id } : backupJob(database, work);
    });
  }
}
