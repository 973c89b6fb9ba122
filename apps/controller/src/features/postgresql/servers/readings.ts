/** Reads the status of each database's servers, and keeps the latest. */
import { type Database, type DatabaseReading, type ServerAnswer, transactionRate } from "@bulkhead/core/mscs";
import type { Clock } from "@bulkhead/runtime";
import { type AskSources, askDatabase } from "../../nodes/ask-database.ts";

export interface ServerReading extends ServerAnswer {
  /** Epoch milliseconds. */
  readAt: number | null;
  atMs: number;
}

interface Entry {
  servers: Map<string, ServerReading>;
  /** The requests that have no answer yet, by node. */
  open: Map<string, Promise<void>>;
  /** The primary's reading from which the next rate is counted. */
  baseline: DatabaseReading | null;
  transactionsPerSecond: number | null;
}

const timeoutMs = 15_000;
/** PostgreSQL updates its statistics about once a second, so a shorter interval would give noise. */
const rateIntervalMs = 3_000;

export class Readings {
  readonly #sources: AskSources & { clock: Clock };
  readonly #entries = new Map<string, Entry>();

  constructor(sources: AskSources & { clock: Clock }) {
    this.#sources = sources;
  }

  /** Asks the nodes whose last answer is older than `maxAgeMs`. Never rejects. */
  async read(database: Database, maxAgeMs: number = 0): Promise<ServerReading[]> {
    const { servers, open } = this.#entryOf(database);
    const now = this.#sources.clock.monotonicMs();
    const requests = database.pair.nodes.map(async ({ node }) => {
      if (now - (servers.get(node)?.atMs ?? Number.NEGATIVE_INFINITY) < maxAgeMs) return;
      // An answer that is under way may predate what the caller has just changed.
      if (maxAgeMs === 0) await open.get(node);
      const request = open.get(node) ?? this.#ask(database, node).finally(() => open.delete(node));
      open.set(node, request);
      await request;
    });
    await Promise.all(requests);
    return this.servers(database);
  }

  /** One for each node. The primary comes first. */
  servers(database: Database): ServerReading[] {
    const { servers } = this.#entryOf(database);
    const rank = ({ status }: ServerReading): number => Number(status?.isPrimary ?? false);
    return database.pair.nodes
      .map(({ node }) => servers.get(node) ?? unread(node, `${node} has not answered yet.`))
      .sort((a, b) => rank(b) - rank(a));
  }

  /** Those of `servers` that have a status. */
  running(database: Database): DatabaseReading[] {
    return this.servers(database).flatMap(({ node, status, atMs }) => (status ? { node, status, atMs } : []));
  }

  transactionsPerSecond(database: Database): number | null {
    return this.running(database)[0]?.status.isPrimary ? this.#entryOf(database).transactionsPerSecond : null;
  }

  /** Forgets the databases that have left the fleet. */
  keepOnly(databases: readonly Database[]): void {
    const keys = new Set(databases.map(keyOf));
    for (const [key, { open }] of this.#entries)
      if (!keys.has(key) && open.size === 0) this.#entries.delete(key);
  }

  #entryOf(database: Database): Entry {
    const entry = this.#entries.get(keyOf(database)) ?? {
      servers: new Map(),
      open: new Map(),
      baseline: null,
      transactionsPerSecond: null,
    };
    this.#entries.set(keyOf(database), entry);
    return entry;
  }

  async #ask(database: Database, node: string): Promise<void> {
    const { clock } = this.#sources;
    const entry = this.#entryOf(database);
    const answer = await askDatabase(
      this.#sources,
      { node, timeoutMs },
      { ask: "status", ...database.target },
    );
    const atMs = clock.monotonicMs();
    if (!answer.ok) return void entry.servers.set(node, { ...unread(node, answer.message), atMs });
    const reading = { node, status: answer.value, atMs };
    entry.servers.set(node, { ...reading, readAt: clock.nowMs(), error: null });
    if (!reading.status.isPrimary || (entry.baseline && atMs - entry.baseline.atMs < rateIntervalMs)) return;
    entry.transactionsPerSecond = transactionRate(entry.baseline, reading);
    entry.baseline = reading;
  }
}

const keyOf = ({ id, resource }: Database): string => `${id} ${resource.name}`;

const unread = (node: string, error: string): ServerReading => ({
  node,
  status: null,
  readAt: null,
  atMs: Number.NEGATIVE_INFINITY,
  error,
});
