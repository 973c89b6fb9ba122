/**
 * Lists our counters in the cheaper of two ways. For `list counters`, nft 1.0.6 fetches every rule and set of the machine: 66 ms beside a
 * blocklist of 30,000 addresses. `list table` fetches only ours, but prints all of it.
 */
import type { NftShell } from "./nft-shell.ts";
import { tableName } from "./ruleset/table.ts";

export const listings = {
  counters: ["list counters"],
  tables: ["inet", "netdev"].map((family) => `list table ${family} ${tableName}`),
} as const;

/** While `list counters` is this quick, nothing else is tried. */
const quickMs = 20;
/** A time may have been bad luck, and firewalls change: after so many listings both are measured again. */
const forgetEvery = 60;

export class CounterListing {
  readonly #shell: NftShell;
  readonly #now: () => number;
  #tookMs = { counters: 0, tables: 0 };
  #count = 0;

  constructor(shell: NftShell, now = (): number => performance.now()) {
    this.#shell = shell;
    this.#now = now;
  }

  async read(): Promise<string> {
    if (++this.#count % forgetEvery === 0) this.#tookMs = { counters: 0, tables: 0 };
    const way = this.#tookMs.counters > Math.max(quickMs, this.#tookMs.tables) ? "tables" : "counters";
    const began = this.#now();
    try {
      return await this.#shell.request(listings[way]);
    } finally {
      this.#tookMs[way] = this.#now() - began;
    }
  }
}
