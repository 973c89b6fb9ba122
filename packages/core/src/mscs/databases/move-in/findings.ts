/** The parts that the findings about a source share. */
import type { Finding } from "../../../fixes/finding.ts";
import { type Message, render, shellWord } from "../../../fleet/index.ts";
import type { Source } from "../fields.ts";

export type Difference = Message<Finding>;

export const findingsOf = (differences: readonly Difference[]): Finding[] =>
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
