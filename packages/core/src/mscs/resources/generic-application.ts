/** The Generic Application resource type. */
import { defaultsTo, required } from "../../fleet/index.ts";
import { defineResourceType } from "./descriptor.ts";
import { user } from "./user.ts";

export const genericApplication = defineResourceType({
  type: "genericApplication",
  title: "Generic Application",
  help: "A program that runs in the foreground. It is considered online while its process exists.",
  fields: [
    {
      name: "command",
      title: "Command line",
      help: "The program and its arguments, as in a shell.",
      kind: "text",
      pattern: {
        source: "^[^\\n\\r\\0]{1,4096}$",
        says: "expected one line with the program and its arguments",
      },
      values: "a command line",
      ...required,
    },
    {
      name: "directory",
      title: "Current directory",
      help: "The program starts in this directory.",
      kind: "path",
      ...defaultsTo("/"),
    },
    user,
    {
      name: "stopSignal",
      title: "Stop signal",
      help: "The signal that stops the program. It is killed after 5 s unless it is saving data; raise the pending timeout to give it longer.",
      kind: "choice",
      choices: ["TERM", "INT", "QUIT", "HUP", "USR1", "USR2"],
      ...defaultsTo("TERM"),
    },
  ],
  mayRun: ["both"],
  requires: [],
  holdsSharedDisk: false,
  defaults: { pendingTimeoutS: 30, looksAliveS: 5, isAliveS: null },
  isAliveLevel: null,
  monitorTimeoutS: 20,
  agent: {
    provider: "bulkhead",
    type: "application",
    parameters: { command: "command", directory: "directory", user: "user", stopSignal: "stop_signal" },
  },
  example: { command: `/bin/app --greet "a < b & c"`, directory: "/", user: "app", stopSignal: "INT" },
  summary: ({ command }) => command,
});
