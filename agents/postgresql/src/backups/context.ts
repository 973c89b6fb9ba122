/** The context that the node agent gives the backups, and the paths of their files. */
import type { Repository } from "@bulkhead/core/fleet";
import { declaredDirectory } from "@bulkhead/core/mscs";
import type { NodePolicy } from "@bulkhead/core/plan";
import { type Execute, execute, type Logger, silentLogger } from "@bulkhead/runtime";

/** The answer of the resource agent's action `locate`. */
export interface Installation {
  data: string;
  programs: string;
  major: string;
}

export interface BackupPaths {
  /** pgBackRest's configuration and keys. */
  config: string;
  units: string;
  /** Belongs to postgres. It has pgBackRest's locks, and the restore tests of S3 repositories. */
  work: string;
  sockets: string;
}

export interface BackupContext {
  node: string;
  /** The agent's private directory. */
  stateDir: string;
  /** The path of `mscs-backup-task.mjs`. */
  taskProgram: string;
  /** The node's current policy, in which secrets are still references. `applyRepositories` doesn't read it. */
  policy: NodePolicy | null;
  /** Rejects with the reason if the resource of that policy has no usable installation on this node. */
  locate(policy: NodePolicy, group: string, resource: string): Promise<Installation>;
  log?: Logger;
  /** Tests override these two. */
  run?: Execute;
  paths?: BackupPaths;
}

export type Host = Required<BackupContext>;

export const defaultPaths: BackupPaths = {
  config: declaredDirectory,
  units: "/etc/systemd/system",
  work: "/var/lib/bulkhead-pgbackrest",
  sockets: "/run/postgresql",
};

export function hostOf(context: BackupContext): Host {
  return {
    ...context,
    log: context.log ?? silentLogger,
    run: context.run ?? execute,
    paths: context.paths ?? defaultPaths,
  };
}

/** The repository of a stanza whose backups this machine takes. */
export function repositoryOfStanza({ policy, node }: Host, stanza: string): Repository {
  const found = policy?.repositories?.find((one) => one.stanza === stanza && one.machine.node === node);
  if (!found) throw new Error(`${node} is not the backup machine of the stanza ${stanza}.`);
  return found;
}

/** The repository of a group that this node runs. */
export function repositoryOfGroup({ policy, node }: Host, group: string): Repository {
  const found = policy?.repositories?.find(
    (one) => one.group === group && one.nodes.some((member) => member.node === node),
  );
  if (!found) throw new Error(`The policy of ${node} has no backup machine for ${group}.`);
  return found;
}

export function installationOf(
  host: Host,
  target: { group: string; resource: string },
): Promise<Installation> {
  if (host.policy === null) throw new Error(`${host.node} has no policy.`);
  return host.locate(host.policy, target.group, target.resource);
}
