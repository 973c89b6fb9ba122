/** Shows the update status of an agent whose version differs from the controller's. */

import type { AgentUpdateStatus } from "@bulkhead/api";
import { State, type StateRole } from "@bulkhead/ui/state.tsx";

const stateLabels: Record<AgentUpdateStatus["state"], { role: StateRole; word: string }> = {
  outdated: { role: "warn", word: "Outdated" },
  manual: { role: "warn", word: "Manual update" },
  away: { role: "unknown", word: "On reconnect" },
  waiting: { role: "off", word: "Waiting" },
  held: { role: "warn", word: "On hold" },
  updating: { role: "active", word: "Updating" },
  failed: { role: "bad", word: "Update failed" },
};

export function AgentState({ agent }: { agent: AgentUpdateStatus }) {
  return <State {...stateLabels[agent.state]} />;
}
