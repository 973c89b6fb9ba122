/** Finds the files and programs of this node's PostgreSQL servers. */

import { existsSync } from "node:fs";
import {
  declaredDirectory,
  type MscsPolicy,
  type PostgresResource,
  postgresResources,
  resourceId,
} from "@bulkhead/core/mscs";
import { readTextOrEmpty } from "@bulkhead/runtime";
import { withPostgresPrograms } from "./programs.ts";

export interface Layout {
  data: string;
  /** The admin's postgresql.conf. */
  config: string;
  /** The file with the fleet file's settings, if there is one. */
  declared?: string;
  programs: string;
  port: number;
  socketDirectory: string;
  /** Null on a shared disk. */
  replicated: { major: string } | null;
}

/** Where a replicated server is, whether or not it runs. The records of tasks store it. */
export interface Installation {
  data: string;
  programs: string;
  major: string;
}

export type Location = Installation & Pick<Layout, "config">;

export const socketDirectory = "/run/postgresql";

/** Where the resource agent of a replicated server keeps its state files. */
export const stateDirectoryOf = (id: string): string => `/run/resource-agents/bulkhead-${id}.d`;

/** Reads the resource agent's layout file, or its answer to `locate`. Null if it is incomplete. */
export function parseLocation(text: string): Location | null {
  const [data, config, programs, major] = text.split("\n");
  return data && programs && major
    ? { data, config: config || `${data}/postgresql.conf`, programs, major }
    : null;
}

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
  const socket = { port: resource.port, socketDirectory };
  if (resource.type === "postgresql") {
    const { dataDir: data, configFile, binDir } = resource;
    const config = configFile || `${data}/postgresql.conf`;
    return { ...socket, data, config, programs: binDir ?? "/usr/bin", replicated: null };
  }
  const location = parseLocation(await readTextOrEmpty(`${stateDirectoryOf(id)}/layout`));
  if (location === null) return null;
  const { major, ...files } = location;
  const declared = `${declaredDirectory}/${id}/settings.conf`;
  return { ...socket, ...files, ...(existsSync(declared) && { declared }), replicated: { major } };
}
