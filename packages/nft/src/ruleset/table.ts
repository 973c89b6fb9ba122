/**
 * A ruleset as data: the contents of our table in each family. `script.ts` turns the difference between two rulesets
 * into commands. Pure.
 */

/** The name of our table in each family. */
export const tableName = "bulkhead";

/** A flush unhooks the tables one by one, oldest first, so those that open the flush guard must come first. */
export const families = ["ip", "ip6", "arp", "inet", "netdev"] as const;
export type Family = (typeof families)[number];

export interface Chain {
  name: string;
  /** A base chain's hook specification; null for a chain that is reached by goto or jump. */
  hook: string | null;
}

/** A named set or map. The name determines the type, so an existing set never has to change type. */
export interface NamedSet {
  kind: "set" | "map";
  name: string;
  /** Type and flags, as written in braces. */
  spec: string;
  /** All elements, without duplicates ("5" or "5 : goto to_3"). Null for dynamic sets, which an install leaves alone. */
  elements: readonly string[] | null;
}

export interface Table {
  family: Family;
  chains: Chain[];
  sets: NamedSet[];
  /** Named counters. They survive an install, so that the totals stay correct. */
  counters: string[];
  rules: { chain: string; text: string }[];
}

/** A placeholder for the unknown rules in an earlier process's chain. It matches none of our rules. */
export const unknownRule = "?";

/** One table in each family, always in the order of `families`. */
export type Ruleset = Table[];

/** Builds a table. Declaring an existing chain, set or counter again has no effect. */
export class TableBuilder {
  readonly #chains = new Map<string, Chain>();
  readonly #sets = new Map<string, NamedSet>();
  readonly #counters = new Set<string>();
  readonly #rules: Table["rules"] = [];
  readonly #family: Family;

  constructor(family: Family) {
    this.#family = family;
  }

  has(chain: string): boolean {
    return this.#chains.has(chain);
  }

  /** Declares a chain and appends rules to it. */
  chain(name: string, texts: readonly string[], hook: string | null = null): void {
    if (!this.#chains.has(name)) this.#chains.set(name, { name, hook });
    for (const text of texts) this.#rules.push({ chain: name, text });
  }

  set(set: NamedSet): void {
    if (!this.#sets.has(set.name)) this.#sets.set(set.name, set);
  }

  /** Declares a counter and returns the statement that increments it. */
  counter(name: string): string {
    this.#counters.add(name);
    return `counter name ${name}`;
  }

  build(): Table {
    return {
      family: this.#family,
      chains: [...this.#chains.values()],
      sets: [...this.#sets.values()],
      counters: [...this.#counters],
      rules: this.#rules,
    };
  }
}
