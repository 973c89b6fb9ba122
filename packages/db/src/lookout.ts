/** What a standby reads of the database. It changes nothing, and needs nothing that a migration could change: versions may differ. */
import pg from "pg";
import { findHolder } from "./claim.ts";
import { withTables } from "./fence.ts";

/** The setting in which the active controller lists all controllers. */
export const rosterSetting = "controllers";
const answerWithinMs = 5_000;

export interface Outlook {
  /** No controller has the claim. */
  isFree: boolean;
  roster: string | null;
  migrations: string[];
}

export class Lookout {
  readonly #pool: pg.Pool;

  constructor(url: string) {
    this.#pool = new pg.Pool({
      connectionString: url,
      application_name: "bulkhead standby",
      max: 1,
      connectionTimeoutMillis: answerWithinMs,
      query_timeout: answerWithinMs,
    });
    this.#pool.on("error", () => {});
  }

  async look(): Promise<Outlook> {
    const isFree = (await findHolder(this.#pool)) === undefined;
    const found = await withTables(
      this.#pool.query<Omit<Outlook, "isFree">>(
        `select (select "value" from "Setting" where "key" = $1) as roster,
           array(select migration_name::text from _prisma_migrations where rolled_back_at is null) as migrations`,
        [rosterSetting],
      ),
    );
    return { isFree, roster: null, migrations: [], ...found?.rows[0] };
  }

  close(): Promise<void> {
    return this.#pool.end();
  }
}
