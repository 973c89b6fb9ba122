/** The parts that the findings about a source share. */
import { type Message, render, shellWord } from "../../../fleet/index.ts";
import type { Source } from "../fields.ts";
import type { DatabaseFinding } from "../messages.ts";

export type Difference = Message<DatabaseFinding>;

export const refusal = (message: string, fix: string): DatabaseFinding => ({ isError: true, message, fix });
export const notice = (message: string, fix: string): DatabaseFinding => ({ isError: false, message, fix });

export const findingsOf = (differences: readonly Difference[]): DatabaseFinding[] =>
  differences.map((difference) => render(difference));

type Kind = "unlogged" | "slot" | "setting" | "role";

export function isLeftBehind({ leaveBehind = [] }: Source, kind: Kind, name: string): boolean {
  return leaveBehind.includes(`${kind}:${name}`);
}

/** Completes "If ..., ". */
export function leaveBehindHint(kind: Kind, name: string): string {
  return `follow the source with --leave-behind ${shellWord(`${kind}:${name}`)}`;
}

export const sqlIdentifier = (name: string): string => `"${name.replaceAll('"', '""')}"`;
