/** Keeps this host's lasting connections in pages, so that a change touches few of them. */
import { CONNECTION_PAGES_MAX, type Connection, type ConnectionPage } from "@bulkhead/core/wlbs";
import { CONNECTION_PAGE_BYTES, connectionBytes, writeConnections } from "@bulkhead/protocol";

interface Page {
  number: number;
  entries: Set<Connection>;
  freeBytes: number;
}

interface Known {
  connection: Connection;
  firstSeenAt: number;
  /** The number of the last count that had it. */
  count: number;
  page: Page | null;
}

/**
 * Lists a connection before it is 5 s old. Most end sooner, so a connection must be seen for `lastingMs`. A long list is too costly to read
 * that often, and takes every connection at once. A pause ends at the next whole second.
 */
export function listingTimes(openConnections: number): { countPauseMs: number; lastingMs: number } {
  return openConnections > 1_000
    ? { countPauseMs: 4_600, lastingMs: 0 }
    : { countPauseMs: 1_600, lastingMs: 1_500 };
}

const keyOf = ({ vip, localPort, address, port }: Connection): string =>
  `${port} ${address} ${localPort} ${vip}`;

export class ConnectionPager {
  readonly #pages: Page[] = [];
  /** Kept between counts, because building it for 50,000 connections costs as much as reading them. */
  readonly #known = new Map<string, Known>();
  #counts = 0;

  /** Returns the pages that have gained a connection or lost their last. A closed connection that stays listed is harmless. */
  update(open: readonly Connection[], now: number): ConnectionPage[] {
    const count = (this.#counts += 1);
    for (const connection of open) {
      const key = keyOf(connection);
      const known = this.#known.get(key);
      if (known) known.count = count;
      else this.#known.set(key, { connection, firstSeenAt: now, count, page: null });
    }
    const { lastingMs } = listingTimes(open.length);
    const changed = new Set<Page>();
    const due: Known[] = [];
    this.#known.forEach((known, key) => {
      const { connection, page } = known;
      if (known.count === count) {
        if (!page && now - known.firstSeenAt >= lastingMs) due.push(known);
        return;
      }
      this.#known.delete(key);
      if (!page) return;
      page.entries.delete(connection);
      page.freeBytes += connectionBytes(connection);
      if (page.entries.size === 0) changed.add(page);
    });
    this.#list(due, changed);
    return encoded(changed);
  }

  #list(due: readonly Known[], changed: Set<Page>): void {
    const candidates = this.#pagesToFill();
    let page: Page | undefined;
    for (const known of due) {
      const bytes = connectionBytes(known.connection);
      while (!page || page.freeBytes < bytes) {
        page = candidates.next().value;
        if (!page) return;
      }
      known.page = page;
      page.entries.add(known.connection);
      page.freeBytes -= bytes;
      changed.add(page);
    }
  }

  /** Filling every gap would change nearly all pages of a busy host, so the fuller ones come last. */
  *#pagesToFill(): Generator<Page, undefined> {
    yield* this.#pages.filter(({ freeBytes }) => freeBytes >= CONNECTION_PAGE_BYTES / 2);
    while (this.#pages.length < CONNECTION_PAGES_MAX) {
      const page = {
        number: this.#pages.length,
        entries: new Set<Connection>(),
        freeBytes: CONNECTION_PAGE_BYTES,
      };
      this.#pages.push(page);
      yield page;
    }
    yield* this.#pages.toSorted((a, b) => b.freeBytes - a.freeBytes);
  }
}

function encoded(pages: ReadonlySet<Page>): ConnectionPage[] {
  return [...pages].map(({ number, entries }) => ({
    page: number,
    bytes: writeConnections([...entries]),
  }));
}
