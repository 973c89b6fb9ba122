/** The lifecycle that all features share, and the base they are built on. `features/start.ts` lists them. */
import type { Services } from "@bulkhead/api";
import type { Problem } from "@bulkhead/core/problems";
import type { Db } from "@bulkhead/db";
import type { Clock, Logger } from "@bulkhead/runtime";
import type { FastifyInstance } from "fastify";
import type { AuditBacklog } from "./audit-backlog.ts";
import type { ChangeFeed } from "./change-feed.ts";
import type { Failures } from "./failures.ts";
import type { FleetCache } from "./fleet-cache.ts";
import type { Health } from "./health.ts";
import type { LiveFleet } from "./reports/live-fleet.ts";
import type { Secrets } from "./secret-files.ts";
import type { ServedCertificate } from "./tls/certificate.ts";

export interface Base {
  db: Db;
  clock: Clock;
  log: Logger;
  dataDir: string;
  secrets: Secrets;
  /** The console's address; null if it is not configured. */
  publicUrl: string | null;
  /** Null without TLS. */
  certificate: ServedCertificate | null;
  trustedProxies: readonly string[];
  health: Health;
  failures: Failures;
  feed: ChangeFeed;
  fleetCache: FleetCache;
  live: LiveFleet;
  backlog: AuditBacklog;
}

/** Returned by the `start` function in a feature's `feature.ts`, once the feature has loaded its state. */
export interface Feature {
  /** The feature's part of the API context. `baseUrl` is the address at which the caller reached the controller. */
  services?(baseUrl: string): Partial<Services>;
  /** Registers HTTP routes outside tRPC. */
  routes?(app: FastifyInstance): void;
  /** Called once a second, in start order. It must not block. */
  tick?(): void;
  /** Current problems, for the snapshot's list. Called whenever the snapshot is built, so it must be cheap. */
  problems?(): readonly Problem[];
  /** Stops the feature's own work. Called in reverse start order, so the features it uses still run. */
  stop?(): Promise<void>;
  /** Waits for pending writes. Called after every `stop`, in start order, because later features record what earlier ones emit. */
  flush?(): Promise<void>;
}
