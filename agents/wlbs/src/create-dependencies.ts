/** The production implementations of the WLBS module's dependencies. */

import { solicit } from "@bulkhead/net/solicit";
import {
  ConnectionReader,
  closeSockets,
  forgetNeighbors,
  readForwardedPorts,
  readIdleConnections,
  readNeighbors,
} from "@bulkhead/nft";
import { createHookLauncher, runCommand, runWithLongTimeout, systemClock } from "@bulkhead/runtime";
import { ListenerCache, readUnaccepted } from "@bulkhead/runtime/probes";
import { tickle } from "./connections/tickle.ts";
import type { WlbsDependencies } from "./dependencies.ts";
import { DriverThread } from "./driver/driver-thread.ts";
import { Offloads } from "./link/offloads.ts";
import { ping } from "./link/ping.ts";
import { startMetricsServer } from "./metrics/metrics-server.ts";
import { runCheck } from "./probes/run-check.ts";
import { raiseThreadPriority } from "./process-priority.ts";
import { reloadUnit } from "./reloads/reload-unit.ts";
import { Systemd } from "./workers/worker-system.ts";

/** `program` is the entry point of the driver's thread. */
export function createDependencies(program: URL): WlbsDependencies {
  const connections = new ConnectionReader();
  const listeners = new ListenerCache({ clock: systemClock, watchesRestarts: true });
  const hookLauncher = createHookLauncher();
  return {
    createDriver({ context: { node, clock, log }, ...inputs }, listener) {
      const onThread = (tid: number): void => void raiseThreadPriority(tid, { run: runCommand, log });
      return new DriverThread({ program, node, clock, log, onThread, ...inputs }, listener);
    },
    readConnections: (vips, hasDnat) => connections.read(vips, hasDnat),
    readIdleConnections,
    closeSockets,
    tickle,
    readListeners: (isFresh) => listeners.read(isFresh),
    readUnaccepted,
    readForwardedPorts,
    runCheck: (check, target) => runCheck(check, target, hookLauncher),
    readNeighbors,
    forgetNeighbors,
    ping: (address) => ping(hookLauncher, address),
    solicit,
    createOffloads: (context) => new Offloads(context, { run: runCommand, root: "/" }),
    hookLauncher,
    createWorkerSystem: (stateDir) => new Systemd(stateDir),
    reloadUnit: (unit) => reloadUnit(unit, runWithLongTimeout),
    startMetricsServer,
  };
}
