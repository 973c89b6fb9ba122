/**
 * The bucket tables of all port rules. Equal tables are the same object, so a typical cluster, whose rules all have the same shares,
 * needs only one, and unchanged tables are detected by identity. Rules with the same affinity and shares always get the same table,
 * so a client reaches the same host through all of them.
 */
import { type Affinity, BUCKET_COUNT, type BucketTable, type WlbsPolicy } from "../types.ts";
import { assignBuckets, emptyTable } from "./assign.ts";
import { digestBytes } from "./digest.ts";
import { quotas } from "./quotas.ts";
import { type MemberState, type Share, sharesOf } from "./shares.ts";
import { slotsOf } from "./slots.ts";

/** A table with its bucket counts, indexed by host ID. Index 0 counts the unowned buckets. */
export interface OwnerTable {
  owners: BucketTable;
  counts: number[];
}

export interface Distribution {
  /** Names of the rules and workers, by slot. */
  rules: string[];
  /** The table for each slot, or null for a disabled rule. Equal tables are the same object. */
  slots: (OwnerTable | null)[];
  /** The digest that hosts compare, as 16 hex digits. */
  digest: string;
}

export function ownerTable(owners: BucketTable): OwnerTable {
  const counts = Array.from({ length: 33 }, () => 0);
  for (const owner of owners) counts[owner] = (counts[owner] ?? 0) + 1;
  return { owners, counts };
}

/** The sole owner of all buckets (0 if they are all unowned), or null if there are several. */
export function uniformOwner(table: OwnerTable): number | null {
  const owner = table.counts.indexOf(BUCKET_COUNT);
  return owner < 0 ? null : owner;
}

/** The distinct tables of the slots, in order of first use. */
export function distinctTables<Table>(slots: readonly (Table | null)[]): Table[] {
  return [...new Set(slots.filter((table) => table !== null))];
}

function sameOwners(a: BucketTable, b: BucketTable): boolean {
  for (let bucket = 0; bucket < BUCKET_COUNT; bucket += 1) if (a[bucket] !== b[bucket]) return false;
  return true;
}

/** Replaces equal tables with a single object. */
function merge(slots: readonly (OwnerTable | null)[]): (OwnerTable | null)[] {
  const known: OwnerTable[] = [];
  return slots.map((table) => {
    if (!table) return null;
    const same = known.find((other) => other === table || sameOwners(other.owners, table.owners));
    if (!same) known.push(table);
    return same ?? table;
  });
}

/** A digest of all tables and of which slot uses each. */
function distributionDigest(slots: readonly (OwnerTable | null)[]): string {
  const tables = distinctTables(slots);
  const bytes = new Uint8Array(slots.length + tables.length * BUCKET_COUNT);
  for (const [slot, table] of slots.entries()) bytes[slot] = table ? tables.indexOf(table) : 255;
  for (const [i, { owners }] of tables.entries()) bytes.set(owners, slots.length + i * BUCKET_COUNT);
  return digestBytes(bytes);
}

/** `slots` must be in the same order as `rules`. */
export function distribution(rules: readonly string[], slots: readonly (OwnerTable | null)[]): Distribution {
  const merged = merge(slots);
  return { rules: [...rules], slots: merged, digest: distributionDigest(merged) };
}

/** The distribution of a newly formed cluster. */
export const NO_DISTRIBUTION: Distribution = { rules: [], slots: [], digest: "" };

/** Rules that must share a table. */
interface RuleGroup {
  affinity: Affinity;
  shares: Share[];
  /** The bucket quotas by host ID, joined like `OwnerTable.counts`. Proportional weights give the same string. */
  due: string;
  slots: number[];
}

function quotaKey(shares: readonly Share[]): string {
  const due = quotas(shares, BUCKET_COUNT);
  const unowned = shares.length === 0 ? BUCKET_COUNT : 0;
  return Array.from({ length: 33 }, (_, hostId) => (hostId === 0 ? unowned : (due.get(hostId) ?? 0))).join();
}

