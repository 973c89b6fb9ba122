/** The WLBS module's external dependencies: real implementations in `create-dependencies.ts`, fakes in tests. */

import type { Listener, ProbeCheck } from "@bulkhead/core/probes";
import type {
  Connection,
  DesiredState,
  Echoes,
  IdleConnection,
  PortRange,
  WlbsStatus,
} from "@bulkhead/core/wlbs";
import type { CheckOutcome } from "@bulkhead/net";
import type { Neighbors } from "@bulkhead/nft";
import type { HookLauncher, Logger, MetricsAddress, ModuleContext } from "@bulkhead/runtime";
import type { Driver, DriverListener } from "./driver/driver-types.ts";
import type { Offloads } from "./link/offloads.ts";
import type { MetricsServer } from "./metrics/metrics-server.ts";
import type { WorkerSystem } from "./workers/worker-system.ts";

interface DriverInputs {
  context: ModuleContext;
  nextIncarnation(): number;
  wanted(): DesiredState | null;
  onReplaced(): void;
}

/** A driver that also reports its own health. */
export type SupervisedDriver = Driver & { readonly problem: string | null; readonly isRunning: boolean };

/** The probe's target: the dedicated IP, or the virtual IP if the service listens only there. */
export interface ProbeTarget {
  rule: string;
  dedicatedIp: string;
  vip: string;
  /** Set if a connection from the virtual IP may be forwarded to another host. */
  isVipForwarded?: true;
  timeoutMs: number;
}

export interface WlbsDependencies {
  createDriver(inputs: DriverInputs, listener: DriverListener): SupervisedDriver;
  /** TCP connections to these addresses that this host serves or forwards. Rejects if they cannot all be listed. */
  readConnections(vips: readonly string[], hasDnat: boolean): Promise<Connection[]>;
  readIdleConnections(vips: readonly string[]): Promise<IdleConnection[]>;
  /** Returns how many were closed. */
  closeSockets(connections: readonly Connection[]): Promise<number>;
  /** Makes the clients of these connections send a packet. */
  tickle(connections: readonly Connection[]): Promise<void>;
  /** Null if the sockets cannot be listed. Without `isFresh`, an earlier list is reused while nothing changes. Never rejects. */
  readListeners(isFresh: boolean): Promise<Listener[] | null>;
  /** Identifies the connections to a TCP port that wait to be accepted. Null if they cannot be listed. Never rejects. */
  readUnaccepted(port: number): Promise<string[] | null>;
  /** The ports that may be served without a socket, for example by DNAT. Null if any may be. Never rejects. */
  readForwardedPorts(): Promise<PortRange[] | null>;
  /** Never rejects. */
  runCheck(check: ProbeCheck, endpoint: ProbeTarget): Promise<CheckOutcome>;
  /** Null if they cannot be listed. Neither this nor the next two ever reject. */
  readNeighbors(device: string): Promise<Neighbors | null>;
  forgetNeighbors(device: string): Promise<void>;
  ping(address: string): Promise<Echoes>;
  /** Makes the kernel ask for the MAC of an IPv4 address. */
  solicit(address: string): void;
  createOffloads(context: ModuleContext): Pick<Offloads, "use">;
  hookLauncher: HookLauncher;
  createWorkerSystem(stateDir: string): WorkerSystem;
  /** Returns why the reload failed, or null. Never rejects. */
  reloadUnit: (unit: string) => Promise<string | null>;
  /** Never rejects. */
  startMetricsServer(
    endpoint: MetricsAddress,
    options: { log: Logger; status(): WlbsStatus },
  ): Promise<MetricsServer>;
}
