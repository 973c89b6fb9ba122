/** Why a node could not serve a group now: the state of its instances, and of its path to the gateways. */

import { asFix, type Fix, fixWith, type Repair } from "../../fixes/fix.ts";
import { causeAndFix } from "../../released/messages.ts";
import { instanceOn, isLagging, lagText, riskOf } from "../live/instances.ts";
import { replicaFix } from "../live/replica-fix.ts";
import type { GroupView, InstanceView, ResourceView } from "../live/view.ts";

export interface TakeoverObstacle {
  /** A clause, such as "the replica of db on db-2 is catching up". */
  cause: string;
  /** One or more sentences, without the final period. */
  fix: string;
  repair?: Repair | undefined;
  /** `passing`: it ends without an admin. `stuck`: it doesn't. `unclear`: it may be either. */
  outlook: "passing" | "unclear" | "stuck";
}

export interface Takeover {
  kind: "failover" | "move" | "drain";
  pair: string;
  group: GroupView;
  /** In a move, the groups that this one needs on its new node. */
  needed?: readonly GroupView[];
  node: string;
}

/** The worst obstacle among the group's resources. Those that are offline or on trial don't count. */
export function instanceObstacle(pair: string, group: GroupView, node: string): TakeoverObstacle | null {
  const found = group.resources.flatMap((resource) => {
    const instance = instanceOn(resource, node);
    if (instance === undefined || resource.isOrderedOffline || resource.trial !== undefined) return [];
    return isReady(resource, instance)
      ? []
      : [obstacleOf({ cluster: pair, group: group.name }, resource, instance)];
  });
  return found.find(({ outlook }) => outlook === "stuck") ?? found[0] ?? null;
}

/** A synchronous replica that lags has received every commit, and only needs longer to take over. */
function isReady({ runs }: ResourceView, instance: InstanceView): boolean {
  if (runs === "both") return instance.state === "online";
  if (instance.role === "primary") return true;
  if (riskOf(instance) !== undefined) return false;
  return instance.canBePromoted === true && (instance.replication === "synchronous" || !isLagging(instance));
}

function obstacleOf(
  target: { cluster: string; group: string },
  resource: ResourceView,
  instance: InstanceView,
): TakeoverObstacle {
  const { name, runs, lastFailure } = resource;
  const { node, state, needs, replication } = instance;
  const subject = runs === "both" ? `${name} on ${node}` : `the replica of ${name} on ${node}`;
  const inspect = `If this lasts, check the log of ${name} on ${node}`;
  const obstacle = (
    predicate: string,
    outlook: TakeoverObstacle["outlook"],
    usual: Fix | string = inspect,
  ): TakeoverObstacle => {
    const { fix, repair } = asFix(
      needs === undefined ? usual : replicaFix(needs, { ...target, from: [instance] }, resource),
    );
    return {
      cause: `${subject} ${predicate}`,
      fix: (fix ?? inspect).replace(/\.$/, ""),
      ...(repair && { repair }),
      outlook: needs === undefined ? outlook : "stuck",
    };
  };
  if (state === "failed")
    return obstacle(
      lastFailure === null ? "has failed" : `has failed (${lastFailure})`,
      // Pacemaker is still recovering an instance that has a role.
      instance.role === undefined ? "stuck" : "unclear",
      fixWith`Fix the cause, then ${{ kind: "resource", verb: "clear", ...target, resource: name }}.`,
    );
  const wait = "Wait for it to finish";
  if (replication === "copying") return obstacle("is being copied from the primary", "passing", wait);
  if (state === "pending") return obstacle("is starting or stopping", "passing", wait);
  if (state !== "online")
    return obstacle(state === "offline" ? "is not running" : "is unreachable", "unclear");
  const risk = riskOf(instance);
  if (risk !== undefined) {
    const { cause, fix } = causeAndFix(risk);
    return { cause: `${subject} is not ready. ${cause}`, fix: fix ?? inspect, outlook: "stuck" };
  }
  if (needs !== undefined && replication === "catching-up") return obstacle("cannot catch up", "stuck");
  if (replication === "disconnected") return obstacle("is not connected to the primary", "unclear");
  const lag = lagText(instance);
  if (replication === "catching-up" || instance.canBePromoted)
    return obstacle(
      lag === null ? "is catching up" : `is ${lag} behind`,
      "passing",
      "Wait until it has caught up",
    );
  return obstacle("is not known to be up to date", "unclear");
}

export function reachesGateway({ gateways }: GroupView, node: string | null): boolean | null {
  return gateways?.find((item) => item.node === node)?.isReachable ?? null;
}

export function gatewayObstacle({ kind, group, node }: Takeover): TakeoverObstacle | null {
  // A command is refused only if the group would return at once.
  if (kind === "drain" || (kind === "move" && !reachesGateway(group, group.owner))) return null;
  if (reachesGateway(group, node) !== false) return null;
  return reachesGateway(group, group.owner) === false
    ? {
        cause: "neither node reaches a gateway of the group",
        fix: "Check that the gateways are up and respond to ping",
        outlook: "stuck",
      }
    : {
        cause: `${node} reaches no gateway of the group`,
        fix: `Check the network of ${node}`,
        outlook: "stuck",
      };
}

/** A replicated resource whose replicas are running, although none can be promoted. */
export interface MissingPrimary {
  resource: string;
  /** Its resource agent's request to the admin, without the final period. */
  needs: string | null;
}

export function missingPrimary({ resources }: Pick<GroupView, "resources">): MissingPrimary | null {
  const found = resources.find(
    ({ runs, state, isOrderedOffline, instances = [] }) =>
      runs === "replicated" &&
      (state === "offline" || state === "failed") &&
      !isOrderedOffline &&
      instances.some(({ role, needs }) => role === "replica" || needs !== undefined) &&
      !instances.some(({ role, canBePromoted }) => role === "primary" || canBePromoted),
  );
  if (found === undefined) return null;
  const needs = new Set(found.instances?.flatMap((instance) => instance.needs?.replace(/\.$/, "") ?? []));
  return { resource: found.name, needs: needs.size === 0 ? null : [...needs].join(". ") };
}

/** A clause, such as "db has no primary, because no replica is known to be up to date". */
export function missingPrimaryText({ resource, needs }: MissingPrimary): string {
  return `${resource} has no primary${needs === null ? ", because no replica is known to be up to date" : `. ${needs}`}`;
}
