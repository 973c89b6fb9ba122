/** The `agentUpdates` part of the API context. */
import type { Services } from "@bulkhead/api";
import type { FleetCache } from "../../base/fleet-cache.ts";
import { enrolledName } from "../nodes/enrollment-targets.ts";
import type { AgentUpdates } from "./agent-updates.ts";

export function agentUpdatesService(fleetCache: FleetCache, updates: AgentUpdates): Services["agentUpdates"] {
  return {
    async start(actor, wanted) {
      const names = wanted.map((name) => enrolledName(name, fleetCache));
      const unknown = names.find((name) => fleetCache.node(name) === null);
      if (unknown !== undefined) {
        const known = fleetCache.nodes.map((node) => node.name).join(", ");
        return { missing: `node "${unknown}"`, fix: `Enrolled nodes: ${known || "none"}.` };
      }
      const rows = fleetCache.nodes.filter(({ name }) => names.length === 0 || names.includes(name));
      // Skips agents that are up to date or cannot update themselves.
      const states = rows.map((row) => ({ name: row.name, state: updates.view(row)?.state }));
      const nodes = states.flatMap(({ name, state }) => (state && state !== "manual" ? [name] : []));
      if (nodes.length > 0) await updates.begin(actor, nodes);
      return { nodes, asked: rows.map(({ name }) => name) };
    },
  };
}
