/** The Print Spooler resource type. */
import { required } from "../../fleet/index.ts";
import { defineResourceType, needsAddress, needsDisk } from "./descriptor.ts";

export const printSpooler = defineResourceType({
  type: "printSpooler",
  title: "Print Spooler",
  help: "CUPS with its spool on one of the group's disks. It uses the printers in /etc/cups on the node that runs it.",
  fields: [
    {
      name: "spoolDirectory",
      title: "Spool directory",
      help: "Print jobs are stored here and continue after a failover.",
      kind: "path",
      ...required,
    },
  ],
  requires: [needsDisk, needsAddress],
  holdsSharedDisk: false,
  defaults: { pendingTimeoutS: 60, looksAliveS: 5, isAliveS: null },
  isAliveLevel: null,
  monitorTimeoutS: 20,
  agent: {
    provider: "bulkhead",
    type: "print-spooler",
    parameters: { spoolDirectory: "spool_directory" },
  },
  example: { spoolDirectory: "/srv/spool" },
  summary: ({ spoolDirectory }) => spoolDirectory,
  program: () => ({ program: "cupsd", packages: { debian: "cups-daemon", redhat: "cups", suse: "cups" } }),
  conflictingUnits: () => ["cups.service", "cups.socket", "cups.path"],
});
