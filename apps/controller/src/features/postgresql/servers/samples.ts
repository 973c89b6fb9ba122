/** Stores the load and size of each database once a minute, and reads them back for charts. */
import type { DatabaseSamples } from "@bulkhead/api";
import { type DatabaseSample, machineRetention } from "@bulkhead/core/history";
import { type Database, type DatabaseReading, transactionRate } from "@bulkhead/core/mscs";
import { type EveryMinute, everyMinute } from "../../../base/every-minute.ts";
import type { Base } from "../../../base/feature.ts";
import { rounded, stepsOf } from "../../service-history/service.ts";
import { deployedDatabases } from "../catalog.ts";
import type { Readings } from "./readings.ts";

type Options = Pick<Base, "db" | "fleetCache" | "clock" | "log"> & { readings: Readings };

export class DatabaseSampler {
  readonly #options: Options;
  readonly #minutes: EveryMinute;
  /** The reading behind each service's previous sample. */
  #previous = new Map<string, DatabaseReading>();
  #isClosed = false;

  constructor(options: Options) {
    this.#options = options;
    this.#minutes = everyMinute(options, "could not store the databases' load", (at) => this.#store(at));
  }

  /** Call this every second. A minute that cannot be stored becomes a gap in the charts. */
  check(): void {
    this.#minutes.check();
  }

  /** Doesn't wait for the nodes, whose answers are then dropped. */
  close(): void {
    this.#isClosed = true;
  }

  async #store(at: number): Promise<void> {
    const { db, fleetCache, readings } = this.#options;
    const databases = deployedDatabases(fleetCache);
    readings.keepOnly(databases);
    await Promise.all(databases.map((database) => readings.read(database)));
    const previous = this.#previous;
    this.#previous = new Map();
    const samples = databases.flatMap((database) => {
      const servers = readings.running(database);
      const [main] = servers;
      if (!main) return [];
      this.#previous.set(database.id, main);
      const rate = main.status.isPrimary ? transactionRate(previous.get(database.id) ?? null, main) : null;
      return { service: database.id, at, transactionsPerSecond: rate, ...metricsOf(main, servers) };
    });
    if (samples.length > 0 && !this.#isClosed) await db.serviceHistory.addDatabaseSamples(samples);
  }
}

function metricsOf(
  { status }: DatabaseReading,
  servers: readonly DatabaseReading[],
): Omit<DatabaseSample, "service" | "at" | "transactionsPerSecond"> {
  const { connections, connectionLimit, oldestTransaction, databases, disk } = status;
  const sizes = databases.flatMap(({ bytes }) => bytes ?? []);
  const lags = servers.flatMap((server) => server.status.lagBytes ?? []);
  return {
    connections,
    connectionLimit,
    oldestTransactionS: oldestTransaction?.seconds ?? 0,
    // A partial sum would look like lost data.
    bytes: sizes.length === databases.length ? sizes.reduce((sum, size) => sum + size, 0) : null,
    disk: disk.bytes > 0 ? 100 * (1 - disk.freeBytes / disk.bytes) : null,
    lagBytes: lags.length > 0 ? Math.max(...lags) : null,
  };
}

export async function readSamples(
  { db, clock }: Pick<Base, "db" | "clock">,
  { id }: Database,
  since: number,
): Promise<DatabaseSamples> {
  const to = clock.nowMs();
  const range = { from: Math.min(Math.max(since, to - machineRetention.allMs), to), to };
  const { stepMs, from, times } = stepsOf(range, to);
  const steps = await db.serviceHistory.databaseSteps(id, { from, to }, stepMs);
  const rows = new Map(steps.map((row) => [row.at, row]));
  const series = (metric: Exclude<keyof DatabaseSamples, "stepMs" | "times">): (number | null)[] =>
    times.map((at) => rounded(rows.get(at)?.[metric] ?? null));
  return {
    stepMs,
    times,
    connections: series("connections"),
    connectionLimit: series("connectionLimit"),
    transactionsPerSecond: series("transactionsPerSecond"),
    oldestTransactionS: series("oldestTransactionS"),
    bytes: series("bytes"),
    disk: series("disk"),
    lagBytes: series("lagBytes"),
  };
}
