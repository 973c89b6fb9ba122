/** Keeps each rule's current and previous bucket table, so the grid can show which buckets moved. */

import type { WlbsRule } from "@bulkhead/api/conditions";
import { getOwn } from "@bulkhead/core/fleet";
import type { Outputs } from "../../api/trpc.ts";

export type Tables = Outputs["wlbs"]["tables"];

/** Run-length encoded tables, or null if there is none. */
export interface RuleTables {
  now: string | null;
  before: string | null;
}

export interface TableHistory {
  /** The key of the last response, or null before the first. */
  key: string | null;
  rules: Readonly<Record<string, RuleTables>>;
}

export const noTables: TableHistory = { key: null, rules: {} };

/**
 * Records a new response. Tables are keyed by rule name because indexes shift when rules start or stop sharing
 * a table. `rules` must come from the snapshot with the same key.
 */
export function recordTables(memory: TableHistory, answer: Tables, rules: readonly WlbsRule[]): TableHistory {
  const entries = rules.map(({ name, table }): [string, RuleTables] => {
    const now = table === null ? null : (answer.tables[table] ?? null);
    const known = getOwn(memory.rules, name);
    if (!known || known.now === now) return [name, known ?? { now, before: null }];
    return [name, { now, before: known.now }];
  });
  return { key: answer.key, rules: Object.fromEntries(entries) };
}

/** Returns the current and previous table of one rule. */
export function ruleTables({ rules }: TableHistory, rule: string): RuleTables {
  return getOwn(rules, rule) ?? { now: null, before: null };
}
