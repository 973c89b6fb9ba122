/** The database parts of the in-memory context. No group has a database. */
import type { ApiContext, Missing } from "../context.ts";
import type { DatabaseTarget } from "../context-databases.ts";

const none = async ({ group }: DatabaseTarget): Promise<Missing> => ({
  missing: `A database in ${group}`,
  fix: "There is none.",
});

const noJob = (_by: unknown, target: DatabaseTarget): Promise<Missing> => none(target);

export const memoryDatabases = (): Pick<ApiContext, "databases" | "databaseJobs"> => ({
  databases: {
    get: async () => null,
    samples: none,
    activity: none,
    signal: noJob,
    create: noJob,
    changePassword: noJob,
    restart: noJob,
    enableChecksums: noJob,
  },
  databaseJobs: {
    backup: async () => null,
    backUp: noJob,
    planRestore: none,
    restore: noJob,
    getCopy: none,
    copy: noJob,
    copyLogin: noJob,
    removeCopy: noJob,
    recover: noJob,
    planUpgrade: none,
    upgrade: noJob,
    planFollow: none,
    follow: noJob,
    planCutover: none,
    cutOver: noJob,
  },
});
