/** The messages about an agent update's nodes and result. */
import { defineMessages, formatList } from "@bulkhead/core/fleet";

export const say = defineMessages({
  outdated: (running: string, served: string) => `The agent runs ${running}; the controller has ${served}.`,
  manual: () => "This agent cannot update itself. Run the install command on the node.",
  offline: () => "The node will be updated when it connects.",
  waiting: () => "Waiting for its turn.",
  postponed: (why: string) => `The update is postponed: ${why}.`,
  updating: (release: string | null) => `Updating to ${release}.`,
  checking: () => "Updating, then checking that the agent stays healthy.",
  started: (release: string) => `Updating the agent to release ${release}.`,
  done: (release: string) => `The agent runs release ${release}.`,
  removed: () => "The node was removed.",
  current: () => "The agent already runs this release.",
  disconnected: () =>
    "The node disconnected before the update started, and will be updated when it reconnects.",
  "rolled-back": (problem: string) => `The agent is running its previous release: ${problem}.`,
  unhealthy: () => "The agent was still not healthy after 5 minutes. Run the install command on the node.",
  "release-gone": (release: string) => `The controller no longer serves ${release}.`,
  "failed-nodes": (nodes: string[]) => `The update failed on ${formatList(nodes)}.`,
  "done-nodes": (nodes: string[]) => `Updated: ${formatList(nodes)}.`,
  "pending-nodes": (nodes: string[]) => `Not started: ${formatList(nodes)}.`,
  "start-again": () => "To update the remaining nodes, start it again.",
});
