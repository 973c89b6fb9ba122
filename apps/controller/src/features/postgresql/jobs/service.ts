/** The `databaseJobs` part of the API context. */
import type { DatabaseJobsContext, DatabaseTarget, Missing } from "@bulkhead/api";
import { backupView, decideBackup } from "../backups/requests.ts";
import { type Database, findDatabase, type Sources } from "../database.ts";
import { cutOver, follow, planCutover, planFollow } from "../replacement/move-in-requests.ts";
import { restore, showRestore } from "../replacement/restore-requests.ts";
import type { JobStarter } from "./job-starter.ts";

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
    planFollow: (input) => on(input, (database) => planFollow(options, database)),
    follow: (actor, input) => on(input, (database) => follow(options, { actor, database, verb: "follow" })),
    planCutover: (input) => on(input, (database) => planCutover(options, database)),
    cutOver: (actor, input) =>
      on(input, (database) => cutOver(options, { actor, database, verb: "cutover" }, input.isSourceLost)),
  };
}
