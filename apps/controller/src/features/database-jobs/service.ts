/** The `databaseJobs` part of the API context. */
import type { DatabaseBackupView, DatabaseJobsContext, DatabaseTarget, Missing } from "@bulkhead/api";
import { utcSecond } from "@bulkhead/core/format";
import { defaultBackupDirectory, followersOf, judgeCutover } from "@bulkhead/core/mscs";
import { repositoryIdOf } from "../backups/records.ts";
import { askFollowers, isSourceWritable } from "./cutover.ts";
import { type Database, findDatabase, observe, type Sources } from "./database.ts";
import { type JobStarter, type Request, runningBackupJob, type Started } from "./job-starter.ts";
import { checkAgents, checkLock, checkPair, type Objection, objection, refusalOf } from "./refusals.ts";
import { isReplacement } from "./replacement-job.ts";
import { planRestore } from "./restore-plan.ts";
import { backupJob, followSteps, type PlannedJob, restoreSteps, stepOf } from "./stored-job.ts";

type Options = Sources & { starter: JobStarter };

export function databaseJobsService(options: Options): DatabaseJobsContext {
  const on = async <T>(
    target: DatabaseTarget,
    work: (database: Database) => Promise<T>,
  ): Promise<T | Missing> => {
    const database = findDatabase(options, target);
    return "missing" in database ? database : await work(database);
  };
  return {
    async backup(target) {
      const database = findDatabase(options, target);
      return "missing" in database ? null : backupView(options, database);
    },
    backUp: (actor, input) =>
      on(input, (database) =>
        options.starter.start({ actor, database, verb: input.testOnly ? "test-restore" : "back-up" }, () =>
          decideBackup(options, database, input.testOnly),
        ),
      ),
    planRestore: (input) =>
      on(input, async (database) => {
        const planned = await planRestore(options, database, input.at);
        return "plan" in planned ? planned.plan : { refusals: [refusalOf(database.id, "restored", planned)] };
      }),
    restore: (actor, input) =>
      on(input, (database) => restore(options, { actor, database, verb: "restore" }, input)),
    follow: (actor, input) => on(input, (database) => follow(options, { actor, database, verb: "follow" })),
    cutOver: (actor, input) =>
      on(input, (database) => cutOver(options, { actor, database, verb: "cutover" }, input.isSourceLost)),
  };
}

function backupView(sources: Sources, database: Database): DatabaseBackupView | null {
  const { id, pair, group } = database;
  const { machine, s3, directory } = group.backup ?? {};
  if (!machine) return null;
  const { lastTest, lastFailure, testFailure } = sources.backups.records.get(
    id,
    repositoryIdOf(pair.cluster, group),
  );
  return {
    machine,
    place: s3 ? `${s3.endpoint}/${s3.bucket}${directory ?? ""}` : (directory ?? defaultBackupDirectory),
    lastTest,
    lastFailure: lastFailure ?? testFailure,
    runningJob: runningBackupJob(sources, database)?.row.id ?? null,
  };
}

function decideBackup(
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

async function restore(
  options: Options,
  request: Request,
  { at, confirm }: { at: number | null; confirm: string },
): Promise<Started> {
  const { database } = request;
  const { id } = database;
  if (confirm.trim().toLowerCase() !== id.toLowerCase())
    return await options.starter.refuse(request, objection("unconfirmed", id));
  const planned = checkLock(options, database) ?? (await planRestore(options, database, at));
  if (!("plan" in planned)) return await options.starter.refuse(request, planned);
  return await options.starter.start(
    request,
    () =>
      checkLock(options, database) ?? {
        work: "restore",
        title: `Restore of ${id}${at === null ? "" : ` to ${utcSecond(at)}`}`,
        at,
        wasOffline: observe(options, database)?.group.isOrderedOffline === true,
        steps: restoreSteps(database, planned.node),
      },
  );
}

async function follow(options: Options, request: Request): Promise<Started> {
  const { database } = request;
  if (!database.resource.follow) return await options.starter.refuse(request, objection("no-source"));
  const followers = await askFollowers(options, database);
  return await options.starter.start(request, () => {
    const unready = checkLock(options, database) ?? checkPair(options, database, database.nodes);
    if (unready) return unready;
    const live = observe(options, database);
    const holder = live?.instances.find(({ role, canBePromoted }) => role === "primary" || canBePromoted);
    if (holder) return objection("has-own-data", database, holder.node);
    if (followers.length > 0 && !isSourceWritable(followers)) return objection("source-down");
    return {
      work: "follow",
      title: `New copy of the source of ${database.id}`,
      wasOffline: live?.group.isOrderedOffline === true,
      steps: followSteps(database),
    };
  });
}

/** Clients wait from the moment that the source stops, so this asks each node only once. */
async function cutOver(options: Options, request: Request, isSourceLost: boolean): Promise<Started> {
  const { database } = request;
  if (!database.resource.follow) return await options.starter.refuse(request, objection("no-source"));
  const followers = await askFollowers(options, database);
  return await options.starter.start(request, () => {
    const unready = checkLock(options, database) ?? checkPair(options, database, []);
    if (unready) return unready;
    const instances = observe(options, database)?.instances;
    const holder = instances?.find(({ role, canBePromoted }) => role === "primary" || canBePromoted);
    if (holder) return objection("is-primary", holder.node);
    const verdict = judgeCutover(followers, { nodes: database.nodes, isSourceLost });
    if ("objection" in verdict) return verdict.objection;
    const { node } = verdict.follower;
    return (
      checkPair(options, database, [node]) ?? {
        work: "cutover",
        title: `Cutover of ${database.id}`,
        isSourceLost,
        steps: [["promote", node], ["protect"]],
      }
    );
  });
}
