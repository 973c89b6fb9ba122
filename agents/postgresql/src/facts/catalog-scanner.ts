/** Tracks what each database of a primary contains, and looks into one again only if it may have changed. */

import { basename } from "node:path";
import type { PostgresFacts } from "@bulkhead/core/mscs";
import type { Execute } from "@bulkhead/runtime";
import { asPostgres, shell } from "../server/access.ts";
import type { Layout } from "../server/layout.ts";
import type { CatalogNeeds } from "./needs.ts";
import { type Catalog, type Database, queryCatalog } from "./queries.ts";

/** For servers that keep no statistics. */
const rescanMs = 3_600_000;
const retryMs = 60_000;
const scansPerRound = 8;
/** A directory of 1 MB, which is about 50,000 files, is listed at most every 10 s. */
const directoryBytesPerMs = 100;

export class CatalogScanner {
  readonly #run: Execute;
  readonly #catalogs = new Map<
    string,
    { atMs: number; stamp: string; failures: number; needs: Catalog | null }
  >();
  readonly #directories = new Map<string, { atMs: number; stamp: string; hasUnlogged: boolean }>();

  constructor(run: Execute) {
    this.#run = run;
  }

  async scanCatalogs(layout: Layout, databases: readonly Database[], atMs: number): Promise<void> {
    const oids = new Set(databases.map(({ oid }) => oid));
    for (const oid of this.#catalogs.keys()) if (!oids.has(oid)) this.#catalogs.delete(oid);
    const due = databases
      .map((database) => ({
        ...database,
        stamp: `${database.writes} ${database.collationVersion}`,
        last: this.#catalogs.get(database.oid),
      }))
      .filter(({ isOpen, stamp, last }) => {
        if (!isOpen || last === undefined) return isOpen;
        if (last.failures > 1) return atMs - last.atMs >= retryMs;
        // Refreshing the version of a collation inserts no row.
        if (last.needs?.outdated.total) return true;
        return last.failures > 0 || stamp !== last.stamp || atMs - last.atMs >= rescanMs;
      })
      .sort((a, b) => (a.last?.atMs ?? -1) - (b.last?.atMs ?? -1));
    for (const database of due.slice(0, scansPerRound)) {
      const { oid, stamp, last } = database;
      const needs = await queryCatalog(this.#run, layout, database);
      const failures = needs === null ? (last?.failures ?? 0) + 1 : 0;
      this.#catalogs.set(oid, { atMs, stamp, failures, needs: needs ?? last?.needs ?? null });
    }
  }

  /** Only an unlogged relation has an init fork, so finding one needs no connection. A stamp starts with the directory's size. */
  async scanDirectories(stamps: ReadonlyMap<string, string>, atMs: number): Promise<void> {
    for (const path of this.#directories.keys()) if (!stamps.has(path)) this.#directories.delete(path);
    const due = [...stamps].filter(([path, stamp]) => {
      const last = this.#directories.get(path);
      return (
        !last ||
        (last.stamp !== stamp && atMs - last.atMs >= Number.parseInt(stamp, 10) / directoryBytesPerMs)
      );
    });
    if (due.length === 0) return;
    const script =
      'for it; do for file in "$it"/*_init; do [ ! -e "$file" ] || echo "$it"; break; done; done';
    const found = (
      await shell(
        asPostgres(this.#run),
        script,
        due.map(([path]) => path),
      )
    ).split("\n");
    for (const [path, stamp] of due)
      this.#directories.set(path, { atMs, stamp, hasUnlogged: found.includes(path) });
  }

  needs(databases: readonly Database[]): CatalogNeeds {
    const catalogs = [...this.#catalogs.values()].flatMap(({ needs }) => needs ?? []);
    const all = [...databases, ...catalogs];
    return {
      libraries: [...new Set(catalogs.flatMap(({ libraries }) => libraries))].sort(),
      locales: [...new Set(all.flatMap(({ locales }) => locales))].sort(),
      usesIcu: all.some(({ usesIcu }) => usesIcu),
    };
  }

  facts(databases: readonly Database[]): Pick<PostgresFacts, "unloggedIn" | "unchecked" | "outdatedIndexes"> {
    const unlogged = new Set(
      [...this.#directories].flatMap(([path, { hasUnlogged }]) => (hasUnlogged ? basename(path) : [])),
    );
    const names = (test: (database: Database) => boolean) =>
      databases
        .filter(test)
        .slice(0, 50)
        .map(({ name }) => name);
    const outdated = databases.flatMap(({ oid, name }) => {
      const found = this.#catalogs.get(oid)?.needs?.outdated;
      return found?.total ? { database: name, ...found } : [];
    });
    return {
      ...(outdated.length > 0 && { outdatedIndexes: outdated.slice(0, 50) }),
      unloggedIn: names(({ oid }) => unlogged.has(oid)),
      // A single failure may be a lock, or a database that was just dropped.
      unchecked: names(({ oid, isOpen }) => isOpen && (this.#catalogs.get(oid)?.failures ?? 0) > 1),
    };
  }
}
