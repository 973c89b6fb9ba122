/** The resource type for any other OCF resource agent. */
import { defaultsTo, optional, required } from "../../fleet/index.ts";
import { defineResourceType } from "./descriptor.ts";

export const redisAgent = "ocf:heartbeat:redis";

export const ocf = defineResourceType({
  type: "ocf",
  title: "Resource Agent",
  help: "Any other OCF resource agent that is installed on both nodes.",
  fields: [
    {
      name: "agent",
      title: "Agent",
      help: "The agent in the form ocf:provider:type, for example ocf:heartbeat:nginx.",
      kind: "text",
      pattern: {
        source: "^ocf:[A-Za-z0-9_-]{1,64}:[A-Za-z0-9_.-]{1,64}$",
        says: "expected ocf:provider:type, for example ocf:heartbeat:nginx",
      },
      values: "`ocf:provider:type`",
      ...required,
    },
    {
      name: "parameters",
      title: "Parameters",
      help: "Parameter names and values, as described in the agent's metadata.",
      kind: "parameters",
      ...optional,
    },
    {
      name: "holdsSharedDisk",
      title: "Holds a shared disk",
      help: "Enable this if running the resource on both nodes at once would destroy data. The pair then needs fencing and a witness.",
      kind: "flag",
      ...defaultsTo(false),
    },
  ],
  mayRun: ["both", "replicated"],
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
  // With another configuration file, the distribution's unit may run a second server.
  conflictingUnits: ({ agent, parameters }) =>
    agent === redisAgent && parameters?.["config"] === undefined ? ["redis-server.service"] : [],
});
