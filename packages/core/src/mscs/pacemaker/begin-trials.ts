/** Decides which kind of trial each new resource gets. The planner and the agents share this (docs/internals/decisions/0018). */
import { isSameJson } from "../../fleet/index.ts";
import { withDependencies } from "../commands/objects.ts";
import { isCloned } from "../resources/runs.ts";
import { holdsSharedDisk, isServer } from "../resources/types.ts";
import type { MscsGroup, MscsPolicy, MscsResource } from "../types.ts";
import { type CibModel, primitivesOf, resourceId } from "./cib-model.ts";
import { compileCib } from "./compile-cib.ts";
import { startSequence } from "./compile-group.ts";
import type { Trials } from "./trial.ts";

/** The pair's configuration before a policy is written. */
export interface FormerConfiguration {
  model: CibModel;
  trials: Trials;
  /** True if a command took the group or resource with this CIB ID offline. */
  isOffline(id: string): boolean;
}

/** Why a new resource cannot be isolated from its group. */
type EssentialReason =
  /** The group has nothing else yet. */
  | { cause: "new-group" }
  /** `user` is an existing resource that depends on it, and would not be safe or running without it. */
  | { cause: "disk" | "restart"; user: string };

export interface NewResource {
  id: string;
  group: string;
  name: string;
  /** Null if the resource is isolated. */
  essential: EssentialReason | null;
}

/** The trials after `policy` is written: those that continue, and those that it begins. */
export function trialsAfter(policy: MscsPolicy, former: FormerConfiguration): Trials {
  const found = newResources(policy, former);
  const idsOf = (items: NewResource[]) => items.map(({ id }) => id);
  return {
    isolated: idsOf(found.filter(({ essential }) => essential === null)),
    essential: [...former.trials.essential, ...idsOf(found.filter(({ essential }) => essential !== null))],
  };
}

/** The resources that `policy` adds, and those that are still isolated. Clones have no trial. */
export function newResources(policy: MscsPolicy, former: FormerConfiguration): NewResource[] {
  const compiled = compileCib(policy);
  return policy.groups.flatMap((group) => {
    const idOf = (name: string) => resourceId(group.name, name, policy.engine);
    const old = primitivesOf(former.model, group.name).filter(
      ({ id }) => !former.trials.isolated.includes(id),
    );
    const isOld = ({ name }: MscsResource) => old.some(({ id }) => id === idOf(name));
    const isRestarting = !old.every(({ id, agent, attributes }) =>
      primitivesOf(compiled, group.name).some((next) =>
        isSameJson([next.id, next.agent, next.attributes], [id, agent, attributes]),
      ),
    );
    const users = group.resources.filter(isOld);
    const reasonFor = (resource: MscsResource): EssentialReason | null => {
      if (users.length === 0)
        return firstService(group).includes(resource.name) ? { cause: "new-group" } : null;
      const user = users.find(({ name }) => withDependencies(group, name).includes(resource.name))?.name;
      if (user === undefined) return null;
      if (mayBeStorage(resource)) return { cause: "disk", user };
      // A trial that is already running may have failed, so another change must not end its isolation.
      const isAdded = !former.trials.isolated.includes(idOf(resource.name));
      const isStopping =
        (isAdded && isRestarting) || [group.name, idOf(user)].some((id) => former.isOffline(id));
      return isStopping ? { cause: "restart", user } : null;
    };
    const added = group.resources.filter((resource) => !isOld(resource) && !isCloned(resource));
    // An essential resource cannot start without its dependencies.
    const reasonsFor = (name: string) =>
      added.flatMap((other) =>
        withDependencies(group, other.name).includes(name) ? (reasonFor(other) ?? []) : [],
      );
    return added.map(({ name }) => ({
      id: idOf(name),
      group: group.name,
      name,
      essential: reasonsFor(name)[0] ?? null,
    }));
  });
}

/** The least that serves a client: the disks, addresses and names, and the server that starts first. */
function firstService(group: MscsGroup): string[] {
  const first = startSequence(group).find(isServer);
  return group.resources
    .filter((item) => !isServer(item) || item.name === first?.name)
    .map(({ name }) => name);
}

/** A program that starts without its disk writes to the directory below it. As for R26, any `ocf` resource counts. */
function mayBeStorage(resource: MscsResource): boolean {
  return resource.type === "ocf" || holdsSharedDisk(resource);
}
