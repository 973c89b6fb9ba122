/** Keeps this host's lasting connections in pages, so that a change touches few of them. */
import { CONNECTION_PAGES_MAX, type Connection, type ConnectionPage } from "@bulkhead/core/wlbs";
import { CONNECTION_PAGE_BYTES, connectionBytes, writeConnections } from "@bulkhead/protocol";

interface Page {
  number: number;
  entries: Map<string, Connection>;
  freeBytes: number;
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
  /** For the connections that are not listed yet. */
  #firstSeenAt = new Map<string, number>();

  /** Returns the pages that have gained a connection or lost their last. A closed connection that stays listed is harmless. */
  update(open: readonly Connection[], now: number): ConnectionPage[] {
    const added = new Map(open.map((connection) => [keyOf(connection), connection]));
    const changed = new Set<Page>();
    for (const page of this.#pages) {
      for (const [key, connection] of page.entries) {
        if (added.delete(key)) continue;
        page.entries.delete(key);
        page.freeBytes += connectionBytes(connection);
        if (page.entries.size === 0) changed.add(page);
      }
    }
    const { lastingMs } = listingTimes(open.length);
    this.#firstSeenAt = new Map([...added.keys()].map((key) => [key, this.#firstSeenAt.get(key) ?? now]));
    for (const [key, seenAt] of this.#firstSeenAt) if (now - seenAt < lastingMs) added.delete(key);
    const candidates = this.#pagesToFill();
    let page: Page | undefined;
    for (const [key, connection] of added) {
      const bytes = connectionBytes(connection);
      while (!page || page.freeBytes < bytes) {
        page = candidates.next().value;
        if (!page) return encoded(changed);
      }
      page.entries.set(key, connection);
      page.freeBytes -= bytes;
      changed.add(page);
    }
    return encoded(changed);
  }

  /** Filling every gap would change nearly all pages of a busy host, so the fuller ones come last. */
  *#pagesToFill(): Generator<Page, undefined> {
    yield* this.#pages.filter(({ freeBytes }) => freeBytes >= CONNECTION_PAGE_BYTES / 2);
    while (this.#pages.length < CONNECTION_PAGES_MAX) {
      const page = { number: this.#pages.length, entries: new Map(), freeBytes: CONNECTION_PAGE_BYTES };
      this.#pages.push(page);
      yield page;
    }
    yield* this.#pages.toSorted((a, b) => b.freeBytes - a.freeBytes);
  }
}

function encoded(pages: ReadonlySet<Page>): ConnectionPage[] {
  return [...pages].map(({ number, entries }) => ({
    page: number,
    bytes: writeConnections([...entries.values()]),
  }));
}
