/** Resource Agent. */
import { describe } from "./descriptor.ts";

export const ocf = describe({
  type: "ocf",
  title: "Resource Agent",
  help: "Any other OCF resource agent that is installed on both nodes.",
  fields: [
    {
      name: "agent",
      title: "Agent",
      help: "As ocf:provider:type, for example ocf:heartbeat:nginx.",
      kind: "text",
      pattern: {
        source: "^ocf:[A-Za-z0-9_-]{1,64}:[A-Za-z0-9_.-]{1,64}$",
        says: "write the agent as ocf:provider:type, for example ocf:heartbeat:nginx",
      },
      values: "`ocf:provider:type`",
      fallback: null,
      isRequired: true,
    },
    {
      name: "parameters",
      title: "Parameters",
      help: "Names and values, as in the agent's metadata.",
      kind: "parameters",
      fallback: null,
      isRequired: false,
    },
    {
      name: "holdsSharedDisk",
      title: "Holds a shared disk",
      help: "Choose this if running it on both nodes at once would destroy data. The pair then needs fencing and a witness.",
      kind: "flag",
      fallback: false,
      isRequired: false,
    },
  ],
  requires: [],
  holdsSharedDisk: false,
  defaults: { pendingTimeoutS: 60, looksAliveS: 10, isAliveS: null },
  isAliveLevel: 10,
  monitorTimeoutS: 40,
  agent: null,
  example: {
    agent: "ocf:heartbeat:nginx",
    parameters: { configfile: "/etc/nginx/nginx.conf" },
    holdsSharedDisk: false,
  },
  summary: ({ agent }) => agent,
});
