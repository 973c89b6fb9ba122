/** One replicated database on this node, and the parts of the machine that its handlers use. */
import { type DeclaredDatabase, declaredDatabases, type MscsPolicy, resourceId } from "@bulkhead/core/mscs";
import type { NodePolicy } from "@bulkhead/core/plan";
import { type Clock, type Execute, executeOk, type Logger } from "@bulkhead/runtime";
import type { Layout } from "../facts/queries.ts";
import { hiddenBySandbox } from "./access.ts";
import type { layoutOf } from "./layout.ts";

export interface Machine {
  node: string;
  clock: Clock;
  log: Logger;
  /** It has one subdirectory of declared files for each database. */
  directory: string;
  /** The path of the resource agent that was shipped with this program. */
  resourceAgent: string;
  run: Execute;
  /** Runs a program outside the agent's sandbox. */
  outside: Execute;
  layoutOf: typeof layoutOf;
}

export interface Target extends DeclaredDatabase {
  /** The resource's ID in Pacemaker. */
  id: string;
  policy: MscsPolicy;
}

export const pairOf = (policy: NodePolicy): MscsPolicy | null =>
  policy.service === "mscs" ? policy.mscs : null;

export function targetsOf(policy: MscsPolicy | null): Target[] {
  if (policy === null) return [];
  return declaredDatabases(policy).map((database) => ({
    ...database,
    id: resourceId(database.group.name, database.resource.name, policy.engine),
    policy,
  }));
}

export function findTarget(
  policy: MscsPolicy | null,
  names: { group: string; resource: string },
): Target | undefined {
  return targetsOf(policy).find(
    ({ group, resource }) => group.name === names.group && resource.name === names.resource,
  );
}

export function requireTarget(
  node: string,
  policy: MscsPolicy | null,
  names: { group: string; resource: string },
): Target {
  const target = findTarget(policy, names);
  if (target) return target;
  throw new Error(`The policy of ${node} has no replicated database ${names.group}/${names.resource}.`);
}

export async function runningLayout(machine: Machine, { resource, id }: Target): Promise<Layout> {
  const layout = await machine.layoutOf(resource, id);
  if (layout === null) throw new Error(`PostgreSQL is not running on ${machine.node}.`);
  return layout;
}

/** A transient unit costs far more than a child process, so it is used only for paths that the sandbox hides. */
export function runnerFor({ run, outside }: Machine, path: string): Execute {
  return hiddenBySandbox().some((hidden) => path.startsWith(`${hidden}/`)) ? outside : run;
}

export type Location = Pick<Layout, "data" | "config" | "programs"> & { major: number };

/** Asks the resource agent where it would run the server. It needs neither a running server nor a pair. */
export async function locate(machine: Machine, { id, resource }: Target): Promise<Location> {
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
  const { code, stdout, stderr } = await machine.outside("env", [
    ...words,
    "sh",
    machine.resourceAgent,
    "locate",
  ]);
  const [data, config, programs, major] = stdout.split("\n");
  if (code !== 0 || !data || !programs)
    throw new Error(stderr.trim() || `PostgreSQL was not found on ${machine.node}.`);
  return { data, config: config || `${data}/postgresql.conf`, programs, major: Number(major) };
}

/** A child process reads it, so that a dead disk cannot block the agent. */
export async function diskOf(machine: Machine, path: string): Promise<{ bytes: number; freeBytes: number }> {
  const text = await executeOk(runnerFor(machine, path), ["stat", "-f", "-c", "%S %b %f %a", "--", path], {
    timeoutMs: 4000,
  });
  const [size = 0, blocks = 0, free = 0, available = 0] = text.split(" ").map(Number);
  // Like df, this leaves out the blocks that are reserved for root.
  return { bytes: (blocks - free + available) * size, freeBytes: available * size };
}
