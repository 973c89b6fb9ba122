/** Where the programs of the embedded server are: those of the system, or those that `fetch-programs.ts` has fetched. */
import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";

export interface Programs {
  initdb: string;
  postgres: string;
}

/** One major version cannot open the data directory of another. */
export const postgresMajor = "18";

/** For what must not lie under a private directory: readable by all, written only by root. */
export const systemStateDir = "/var/lib";

/** For all checkouts of this user. As root the server has an account of its own, which must get there. */
export function fetchedPrograms(): string {
  const caches = process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache");
  return join(process.getuid?.() === 0 ? systemStateDir : caches, `bulkhead-postgres-${postgresMajor}`);
}

/** Null when this machine has none. */
export function findPrograms(): Programs | null {
  const places = [
    `/usr/lib/postgresql/${postgresMajor}`,
    `/usr/lib/postgresql${postgresMajor}`,
    `/usr/pgsql-${postgresMajor}`,
    `/opt/homebrew/opt/postgresql@${postgresMajor}`,
    `/usr/local/opt/postgresql@${postgresMajor}`,
    fetchedPrograms(),
  ];
  const found = places
    .map((place) => ({ initdb: join(place, "bin/initdb"), postgres: join(place, "bin/postgres") }))
    .find(({ initdb, postgres }) => existsSync(initdb) && existsSync(postgres));
  return found ?? null;
}
