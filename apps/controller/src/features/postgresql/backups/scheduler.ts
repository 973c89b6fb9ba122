/** Starts the backups of new data and after a gap, starts the regular restore tests, and keeps the backup machine's timers set. */
import {
  type BackupMove,
  type Database,
  nextBackupMove,
  repositoryIdOf,
  scheduleOf,
} from "@bulkhead/core/mscs";
import { controllerActor } from "../../deployments/apply.ts";
import { deployedDatabases, observe } from "../catalog.ts";
import type { PostgresqlContext } from "../context.ts";
import { type JobStarter, runningJobOn } from "../jobs/job-starter.ts";
import { backupJob, backupMachineOf } from "../jobs/stored-job.ts";
import { scheduleBackups } from "./backup-job.ts";

/** A replaced backup machine has no timers, and nothing else would tell it the data directory. */
const scheduleEveryMs = 600_000;

export class BackupScheduler {
  readonly #context: PostgresqlContext;
  readonly #starter: JobStarter;
  /** The services for which a request is under way. */
  readonly #busy = new Set<string>();
  readonly #scheduleDueMs = new Map<string, number>();
  #known: { plan: unknown; databases: Database[] } = { plan: undefined, databases: [] };

  constructor(context: PostgresqlContext, starter: JobStarter) {
    this.#context = context;
    this.#starter = starter;
  }

  /** Call it once a second. */
  check(): void {
    const { fleetCache, backups, failures } = this.#context;
    const report = (error: unknown): void => failures.report("schedule the database backups", error);
    const plan = fleetCache.applied?.plan;
    if (plan !== this.#known.plan) {
      const databases = deployedDatabases(fleetCache).filter(({ group }) => group.backup?.machine);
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
    const context = this.#context;
    const { backups, clock, runner, hub } = context;
    const { id, pair, group, nodes } = database;
    const repository = repositoryIdOf(pair.cluster, group);
    const holder = runner.lockHolder({ clusters: [pair.cluster], nodes });
    const isChanging = holder?.kind === "deployment" || holder?.kind === "database";
    const primary = observe(context, database)?.primary;
    const move = nextBackupMove({
      record: backups.records.get(id, repository),
      report: backups.reportOf(id),
      testEveryDays: scheduleOf(group.backup ?? {}).testEveryDays,
      now: clock.nowMs(),
      isReachable: primary ? hub.isOnline(primary) && hub.isOnline(backupMachineOf(group)) : false,
      isBusy: isChanging || runningJobOn(context, "backup", database) !== undefined,
    });
    if (move.isFirstBackupExpected) backups.expectFirstBackup(id);
    if (move.kind === "store") return await backups.records.update(id, repository, () => move.record);
    if (move.kind === "start") return await this.#start(database, move);
    if (move.kind === "wait" || clock.monotonicMs() < (this.#scheduleDueMs.get(id) ?? 0)) return;
    this.#scheduleDueMs.set(id, clock.monotonicMs() + scheduleEveryMs);
    // A failure shows as an old backup, and the next attempt follows anyway.
    await scheduleBackups(context, database);
  }

  async #start(database: Database, work: Extract<BackupMove, { kind: "start" }>): Promise<void> {
    const context = this.#context;
    if (work.checksFirst && (await context.backups.refresh(database.id))?.result === "foreign") return;
    if (context.runner.isStopped) return;
    const actor = controllerActor("backup schedule");
    await this.#starter.start({ actor, database, verb: work.hasBackup ? "back-up" : "test-restore" }, () => {
      const running =
        runningJobOn(context, "backup", database) ?? runningJobOn(context, "database", database);
      return running ? { id: running.id } : backupJob(database, work);
    });
  }
}
