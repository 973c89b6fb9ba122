/** Finds the files and programs of this node's PostgreSQL servers. */
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import {
  declaredDirectory,
  type MscsPolicy,
  type PostgresResource,
  postgresResources,
  resourceId,
} from "@bulkhead/core/mscs";
import type { Layout } from "../facts/queries.ts";
import { withPostgresPrograms } from "./programs.ts";

export async function layoutsOf(policy: MscsPolicy, groupName: string): Promise<(Layout | null)[]> {
  const servers = postgresResources(await withPostgresPrograms(policy)).filter(
    ({ group }) => group.name === groupName,
  );
  return Promise.all(
    servers.map(({ resource }) => layoutOf(resource, resourceId(groupName, resource.name, policy.engine))),
  );
}

/** The resource agent of a replicated server writes its layout. Null while that server is not running. */
export async function layoutOf(resource: PostgresResource, id: string): Promise<Layout | null> {
  const [data, config, programs, major] =
    resource.type === "postgresql"
      ? [resource.dataDir, resource.configFile, resource.binDir ?? "/usr/bin"]
      : (await readFile(`/run/resource-agents/bulkhead-${id}.d/layout`, "utf8").catch(() => "")).split("\n");
  if (!data || !programs) return null;
  const declared = `${declaredDirectory}/${id}/settings.conf`;
  return {
    ...(major && existsSync(declared) && { declared }),
    data,
    config: config || `${data}/postgresql.conf`,
    programs,
    port: resource.port,
    socketDirectory: "/run/postgresql",
    replicated: major ? { major } : null,
  };
}
