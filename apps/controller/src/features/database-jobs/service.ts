/** The `databaseJobs` part of the API context. */
import type { DatabaseJobsContext, DatabaseTarget, Missing } from "@bulkhead/api";
import { judgeCutover } from "@bulkhead/core/mscs";
import { backupView, decideBackup } from "./backup-requests.ts";
import { askFollowers, isSourceWritable } from "./cutover.ts";
import { type Database, findDatabase, observe, type Sources } from "./database.ts";
import { type JobStarter, type Request, type Started } from "./job-starter.ts";
import { checkLock, checkPair, objection } from "./refusals.ts";
import { restore, showRestore } from "./restore-requests.ts";
import { followSteps } from "./stored-job.ts";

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
    planRestore: (input) => on(input, (database) => showRestore(options, database, input)),
    restore: (actor, input) =>
      on(input, (database) => restore(options, { actor, database, verb: "restore" }, input)),
    follow: (actor, input) => on(input, (database) => follow(options, { actor, database, verb: "follow" })),
    cutOver: (actor, input) =>
      on(input, (database) => cutOver(options, { actor, database, verb: "cutover" }, input.isSourceLost)),
  };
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
