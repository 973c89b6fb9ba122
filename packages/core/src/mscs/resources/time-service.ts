/** The Time Service resource type. */
import { forAllDistributions, optional } from "../../fleet/index.ts";
import { defineResourceType } from "./descriptor.ts";

export const timeService = defineResourceType({
  type: "timeService",
  title: "Time Service",
  help: "Runs chrony as a time server for the group's clients. The other node needs its own time service.",
  fields: [
    {
      name: "config",
      title: "Configuration",
      help: "A chrony.conf on both nodes or on one of the group's disks. Defaults to /etc/chrony/chrony.conf.",
      kind: "path",
      ...optional,
    },
  ],
  requires: [],
  holdsSharedDisk: false,
  defaults: { pendingTimeoutS: 30, looksAliveS: 10, isAliveS: null },
  isAliveLevel: null,
  monitorTimeoutS: 20,
  agent: { provider: "bulkhead", type: "time-service", parameters: { config: "config" } },
  example: { config: null },
  summary: ({ config }) => config ?? "chrony",
  program: () => ({ program: "chronyd", packages: forAllDistributions("chrony") }),
  conflictingUnits: (_values, { chrony }) => [chrony],
});
