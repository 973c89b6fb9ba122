/** A client that commits rows, tables and databases, records each commit, and reads back what a database has. */

import { once } from "node:events";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { startDialog } from "@bulkhead/runtime";
import { becomePostgres } from "../../server/access.ts";
import type { Site } from "../backup-site.ts";
import { ClientRecord } from "./record.ts";

const rowsPerDatabase = 20;

const factsSql = `SELECT 'row ' || id FROM orders;
SELECT 'table ' || tablename FROM pg_tables WHERE schemaname = 'public' AND tablename <> 'orders';
SELECT 'database ' || datname FROM pg_database WHERE datname ~ '^d[0-9]';`;

export class Application {
  readonly record = new ClientRecord();
  /** The moments around which a restore is most likely to go wrong. */
  readonly moments: number[] = [];
  readonly #site: Site;
  #count = 0;

  constructor(site: Site) {
    this.#site = site;
  }

  /** On a new database. The template makes a database and its rows one commit. */
  async install(): Promise<void> {
    await this.#site.sql(`CREATE TABLE orders (id int PRIMARY KEY);
      \\connect template1
      CREATE TABLE stock AS SELECT generate_series(1, ${rowsPerDatabase}) AS id;`);
    this.record.begin([]);
  }

  /** Commits one row after another on one connection, for as long as `work` takes or the server runs. */
  async whileWriting<Result>(pauseMs: number, work: () => Promise<Result>): Promise<Result> {
    const psql = startDialog("setpriv", [...becomePostgres, ...this.#site.psql]);
    const exited = once(psql, "exit");
    psql.stdin.on("error", () => {});
    const lines = createInterface({ input: psql.stdout })[Symbol.asyncIterator]();
    const state = { isOver: false };
    const write = async (): Promise<void> => {
      while (!state.isOver) {
        const id = ++this.#count;
        await this.record.commit(`row ${id}`, true, async () => {
          psql.stdin.write(`INSERT INTO orders VALUES (${id});\n\\echo done\n`);
          if ((await lines.next()).done) throw new Error("The connection is lost.");
        });
        await sleep(pauseMs);
      }
    };
    const writing = write().catch(() => {});
    try {
      return await work();
    } finally {
      state.isOver = true;
      await writing;
      psql.stdin.end();
      await exited;
    }
  }

  async insert(): Promise<void> {
    const id = ++this.#count;
    await this.record.commit(`row ${id}`, true, () => this.#site.sql(`INSERT INTO orders VALUES (${id})`));
  }

  /** Drops a table or database if there is one, and else creates one. */
  async toggle(kind: "table" | "database"): Promise<void> {
    const existing = (await this.facts()).find((fact) => fact.startsWith(kind));
    const fact = existing ?? `${kind} ${kind[0]}${++this.#count}`;
    const content = kind === "table" ? " AS SELECT md5(n::text) FROM generate_series(1, 20000) n" : "";
    this.moments.push(Date.now());
    await this.record.commit(fact, !existing, () =>
      this.#site.sql(existing ? `DROP ${fact}` : `CREATE ${fact}${content}`),
    );
    this.moments.push(Date.now());
  }

  /** A database counts only if its rows can be read. */
  async facts(): Promise<string[]> {
    const facts = [];
    for (const fact of (await this.#site.sql(factsSql)).split("\n").filter(Boolean)) {
      const [kind, name] = fact.split(" ");
      const rows =
        kind === "database" &&
        (await this.#site.sql(`\\connect ${name}\nSELECT count(*) FROM stock`).catch(() => "none"));
      facts.push(rows === false || rows === `${rowsPerDatabase}` ? fact : `destroyed ${fact}`);
    }
    return facts;
  }
}
