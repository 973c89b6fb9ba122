/** Reads the output of `nft -j`, and writes the rules that open ports in a chain of nftables. */
import { appendCommand } from "../fleet/index.ts";
import type { StoredChange } from "./firewall.ts";
import { portsText, type RequiredPorts } from "./ports.ts";
import type { Chain, Entry } from "./trace.ts";

export interface NftablesFile {
  path: string;
  text: string;
  /** The texts of the files that it includes. */
  included: readonly string[];
}

const objectsIn = (json: string, ...kinds: string[]): Entry[] =>
  (JSON.parse(json) as { nftables: Record<string, Entry>[] }).nftables.flatMap((each) =>
    kinds.map((kind) => each[kind]).filter((found) => found !== undefined),
  );

const nameOf = ({ family, table }: Entry, name: unknown): string[] => [family, table, name].map(String);

/**
 * The arguments of `nft -j list` for each named set or map that can decide about a port. The ruleset is read without elements, because a
 * list of banned addresses can be huge.
 */
export function setsToList(ruleset: string): string[][] {
  return ["set", "map"].flatMap((kind) =>
    objectsIn(ruleset, kind)
      .filter(({ table, type }) => !String(table).startsWith("bulkhead") && !String(type).includes("addr"))
      .map((set) => [kind, ...nameOf(set, set["name"])]),
  );
}

/** `sets` is the output for each of `setsToList`. */
export function nftablesChains(ruleset: string, sets: readonly string[]): Chain[] {
  const elements = new Map(
    sets
      .flatMap((text) => objectsIn(text, "set", "map"))
      .map((set) => [nameOf(set, `@${String(set["name"])}`).join(" "), set["elem"] ?? []]),
  );
  const withElements = (rule: Entry, value: unknown): unknown => {
    const found = typeof value === "string" ? elements.get(nameOf(rule, value).join(" ")) : undefined;
    if (found !== undefined) return { set: withElements(rule, found) };
    if (Array.isArray(value)) return value.map((each) => withElements(rule, each));
    if (typeof value !== "object" || value === null) return value;
    // An element with a comment or a counter has a wrapper.
    const { elem } = value as { elem?: { val?: unknown } };
    if (elem?.val !== undefined) return elem.val;
    return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, withElements(rule, each)]));
  };
  const rules = objectsIn(ruleset, "rule");
  return objectsIn(ruleset, "chain").map((chain) => ({
    family: String(chain["family"]),
    table: String(chain["table"]),
    name: String(chain["name"]),
    isInput: chain["hook"] === "input" && ["ip", "inet"].includes(String(chain["family"])),
    isDropping: chain["policy"] === "drop",
    rules: rules
      .filter((rule) => nameOf(rule, rule["chain"]).join(" ") === nameOf(chain, chain["name"]).join(" "))
      .map((rule) => withElements(rule, rule["expr"]) as Entry[]),
  }));
}

export function nftablesRule({ family, table, name }: Chain, opening: RequiredPorts): string {
  const match =
    opening.protocol === "igmp" ? "ip protocol igmp" : `${opening.protocol} dport ${portsText(opening, "-")}`;
  return `insert rule ${family} ${table} ${name} ${match} accept`;
}

/** A rule for a table that the file doesn't define would make the whole file fail to load. */
export function definesTable({ text, included }: NftablesFile, { family, table }: Chain): boolean {
  return [text, ...included].some((each) =>
    [...each.matchAll(/^\s*(?:add\s+|create\s+)?table\s+(?:(\w+)\s+)?([\w./-]+)/gm)].some(
      ([, written = "ip", name]) => written === family && name === table,
    ),
  );
}

/** Appended lines run after all table definitions, also those of included files. */
export function appendToNftables({ path, text }: NftablesFile, rules: readonly string[]): StoredChange {
  return {
    command: appendCommand(rules, path),
    edit: { path, text: `${text}\n${rules.join("\n")}\n`, check: ["nft", "--check", "--file"] },
  };
}
