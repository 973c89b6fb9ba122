/** Loads the code for databases and backups when it is first needed, so that other machines don't pay for its memory. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { NodePolicy } from "@bulkhead/core/plan";
import type { AppliedPolicy, CreateDatabases, DatabaseContext, DatabaseModule } from "@bulkhead/runtime";

export type LoadDatabases = () => Promise<CreateDatabases>;

export const noPolicy: AppliedPolicy = {
  policy: { service: "none", wall: { vips: [], mscsAddresses: [] } },
  secrets: {},
};

/** Core has this name too, but the agent core must not load that part of it. */
export const declaredDirectory = (root: string): string => join(root, "etc/bulkhead-postgresql");

/** True if the policy declares something, or if an earlier one has left files that may have to change. */
function needsApplying(policy: NodePolicy, root: string): boolean {
  if (policy.service === "wlbs") return existsSync(join(declaredDirectory(root), "pgbackrest.conf"));
  if (policy.repositories?.length || existsSync(declaredDirectory(root))) return true;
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
      if (needsApplying(applied.policy, context.root)) await (await loaded()).apply(applied);
    },
    async answer(applied, args) {
      if (applied.policy.service === "wlbs")
        return { code: "refused", message: "A front-tier host has no database." };
      return (await loaded()).answer(applied, args);
    },
    readLog: async (policy, names, query) => (await loaded()).readLog(policy, names, query),
  };
}
