/**
 * Diffs two rulesets into nft commands for one transaction. Elements are changed individually, because a takeover
 * moves only a few hundred buckets and replacing a whole set costs several times as much (docs/internals/decisions/0006). Pure.
 */
import { type Family, families, type NamedSet, type Ruleset, type Table, tableName } from "./table.ts";

/** The kernel's current state. Sets without `elements` and chains with an `unknownRule` have unknown content. */
export type Before = Ruleset;

/** Returns one command per line. If `before` is null, replaces whatever exists. */
export function scriptFor(before: Before | null, after: Ruleset): string[] {
  if (!before)
    return [...removalLines(), ...after.flatMap((table) => tableLines(emptyTable(table.family), table))];
  return after.flatMap((table) => {
    const old = before.find(({ family }) => family === table.family) ?? emptyTable(table.family);
    return tableLines(old, table);
  });
}

/** Removes our tables whether or not they exist. nft 1.0.6 has no `destroy`, hence the `add` first. */
export function removalLines(): string[] {
  return families.flatMap((family) => [
    `add table ${family} ${tableName}`,
    `delete table ${family} ${tableName}`,
  ]);
}

function emptyTable(family: Family): Table {
  return { family, chains: [], sets: [], counters: [], rules: [] };
}

function tableLines(old: Table, table: Table): string[] {
  const tableRef = `${table.family} ${tableName}`;
  const elements = table.sets.flatMap((set) =>
    elementLines(tableRef, { old: old.sets.find(({ name }) => name === set.name), set }),
  );
  if (structureOf(old) === structureOf(table)) return elements;
  const changed = table.chains.filter(({ name }) => rulesText(old, name) !== rulesText(table, name));
  const goneChains = missingIn(table.chains, old.chains);
  const isChanged = new Set(changed.map(({ name }) => name));
  return [
    ...additionLines(tableRef, old, table),
    // Flush first, because rules hold references to chains and sets.
    ...[...changed.filter((chain) => !missingIn(old.chains, [chain]).length), ...goneChains].map(
      ({ name }) => `flush chain ${tableRef} ${name}`,
    ),
    ...elements,
    ...table.rules
      .filter(({ chain }) => isChanged.has(chain))
      .map(({ chain, text }) => `add rule ${tableRef} ${chain} ${text}`),
    // Delete sets before chains, because map elements hold references to chains.
    ...missingIn(table.sets, old.sets).map(({ kind, name }) => `delete ${kind} ${tableRef} ${name}`),
    ...goneChains.map(({ name }) => `delete chain ${tableRef} ${name}`),
    ...old.counters
      .filter((name) => !table.counters.includes(name))
      .map((name) => `delete counter ${tableRef} ${name}`),
  ];
}

function additionLines(tableRef: string, old: Table, table: Table): string[] {
  return [
    `add table ${tableRef}`,
    ...missingIn(old.chains, table.chains).map(
      ({ name, hook }) => `add chain ${tableRef} ${name}${hook ? ` ${hook}` : ""}`,
    ),
    ...table.counters
      .filter((name) => !old.counters.includes(name))
      .map((name) => `add counter ${tableRef} ${name}`),
    ...missingIn(old.sets, table.sets).map(
      ({ kind, name, spec }) => `add ${kind} ${tableRef} ${name} ${spec}`,
    ),
  ];
}

/** The `items` whose name does not appear in `others`. */
function missingIn<Item extends { name: string }>(
  others: readonly { name: string }[],
  items: readonly Item[],
): Item[] {
  const names = new Set(others.map(({ name }) => name));
  return items.filter(({ name }) => !names.has(name));
}

function rulesText({ rules }: Table, chain: string): string {
  return rules
    .filter((rule) => rule.chain === chain)
    .map(({ text }) => text)
    .join("\n");
}

/** Serializes everything except set elements. */
export function structureOf({ chains, sets, counters, rules }: Table): string {
  const shapes = sets.map(({ kind, name, spec }) => `${kind} ${name} ${spec}`);
  return JSON.stringify([chains, shapes, counters, rules]);
}

function elementLines(
  tableRef: string,
  { old, set }: { old: NamedSet | undefined; set: NamedSet },
): string[] {
  if (set.elements === null) return [];
  const add = (elements: readonly string[]): string[] =>
    elements.length === 0 ? [] : [`add element ${tableRef} ${set.name} { ${elements.join(", ")} }`];
  if (!old) return add(set.elements);
  const had = new Set(old.elements);
  const wanted = new Set(set.elements);
  const added = set.elements.filter((element) => !had.has(element));
  const gone = [...had].filter((element) => !wanted.has(element));
  if (old.elements === null || added.length + gone.length > set.elements.length) {
    return [`flush ${set.kind} ${tableRef} ${set.name}`, ...add(set.elements)];
  }
  const keys = gone.map((element) => element.split(" ", 1)[0] ?? element);
  const remove = keys.length === 0 ? [] : [`delete element ${tableRef} ${set.name} { ${keys.join(", ")} }`];
  return [...remove, ...add(added)];
}
