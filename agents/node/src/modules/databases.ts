/** Loads the code for databases and backups when it is first needed, so that other machines don't pay for its memory. */
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import {
  type AppliedPolicy,
  type CreateDatabases,
  type DatabaseContext,
  type DatabaseModule,
  writeIfChanged,
} from "@bulkhead/runtime";

export type LoadDatabases = () => Promise<CreateDatabases>;

export const noPolicy: AppliedPolicy = {
  policy: { service: "none", wall: { vips: [], mscsAddresses: [] } },
  secrets: {},
};

/** Core has this name too, but the agent core must not load that part of it. */
export const declaredDirectory = (root: string): string => join(root, "etc/bulkhead-postgresql");

/** The only file of a machine that is just a client of the databases. */
const caFile = "root.crt";

/** True if the bundle has something for a database, or if an earlier one has left files that may have to change. */
function needsApplying({ policy, secrets }: AppliedPolicy, root: string): boolean {
  const directory = declaredDirectory(root);
  if (policy.service === "wlbs") return existsSync(join(directory, "pgbackrest.conf"));
  if (policy.repositories?.length || secrets.databaseTls?.server) return true;
  if (existsSync(directory) && readdirSync(directory).join() !== caFile) return true;
  return (policy.service === "mscs" ? policy.mscs.groups : [])
    .flatMap(({ resources }) => resources)
    .filter((resource) => resource.type === "replicatedPostgresql")
    .some(
      ({ settings, clients, follow }) => Object.keys(settings ?? {}).length > 0 || clients?.length || follow,
    );
}

export function lazyDatabases(load: LoadDatabases, context: DatabaseContext): DatabaseModule {
  let module: DatabaseModule | null = null;
  const loaded = async (): Promise<DatabaseModule> => {
    const create = await load();
    module ??= create(context);
    return module;
  };
  return {
    async apply(applied) {
      const { databaseTls } = applied.secrets;
      if (databaseTls)
        await writeIfChanged(join(declaredDirectory(context.root), caFile), `${databaseTls.caCert}\n`, 0o644);
      if (needsApplying(applied, context.root)) await (await loaded()).apply(applied);
    },
    async answer(applied, args) {
      if (applied.policy.service === "wlbs")
        return { code: "refused", message: "A front-tier host has no database." };
      return (await loaded()).answer(applied, args);
    },
    readLog: async (policy, names, query) => (await loaded()).readLog(policy, names, query),
  };
}
