/** The Generic Script resource type. */
import { required } from "../../fleet/index.ts";
import { defineResourceType } from "./descriptor.ts";
import { user } from "./user.ts";

export const genericScript = defineResourceType({
  type: "genericScript",
  title: "Generic Script",
  help: "A script that is called with start, stop, looksAlive or isAlive. Exit code 0 means success.",
  fields: [
    {
      name: "script",
      title: "Script",
      help: "An executable file, the same on both nodes.",
      kind: "path",
      ...required,
    },
    user,
  ],
  mayRun: ["both"],
  requires: [],
  holdsSharedDisk: false,
  defaults: { pendingTimeoutS: 60, looksAliveS: 5, isAliveS: 60 },
  isAliveLevel: 10,
  monitorTimeoutS: 30,
  agent: { provider: "bulkhead", type: "script", parameters: { script: "script", user: "user" } },
  example: { script: "/srv/run", user: "root" },
  summary: ({ script }) => script,
});
