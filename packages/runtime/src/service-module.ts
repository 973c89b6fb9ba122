/**
 * The contract between the agent core and the one service module that it loads (WLBS, MSCS or witness). The core
 * verifies, checks and stores a policy before passing it on. The module only applies it and reports its status.
 */
import type { Depth } from "@bulkhead/core/evidence";
import type { NodePolicy } from "@bulkhead/core/plan";
import type { BundleSecrets, CommandResult, CommandVerb, StatusReport } from "@bulkhead/protocol";
import type { Clock } from "./clock.ts";
import type { Logger } from "./logger.ts";

export interface ServiceModule {
  readonly service: "wlbs" | "mscs" | "witness";
  /**
   * Converges on the complete desired state. It is called again with a newer policy, or with the same one after a
   * restart, and then changes only what differs. If it rejects, the bundle is not recorded as applied and the error
   * message is shown to the admin. `isNew` is false for the last good policy, which must not be refused for
   * something that has gone missing since it was accepted.
   */
  apply(policy: NodePolicy, secrets: BundleSecrets, options?: { isNew: boolean }): Promise<void>;
  /** Returns the latest known state immediately, without querying the system. */
  status(): StatusReport;
  /** Resolves once `status()` comes from a read that began after this call. */
  observe(depth: Depth): Promise<void>;
  /** Returns a result code for any verb: `bad-params` if this module does not support it. */
  command(verb: CommandVerb, args: Record<string, string>): Promise<CommandResult>;
  /**
   * With `keepDataPlane`, the agent is exiting or restarting, and all services keep running. Without it, the node is
   * being released, and everything that the module set up is removed. That includes an earlier process's leftovers,
   * because after a restart this may be called without a preceding `apply`.
   */
  stop(options: { keepDataPlane: boolean }): Promise<void>;
}

/** The address on which a service module serves Prometheus metrics over plain HTTP. */
export interface MetricsAddress {
  address: string;
  port: number;
}

export interface ModuleContext {
  /** The name under which this node is enrolled. */
  node: string;
  clock: Clock;
  log: Logger;
  /** The directory for the module's files (0700), which persists across restarts. */
  stateDir: string;
  /** Whether the admin allows the agent to install system packages. Defaults to false. */
  mayInstall?: boolean;
  /** Where to serve metrics. Omit to disable them. */
  metrics?: MetricsAddress;
  /** Call this whenever `status()` changes, so that the agent core reports it promptly. */
  onStatus(): void;
}

export type CreateModule = (context: ModuleContext) => ServiceModule;

/** A request to the thread that inspects an unmanaged cluster. A null `command` asks for the cluster's description. */
export interface InspectionRequest {
  id: number;
  command: { verb: CommandVerb; args: Record<string, string> } | null;
}

export type InspectionResponse = { id: number; result: unknown } | { id: number; problem: string };
