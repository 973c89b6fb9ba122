/** Pauses, resumes and reconnects the databases of one PgBouncer process. */

import { existsSync } from "node:fs";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import type { PoolReport, PoolRequest } from "@bulkhead/core/pools";
import { type ConsoleQuery, quoteName, withConsole } from "@bulkhead/net/pgbouncer-console";
import { createSerialQueue } from "@bulkhead/runtime/machine";
import { explainWait, pauseDatabases } from "./pause-databases.ts";
import {
  countProcesses,
  type Database,
  hasWildcard,
  readDatabases,
  readSetting,
  readSharedServers,
  readTransactions,
} from "./read-pools.ts";
import { consoleTimeoutMs, resumeDatabases, type UndoRecord, undo, writeRecord } from "./undo-record.ts";

const usualSockets = ["/run/postgresql", "/run/pgbouncer", "/tmp"].map((path) => `${path}/.s.PGSQL.6432`);
/** After one failed login, PgBouncer rejects queries for `server_login_retry`, by default 15 s. No command clears that. */
const quickRetryS = 0.05;
const portWaitMs = 5_000;

export class PoolSession {
  readonly #file: string;
  readonly #record: UndoRecord = { socket: "", paused: [], retryS: null };
  readonly #report: PoolReport = { databases: [], waitLimitMs: 0 };
  #databases: Database[] = [];
  #pausedAt: number | null = null;
  #deadline: NodeJS.Timeout | undefined;
  /** The timer can fire during a request, and a RESUME must not overtake a PAUSE. */
  readonly #changes = createSerialQueue();

  /** `file` gets the undo record. */
  constructor(file: string) {
    this.#file = file;
  }

  async run(request: PoolRequest): Promise<PoolReport> {
    const steps = {
      open: () => this.#open(request),
      pause: () => this.#changes.run(() => this.#pause(request)),
      resume: () => this.#awaitPorts().then(() => this.#resume(false)),
      release: () => this.#resume(false),
      watch: () => this.#watch(),
      reconnect: () => this.#reconnect(),
      close: () => this.#resume(false),
    };
    // Only the doctor reads the list, and a pause must not wait for a longer answer.
    delete this.#report.sharedServers;
    await steps[request.step]();
    return this.#report;
  }

  /** Keeps the quick retry until every pool has a server again, or until the admin's own delay has passed. */
  async end(): Promise<void> {
    const endsAt = performance.now() + Math.min(this.#record.retryS ?? 0, 15) * 1000;
    const isWaiting = async (query: ConsoleQuery): Promise<boolean> =>
      (await query("SHOW POOLS")).some(
        (pool) =>
          this.#databases.some(({ name }) => name === pool["database"]) &&
          !pool["sv_active"] &&
          !pool["sv_idle"],
      );
    for (let isDue = true; isDue && performance.now() < endsAt;) {
      await sleep(1_000);
      isDue = await this.#ask(isWaiting).catch(() => false);
    }
    await undo(this.#file);
  }

  async #open({ socket, addresses }: PoolRequest): Promise<void> {
    const candidates = socket === null ? usualSockets : [socket];
    const found = candidates.find((path) => existsSync(path));
    if (found === undefined) throw new Error(`PgBouncer has no socket ${candidates[0]}`);
    this.#record.socket = found;
    await this.#ask(async (query) => {
      this.#databases = await readDatabases(query, addresses);
      this.#report.databases = this.#databases.map(({ name, state }) => ({ name, state }));
      this.#report.sharedServers = await readSharedServers(query, this.#databases);
      if (this.#databases.some(({ minSize }) => minSize > 0)) this.#report.hasMinimum = true;
      if (this.#databases.length === 0) this.#report.hasWildcard = await hasWildcard(query, addresses);
      if ((await readSetting(query, "so_reuseport")) === "1")
        this.#report.processes = await countProcesses(query);
      const limitsS = [
        await readSetting(query, "query_wait_timeout"),
        await readSetting(query, "query_timeout"),
      ].map(Number);
      const [lowestS = 0] = limitsS.filter((limit) => limit > 0).sort((a, b) => a - b);
      this.#report.waitLimitMs = Math.round(lowestS * 1000);
    });
  }

  async #pause({ finishMs, maxPauseMs }: PoolRequest): Promise<void> {
    const names = this.#pausable();
    this.#store({ paused: names });
    await this.#ask((query) => this.#retryQuickly(query));
    this.#pausedAt = performance.now();
    // If this fails, the process exits, and its successor tries again.
    this.#deadline = setTimeout(() => void this.#resume(true), maxPauseMs);
    const waiting = await pauseDatabases(this.#record.socket, names, finishMs);
    this.#report.transactions =
      waiting.length === 0 ? [] : await this.#ask((query) => explainWait(query, waiting));
  }

  /** A group drops SYNs until it has started, and the kernel would send PgBouncer's again only after a second. */
  async #awaitPorts(): Promise<void> {
    const endsAt = performance.now() + portWaitMs;
    const servers = new Map(this.#databases.map((one) => [`${one.address} ${one.port}`, one]));
    for (const { address: host, port } of servers.values()) {
      const opened = new AbortController();
      while (!opened.signal.aborted && this.#pausedAt !== null && performance.now() < endsAt) {
        const socket = connect({ host, port, signal: AbortSignal.timeout(500) }, () => {
          socket.destroy();
          opened.abort();
        }).on("error", () => undefined);
        await sleep(25, null, opened).catch(() => undefined);
      }
    }
  }

  /** After a failure, the pause still counts as open, so the timer and the undo record remain. */
  #resume(isExpired: boolean): Promise<void> {
    return this.#changes.run(async () => {
      if (this.#pausedAt === null) return;
      await this.#ask((query) => resumeDatabases(query, this.#record.paused));
      this.#report.pause = { ms: Math.round(performance.now() - this.#pausedAt), isExpired };
      this.#pausedAt = null;
      clearTimeout(this.#deadline);
      this.#store({ paused: [] });
    });
  }

  async #watch(): Promise<void> {
    const open = await this.#ask((query) => readTransactions(query, this.#pausable()));
    this.#report.transactions = open.filter(({ backend }) =>
      this.#report.transactions?.some((one) => one.backend === backend),
    );
  }

  #reconnect(): Promise<void> {
    return this.#ask(async (query) => {
      await this.#retryQuickly(query);
      for (const { name } of this.#databases) await query(`RECONNECT ${quoteName(name)}`);
    });
  }

  async #retryQuickly(query: ConsoleQuery): Promise<void> {
    const retryS = Number(await readSetting(query, "server_login_retry"));
    // Another session may have lowered it, and then restores it.
    if (retryS <= quickRetryS) return;
    this.#store({ retryS });
    await query(`SET server_login_retry = '${quickRetryS}'`);
  }

  #pausable(): string[] {
    return this.#databases.filter(({ state }) => state === "pausable").map(({ name }) => name);
  }

  #store(change: Partial<UndoRecord>): void {
    writeRecord(this.#file, Object.assign(this.#record, change));
  }

  #ask<T>(work: (query: ConsoleQuery) => Promise<T>): Promise<T> {
    return withConsole(this.#record.socket, consoleTimeoutMs, work);
  }
}