/** Disabled rules are in no group. */
function groupRules(present: Distribution, takers: readonly MemberState[], policy: WlbsPolicy): RuleGroup[] {
  const groups: RuleGroup[] = [];
  for (const [slot, rule] of slotsOf(policy).entries()) {
    const shares = sharesOf(rule, takers, tableOf(present, rule.name)?.counts)?.filter(
      ({ weight }) => weight > 0,
    );
    if (!shares) continue;
    const { affinity } = rule;
    const due = quotaKey(shares);
    const group = groups.find((other) => other.affinity === affinity && other.due === due);
    if (group) group.slots.push(slot);
    else groups.push({ affinity, shares, due, slots: [slot] });
  }
  return groups;
}

function tableOf({ rules, slots }: Distribution, name: string): OwnerTable | null {
  return slots[rules.indexOf(name)] ?? null;
}

/** Whether no bucket has to move: each group of rules shares one table, whose counts match the quotas of `takers`. */
export function isBalanced(
  present: Distribution,
  takers: readonly MemberState[],
  policy: WlbsPolicy,
): boolean {
  const hasStrayTable = policy.rules.some(({ mode }, slot) => mode === "disabled" && present.slots[slot]);
  if (hasStrayTable) return false;
  return groupRules(present, takers, policy).every(({ due, slots }) => {
    const [table, ...others] = new Set(slots.map((slot) => present.slots[slot]));
    return others.length === 0 && table?.counts.join() === due;
  });
}

function countMoves(from: OwnerTable, to: OwnerTable): number {
  let moves = 0;
  for (let bucket = 0; bucket < BUCKET_COUNT; bucket += 1)
    if (from.owners[bucket] !== to.owners[bucket]) moves += 1;
  return moves;
}

/** The table with the fewest moves from `from`. */
function advance(from: OwnerTable, { due, shares }: RuleGroup): OwnerTable {
  return from.counts.join() === due ? from : ownerTable(assignBuckets(from.owners, shares));
}

/**
 * Picks one table for a group whose rules currently have the tables `before`. If those differ, it picks the one that moves the fewest
 * buckets in total. Ties go to a table that needs no change, so that an unaffected rule keeps its clients in place.
 */
function commonTable(before: readonly OwnerTable[], group: RuleGroup): OwnerTable {
  const [first = ownerTable(emptyTable()), ...others] = distinctTables(before);
  if (others.length === 0) return advance(first, group);
  const choices = [first, ...others].map((from) => {
    const table = advance(from, group);
    const total = before.reduce((sum, other) => sum + countMoves(other, table), 0);
    return { table, total, own: countMoves(from, table) };
  });
  return choices.reduce((a, b) => ((b.total - a.total || b.own - a.own) < 0 ? b : a)).table;
}

/**
 * The next tables for all rules, which are matched by name. A group of new rules starts from the table of a group with the same shares
 * but a different affinity, if there is one. That saves a table on the wire and in the kernel.
 */
export function nextDistribution(
  base: Distribution,
  takers: readonly MemberState[],
  policy: WlbsPolicy,
): Distribution {
  const names = slotsOf(policy).map(({ name }) => name);
  const groups = groupRules(base, takers, policy);
  const tablesOf = ({ slots }: RuleGroup): OwnerTable[] =>
    slots
      .flatMap((slot) => tableOf(base, names[slot] ?? "") ?? [])
      .filter((table) => uniformOwner(table) !== 0);
  const slots: (OwnerTable | null)[] = names.map(() => null);
  for (const group of groups) {
    const own = tablesOf(group);
    const before = own.length > 0 ? own : groups.filter(({ due }) => due === group.due).flatMap(tablesOf);
    const table = commonTable(before, group);
    for (const slot of group.slots) slots[slot] = table;
  }
  return distribution(names, slots);
}
