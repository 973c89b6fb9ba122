/** The production implementations of the WLBS module's dependencies. */
import { ConnectionReader, readForwardedPorts, readListeners, readUnaccepted } from "@bulkhead/nft";
import { createHookLauncher, runCommand } from "@bulkhead/runtime";
import type { WlbsDependencies } from "./dependencies.ts";
import { DriverThread } from "./driver/driver-thread.ts";
import { startMetricsServer } from "./metrics/metrics-server.ts";
import { runCheck } from "./probes/run-check.ts";
import { runUnconfined } from "./probes/unconfined-check.ts";
import { raiseThreadPriority } from "./process-priority.ts";

/** `program` is the entry point of the driver's thread. */
export function createDependencies(program: URL): WlbsDependencies {
  const connections = new ConnectionReader();
  const hookLauncher = createHookLauncher();
  return {
    createDriver({ context: { node, clock, log }, ...inputs }, listener) {
      const onThread = (tid: number): void => void raiseThreadPriority(tid, { run: runCommand, log });
      return new DriverThread({ program, node, clock, log, onThread, ...inputs }, listener);
    },
    readConnections: (vips, hasDnat) => connections.read(vips, hasDnat),
    readListeners,
    readUnaccepted,
    readForwardedPorts,
    runCheck: (check, target) =>
      check.kind === "script" && check.sandbox === false
        ? runUnconfined(hookLauncher, check, target)
        : runCheck(check, target),
    hookLauncher,
    startMetricsServer,
  };
}
