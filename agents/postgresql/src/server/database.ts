/** Finds a replicated database in a policy, and its server on this node. */

import {
  type DeclaredDatabase,
  declaredDatabases,
  type MscsPolicy,
  resourceId,
  type Source,
} from "@bulkhead/core/mscs";
import type { NodePolicy } from "@bulkhead/core/plan";
import { unsandboxed } from "@bulkhead/runtime";
import { type Layout, type Location, parseLocation } from "./layout.ts";
import type { Machine } from "./machine.ts";

export interface PairDatabase extends DeclaredDatabase {
  /** The resource's ID in Pacemaker. */
  id: string;
  policy: MscsPolicy;
}

export interface DatabaseNames {
  group: string;
  /** Without it, the group's first database. */
  resource?: string;
}

export const pairOf = (policy: NodePolicy): MscsPolicy | null =>
  policy.service === "mscs" ? policy.mscs : null;

export function databasesOf(policy: MscsPolicy | null): PairDatabase[] {
  if (policy === null) return [];
  return declaredDatabases(policy).map((database) => ({
    ...database,
    id: resourceId(database.group.name, database.resource.name, policy.engine),
    policy,
  }));
}

export function findDatabase(policy: MscsPolicy | null, names: DatabaseNames): PairDatabase | undefined {
  return databasesOf(policy).find(
    ({ group, resource }) =>
      group.name === names.group && resource.name === (names.resource ?? resource.name),
  );
}

export function requireDatabase(node: string, policy: MscsPolicy | null, names: DatabaseNames): PairDatabase {
  const target = findDatabase(policy, names);
  if (target) return target;
  throw new Error(`The policy of ${node} has no replicated database ${names.group}/${names.resource}.`);
}

export async function runningLayout(machine: Machine, { resource, id }: PairDatabase): Promise<Layout> {
  const layout = await machine.layoutOf(resource, id);
  if (layout === null) throw new Error(`PostgreSQL is not running on ${machine.node}.`);
  return layout;
}

/** Asks the resource agent where it would run the server. It needs neither a running server nor a pair. */
export async function locate(machine: Machine, { id, resource }: PairDatabase): Promise<Location> {
  const environment = {
    OCF_ROOT: "/usr/lib/ocf",
    OCF_RESOURCE_INSTANCE: id,
    OCF_RESKEY_CRM_meta_on_node: machine.node,
    OCF_RESKEY_data_directory: resource.dataDir ?? "",
    OCF_RESKEY_config_file: resource.configFile ?? "",
    OCF_RESKEY_program_directory: resource.binDir ?? "",
    OCF_RESKEY_port: resource.port,
  };
  const words = Object.entries(environment).map(([name, value]) => `${name}=${value}`);
  const { code, stdout, stderr } = await unsandboxed(machine.run)("env", [
    ...words,
    "sh",
    machine.resourceAgent,
    "locate",
  ]);
  const location = code === 0 ? parseLocation(stdout) : null;
  if (location === null) throw new Error(stderr.trim() || `PostgreSQL was not found on ${machine.node}.`);
  return location;
}

/** Throws if the database follows none. */
export function requireSource({ group, resource }: PairDatabase): Source {
  if (!resource.follow) throw new Error(`${group.name} follows no source.`);
  return resource.follow;
}
