/** Questions about resources that run on both nodes: where they run, and whether a node could take over. */
import { bytes, duration } from "../../format/format.ts";
import type { GroupView, InstanceView, ResourceView } from "./view.ts";

/** The nodes on which any instance of the resource is running, starting or stopping. */
export function nodesRunning({ owner, instances }: Pick<ResourceView, "owner" | "instances">): string[] {
  if (instances === undefined) return owner === null ? [] : [owner];
  return instances.filter(({ role }) => role !== undefined).map(({ node }) => node);
}

/** True if every resource of the group runs on both nodes alike. Such a group has no owner and never moves. */
export function isOwnerless({ resources }: { resources: readonly Pick<ResourceView, "runs">[] }): boolean {
  return resources.length > 0 && resources.every(({ runs }) => runs === "both");
}

/** The nodes that serve the group's clients: its owner or, if it has none, each node that runs all of it. */
export function servingNodes(group: GroupView): string[] {
  if (!isOwnerless(group)) return group.owner === null ? [] : [group.owner];
  const wanted = group.resources.filter((item) => !item.isOrderedOffline && item.trial === undefined);
  return (wanted[0]?.instances ?? [])
    .map(({ node }) => node)
    .filter((node) => wanted.every((resource) => instanceOn(resource, node)?.state === "online"));
}

export function instanceOn({ instances }: ResourceView, node: string | null): InstanceView | undefined {
  return instances?.find((instance) => instance.node === node);
}

/** For example "12 MB (3 s)". Null if the replica is not known to be behind. */
export function lagText({ lagBytes = 0, lagS = 0 }: InstanceView): string | null {
  const time = duration(lagS * 1000);
  if (lagBytes === 0) return lagS === 0 ? null : time;
  return lagS === 0 ? bytes(lagBytes) : `${bytes(lagBytes)} (${time})`;
}

/** Why a node's instance cannot take over. */
export interface InstanceObstacle {
  resource: string;
  /** A clause, such as "the replica of db on db-2 is catching up". */
  cause: string;
  /** Whole sentences. */
  fix: string;
  /** It usually ends without an admin. */
  isPassing: boolean;
}

/** The first reason why `node` could not serve the group now. Resources that are offline or on trial don't count. */
export function instanceObstacle(pair: string, group: GroupView, node: string): InstanceObstacle | null {
  const found = group.resources.flatMap((resource) => {
    const instance = instanceOn(resource, node);
    if (instance === undefined || resource.isOrderedOffline || resource.trial !== undefined) return [];
    const isReady = resource.runs === "both" ? instance.state === "online" : instance.canBePromoted !== false;
    return isReady ? [] : [obstacleOf(`${pair}:${group.name}`, resource, instance)];
  });
  return found.find(({ isPassing }) => !isPassing) ?? found[0] ?? null;
}

function obstacleOf(target: string, resource: ResourceView, instance: InstanceView): InstanceObstacle {
  const { name, runs, lastFailure } = resource;
  const { node, state, needs } = instance;
  const subject = runs === "both" ? `${name} on ${node}` : `the replica of ${name} on ${node}`;
  const obstacle = (predicate: string, fix: string | null): InstanceObstacle => ({
    resource: name,
    cause: `${subject} ${predicate}`,
    fix: needs === undefined ? (fix ?? "Wait for it to finish.") : `${needs.replace(/\.$/, "")}.`,
    isPassing: needs === undefined && fix === null,
  });
  const inspect = `If this lasts, check the log of ${name} on ${node}.`;
  if (state === "failed")
    return obstacle(
      lastFailure === null ? "has failed" : `has failed (${lastFailure})`,
      `Fix the cause, then run bulkhead mscs clear ${target}/${name}.`,
    );
  if (instance.replication === "copying") return obstacle("is being copied from the primary", null);
  if (state === "pending") return obstacle("is starting or stopping", null);
  if (state !== "online")
    return obstacle(state === "offline" ? "is not running" : "is not reachable", inspect);
  const lag = lagText(instance);
  if (instance.replication === "catching-up")
    return obstacle(lag === null ? "is catching up" : `is catching up, ${lag} behind`, null);
  if (instance.replication === "disconnected")
    return obstacle("is not connected to the primary", `Check the network between the nodes. ${inspect}`);
  return obstacle("is not known to be up to date", inspect);
}
