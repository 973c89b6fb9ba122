/** A machine and its policy, as the backups see them. */

import type { Repository } from "@bulkhead/core/fleet";
import type { NodePolicy } from "@bulkhead/core/plan";
import type { DatabaseNames } from "../server/database.ts";
import type { Location } from "../server/layout.ts";
import type { Machine } from "../server/machine.ts";

export interface BackupContext
  extends Pick<Machine, "node" | "log" | "run" | "stateDir" | "paths" | "taskProgram"> {
  /** The machine's current policy, in which secrets are still references. */
  policy: NodePolicy;
  /** Rejects with the reason if that database has no usable installation on this node. */
  locate(names: DatabaseNames): Promise<Location>;
}

/** The repository of a stanza whose backups this machine takes. */
export function repositoryOfStanza({ policy, node }: BackupContext, stanza: string): Repository {
  const found = policy.repositories?.find((one) => one.stanza === stanza && one.machine.node === node);
  if (!found) throw new Error(`${node} is not the backup machine of the stanza ${stanza}.`);
  return found;
}

/** The repository of a group that this node runs. */
export function repositoryOfGroup({ policy, node }: BackupContext, group: string): Repository {
  const found = policy.repositories?.find(
    (one) => one.group === group && one.nodes.some((member) => member.node === node),
  );
  if (!found) throw new Error(`The policy of ${node} has no backup machine for ${group}.`);
  return found;
}
