/** The Generic Service resource type. */
import { defaultsTo, required } from "../../fleet/index.ts";
import { defineResourceType } from "./descriptor.ts";

export const genericService = defineResourceType({
  type: "genericService",
  title: "Generic Service",
  help: "A systemd unit. It must be installed but disabled on both nodes, because the pair starts it.",
  fields: [
    {
      name: "unit",
      title: "Unit",
      help: "The name of the unit, for example nginx.service.",
      kind: "text",
      pattern: {
        source: "^[A-Za-z0-9_.:@-]{1,128}$",
        says: "expected the name of a systemd unit, for example nginx.service",
      },
      values: "the name of a systemd unit",
      ...required,
    },
    {
      name: "manager",
      title: "Service manager",
      help: "systemd: a unit. lsb: a script in /etc/init.d. service: whichever of the two exists. Adoption sets this, because changing it restarts the service.",
      kind: "choice",
      choices: ["systemd", "lsb", "service"],
      ...defaultsTo("systemd"),
      isSparse: true,
    },
  ],
  mayRun: ["both"],
  requires: [],
  holdsSharedDisk: false,
  defaults: { pendingTimeoutS: 100, looksAliveS: 5, isAliveS: null },
  isAliveLevel: null,
  monitorTimeoutS: 60,
  agent: null,
  example: { unit: "app@1.service" },
  summary: ({ unit }) => unit,
  conflictingUnits: ({ unit }) => [unit],
});
