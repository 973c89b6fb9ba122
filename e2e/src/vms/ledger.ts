/** A client that commits numbered rows to PostgreSQL and remembers which were acknowledged. */
import { setTimeout as pause } from "node:timers/promises";
import pg from "pg";
import { until } from "../system.ts";
import { slowMs } from "./vm.ts";

export class Ledger {
  readonly #pool: pg.Pool;
  readonly #acknowledged: number[] = [];
  /** When each of those rows was sent and acknowledged (`performance.now`). */
  readonly #times: { sentAt: number; doneAt: number }[] = [];

  constructor(host: string, login: { user: string; password?: string } = { user: "postgres" }) {
    this.#pool = new pg.Pool({
      host,
      ...login,
      max: 2,
      connectionTimeoutMillis: 5000,
      query_timeout: 5000,
    });
    // A failover breaks idle connections.
    this.#pool.on("error", () => undefined);
  }

  async start(): Promise<void> {
    await until(
      "the database",
      () => this.#pool.query("CREATE TABLE IF NOT EXISTS ledger (seq int PRIMARY KEY)"),
      slowMs,
    );
    void this.#write();
  }

  async #write(): Promise<void> {
    for (let seq = 1; !this.#pool.ending; seq += 1) {
      const sentAt = performance.now();
      await this.#pool.query("INSERT INTO ledger VALUES ($1)", [seq]).then(
        () => {
          this.#acknowledged.push(seq);
          this.#times.push({ sentAt, doneAt: performance.now() });
        },
        () => undefined,
      );
      await pause(200);
    }
  }

  /** Resolves with the time at which the first row that was sent after `time` is acknowledged. */
  firstCommitAfter(time: number): Promise<number> {
    return until(
      "a commit",
      async () => this.#times.find(({ sentAt }) => sentAt > time)?.doneAt ?? null,
      slowMs,
    );
  }

  /** Waits for ten more commits, then resolves with the acknowledged rows that the database does not have. */
  async lostRows(): Promise<number[]> {
    const count = this.#acknowledged.length + 10;
    await until("ten more commits", async () => (this.#acknowledged.length >= count ? true : null), slowMs);
    const acknowledged = [...this.#acknowledged];
    const { rows } = await until(
      "the rows",
      () => this.#pool.query<{ seq: number }>("SELECT seq FROM ledger"),
      slowMs,
    );
    const stored = new Set(rows.map(({ seq }) => seq));
    console.log(`${acknowledged.length} rows acknowledged`);
    return acknowledged.filter((seq) => !stored.has(seq));
  }

  async stop(): Promise<void> {
    await this.#pool.end();
  }
}
