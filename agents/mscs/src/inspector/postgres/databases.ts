/** Tracks what each database of a primary contains, and looks into one again only if it may have changed. */
import { basename } from "node:path";
import type { Execute } from "@bulkhead/pacemaker";
import { shell } from "./access.ts";
import type { CatalogNeeds } from "./needs.ts";
import { type Database, type Layout, queryCatalog } from "./queries.ts";

/** For servers that keep no statistics. */
const rescanMs = 3_600_000;
const retryMs = 60_000;
const scansPerRound = 8;
/** A directory of 1 MB, which is about 50,000 files, is listed at most every 10 s. */
const directoryBytesPerMs = 100;

export class Databases {
  readonly #run: Execute;
  readonly #catalogs = new Map<
    string,
    { atMs: number; writes: number; failures: number; needs: CatalogNeeds | null }
  >();
  readonly #directories = new Map<string, { atMs: number; stamp: string; hasUnlogged: boolean }>();

  constructor(run: Execute) {
    this.#run = run;
  }

  async scanCatalogs(layout: Layout, databases: readonly Database[], atMs: number): Promise<void> {
    const oids = new Set(databases.map(({ oid }) => oid));
    for (const oid of this.#catalogs.keys()) if (!oids.has(oid)) this.#catalogs.delete(oid);
    const due = databases
      .map((database) => ({ ...database, last: this.#catalogs.get(database.oid) }))
      .filter(({ isOpen, writes, last }) => {
        if (!isOpen || last === undefined) return isOpen;
        if (last.failures > 1) return atMs - last.atMs >= retryMs;
        return last.failures > 0 || writes !== last.writes || atMs - last.atMs >= rescanMs;
      })
      .sort((a, b) => (a.last?.atMs ?? -1) - (b.last?.atMs ?? -1));
    for (const { oid, name, writes, last } of due.slice(0, scansPerRound)) {
      const needs = await queryCatalog(this.#run, layout, name);
      const failures = needs === null ? (last?.failures ?? 0) + 1 : 0;
      this.#catalogs.set(oid, { atMs, writes, failures, needs: needs ?? last?.needs ?? null });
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
        this.#run,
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

  facts(databases: readonly Database[]): { unloggedIn: string[]; unchecked: string[] } {
    const unlogged = new Set(
      [...this.#directories].flatMap(([path, { hasUnlogged }]) => (hasUnlogged ? basename(path) : [])),
    );
    const names = (test: (database: Database) => boolean) =>
      databases
        .filter(test)
        .slice(0, 50)
        .map(({ name }) => name);
    return {
      unloggedIn: names(({ oid }) => unlogged.has(oid)),
      // A single failure may be a lock, or a database that was just dropped.
      unchecked: names(({ oid, isOpen }) => isOpen && (this.#catalogs.get(oid)?.failures ?? 0) > 1),
    };
  }
}
