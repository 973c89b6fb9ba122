/** The `databases` and `databaseJobs` parts of the API context. */
import type { DatabaseTarget, Missing, Services } from "@bulkhead/api";
import type { Database } from "@bulkhead/core/mscs";
import { createSerialQueue } from "@bulkhead/runtime";
import { backupView, decideBackup } from "./backups/requests.ts";
import { hasGroup, requireDatabase } from "./catalog.ts";
import type { PostgresqlContext } from "./context.ts";
import { copyLogin, copyView, recover, removeCopy, startCopy } from "./copies/copy-requests.ts";
import type { JobStarter } from "./jobs/job-starter.ts";
import { changePassword } from "./passwords/change-password.ts";
import { cutOver, follow, planCutover, planFollow } from "./replacement/move-in-requests.ts";
import { restore, showRestore } from "./replacement/restore-requests.ts";
import { Activity } from "./servers/activity.ts";
import { createDatabase } from "./servers/create.ts";
import { readSamples } from "./servers/samples.ts";
import { databaseView } from "./servers/view.ts";
import { decideChecksums } from "./settings/checksum-job.ts";
import { decideRestart } from "./settings/restart-job.ts";
import { showUpgrade, upgrade } from "./upgrades/upgrade-requests.ts";

export function postgresqlServices(
  context: PostgresqlContext & { starter: JobStarter },
): Pick<Services, "databases" | "databaseJobs"> {
  const { fleetCache, starter } = context;
  const activity = new Activity(context);
  const passwordChanges = createSerialQueue();
  async function on<T>(
    target: DatabaseTarget,
    work: (database: Database) => Promise<T>,
  ): Promise<T | Missing> {
    const database = requireDatabase(fleetCache, target);
    return "missing" in database ? database : await work(database);
  }
  return {
    databases: {
      async get(target) {
        const view = await on(target, (database) => databaseView(context, database));
        return "missing" in view && hasGroup(fleetCache, target) ? null : view;
      },
      samples: (query) => on(query, (database) => readSamples(context, database, query.from)),
      activity: (query) => on(query, (database) => activity.read(database, query.hasText)),
      signal: (actor, input) => on(input, (database) => activity.signal(actor, database, input)),
      create: (actor, input) =>
        on(input, (database) => createDatabase(context, actor, { ...input, database })),
      changePassword: (actor, input) =>
        passwordChanges.run(() =>
          on(input, (database) => changePassword(context, actor, { ...input, database })),
        ),
      restart: (actor, target) =>
        on(target, (database) => {
          const request = { actor, database, verb: "restart" } as const;
          return starter.startRow(request, () => decideRestart(context, request));
        }),
      enableChecksums: (actor, target) =>
        on(target, (database) => {
          const request = { actor, database, verb: "checksums" } as const;
          return starter.startRow(request, () => decideChecksums(context, request));
        }),
    },
    databaseJobs: {
      async backup(target) {
        const database = requireDatabase(fleetCache, target);
        return "missing" in database ? null : backupView(context, database);
      },
      backUp: (actor, input) =>
        on(input, (database) =>
          starter.start({ actor, database, verb: input.testOnly ? "test-restore" : "back-up" }, () =>
            decideBackup(context, database, input.testOnly),
          ),
        ),
      planRestore: (input) => on(input, (database) => showRestore(context, database, input)),
      restore: (actor, input) =>
        on(input, (database) => restore(context, { actor, database, verb: "restore" }, input)),
      getCopy: (target) => on(target, (database) => copyView(context, database)),
      copy: (actor, input) =>
        on(input, (database) => startCopy(context, { actor, database, verb: "copy" }, input)),
      copyLogin: (actor, target) =>
        on(target, (database) => copyLogin(context, { actor, database, verb: "copy-login" })),
      removeCopy: (actor, target) =>
        on(target, (database) => removeCopy(context, { actor, database, verb: "remove-copy" })),
      recover: (actor, input) =>
        on(input, (database) => recover(context, { actor, database, verb: "recover" }, input)),
      planUpgrade: (input) => on(input, (database) => showUpgrade(context, database, input.version)),
      upgrade: (actor, input) =>
        on(input, (database) => upgrade(context, { actor, database, verb: "upgrade" }, input.version)),
      planFollow: (input) => on(input, (database) => planFollow(context, database)),
      follow: (actor, input) => on(input, (database) => follow(context, { actor, database, verb: "follow" })),
      planCutover: (input) => on(input, (database) => planCutover(context, database)),
      cutOver: (actor, input) =>
        on(input, (database) => cutOver(context, { actor, database, verb: "cutover" }, input.isSourceLost)),
    },
  };
}
