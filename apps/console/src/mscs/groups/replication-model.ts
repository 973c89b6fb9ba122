/** The primary, replica, lag and readiness of a replicated database, worded from what core has derived. */
import { type GroupView, groupProtection, type MscsCluster } from "@bulkhead/api/conditions";
import {
  type InstanceView,
  lagText,
  possibleOwnersOf,
  renderFinding,
  takeoverObstacle,
} from "@bulkhead/core/mscs";
import type { StateRole } from "@bulkhead/ui/state.tsx";
import { groupPolicy } from "./start-order.ts";

interface Readiness {
  role: StateRole;
  word: string;
  why: string | null;
}

export interface Replication {
  resource: string;
  primary: string;
  replica: string;
  lag: string;
  takeover: Readiness;
}

const unknown = "unknown";
const unreported: Omit<Replication, "resource"> = {
  primary: unknown,
  replica: unknown,
  lag: unknown,
  takeover: { role: "unknown", word: "Unknown", why: null },
};

/** One entry for each replicated PostgreSQL resource of the group. */
export function replicationsOf(cluster: MscsCluster, name: string): Replication[] {
  const group = cluster.view?.groups.find((each) => each.name === name);
  return (groupPolicy(cluster, name)?.resources ?? [])
    .filter(({ type }) => type === "replicatedPostgresql")
    .map(({ name: resource }) => {
      const instances = group?.resources.find((each) => each.name === resource)?.instances;
      if (!group || !instances || cluster.view?.engineBlind || group.state === "unknown")
        return { resource, ...unreported };
      const primaries = instances.filter(({ role }) => role === "primary");
      const replicas = instances.filter(({ role }) => role === "replica");
      const missing = instances.some(({ state }) => state === "unknown") ? unknown : "none";
      const standby = instances.find(({ role }) => role !== "primary");
      const hasStandby = primaries.length > 0 && standby !== undefined;
      return {
        resource,
        primary: primaries.map(({ node }) => node).join(" and ") || missing,
        replica: replicas.map(replicaText).join(" and ") || missing,
        lag: hasStandby ? lagOf(standby) : unknown,
        takeover: hasStandby
          ? readinessOf(cluster, group, standby.node)
          : { role: "off", word: "No primary to replace", why: null },
      };
    });
}

function replicaText({ node, replication }: InstanceView): string {
  return replication ? `${node}, ${replication.replace("-", " ")}` : node;
}

/** A replica that is not streaming reports no lag, although it may be far behind. */
function lagOf(instance: InstanceView): string {
  const { role, state, replication, lagBytes } = instance;
  if (role !== "replica" || state !== "online") return unknown;
  const isStreaming = replication === "synchronous" || replication === "asynchronous";
  return lagText(instance) ?? (isStreaming && lagBytes === 0 ? "none" : unknown);
}

/** An up-to-date replica is not enough: a takeover also needs quorum, fencing and a node that accepts the group. */
function readinessOf(cluster: MscsCluster, group: GroupView, node: string): Readiness {
  const notReady = (why: string): Readiness => ({ role: "warn", word: "Not ready", why: `${why}.` });
  const obstacle = takeoverObstacle(cluster.name, group, node);
  if (obstacle) return notReady(`${node} cannot take over: ${renderFinding(obstacle).message}`);
  const policy = groupPolicy(cluster, group.name);
  if (policy && !possibleOwnersOf(policy, [node]).includes(node))
    return notReady(`The group's possible owners exclude ${node}`);
  const { isProtected, isUnknown, why } = groupProtection(cluster, group.name);
  if (isProtected) return { role: "ok", word: `${node} is ready`, why: null };
  const reason = why[0] === undefined ? null : `${why[0]}.`;
  return isUnknown
    ? { ...unreported.takeover, why: reason }
    : { role: "warn", word: "Pair not protected", why: reason };
}
