/** Unexpected errors. Their place is the controller, or the cluster or pair that they concern. */
import type { CodeEntries } from "./entry.ts";

export const internalCodes = {
  "internal-error": {
    title: "A part of the controller has failed",
    severity: "error",
    impact:
      "None. Nodes keep serving and failing over, but the controller may not know the state of some services.",
    causes: "A bug in Bulkhead, or stored data that it cannot read.",
    fix: "Find the error in the controller's log, and report it as a bug. The problem ends a minute after the last error. If data could not be loaded, repair it and restart the controller.",
  },
} satisfies CodeEntries;
