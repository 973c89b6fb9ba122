/**
 * Handles a node that has no policy yet but runs an unmanaged Pacemaker cluster: adds the cluster to the inventory
 * and answers adoption queries. Inspection runs only while Pacemaker or Corosync is detected.
 */

import { errorText } from "@bulkhead/core/fleet";
import type { NodePolicy } from "@bulkhead/core/plan";
import type { CommandResult, CommandVerb, InventoryReport } from "@bulkhead/protocol";
import type { ClusterInspector } from "./cluster-inspector.ts";

export interface ForeignCluster {
  /** Adds the unmanaged pair, if any, to the report. */
  complete(inventory: InventoryReport): Promise<InventoryReport>;
  /** Returns null unless this is a query to a node without a service. Never rejects. */
  answer(verb: CommandVerb, args: Record<string, string>): Promise<CommandResult | null>;
}

/** Read-only queries that a node without a service can answer. */
const queries: readonly CommandVerb[] = [
  "mscs.adoption",
  "mscs.whatIf",
  "mscs.inspect",
  "mscs.agents",
  "mscs.testDevice",
];

export interface ForeignClusterOptions {
  /** The service that the node is latched to, even by a policy that it failed to apply. */
  service(): NodePolicy["service"];
  /** True once a policy with a service has been applied; the cluster is then managed by Bulkhead. */
  hasService(): boolean;
  inspector: ClusterInspector;
}

export function watchForeignCluster({
  service,
  hasService,
  inspector,
}: ForeignClusterOptions): ForeignCluster {
  let isSeen = false;
  /** An inventory run must not terminate the thread while a query, such as a validation, is in progress. */
  let pendingQueries = 0;

  return {
    async complete(inventory) {
      const isUnmanaged = !hasService() && inventory.servicesSeen.includes("mscs");
      if (!isUnmanaged && pendingQueries === 0) await inspector.end();
      // Best effort: a failed inspection must not fail the inventory.
      const foreignPair = isUnmanaged
        ? ((await inspector.readForeignPair().catch(() => null)) ?? null)
        : null;
      isSeen = foreignPair !== null;
      return foreignPair === null ? inventory : { ...inventory, foreignPair };
    },

    async answer(verb, args) {
      // A service module that failed to apply its policy is loaded too, but knows nothing about an unmanaged cluster.
      const isUnassigned = service() === "none" || (isSeen && !hasService());
      if (!isUnassigned || !queries.includes(verb)) return null;
      pendingQueries += 1;
      try {
        return await inspector.answerQuery(verb, args);
      } catch (error) {
        return { code: "failed", message: errorText(error) };
      } finally {
        pendingQueries -= 1;
      }
    },
  };
}
