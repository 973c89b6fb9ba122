/** A refusal for those who read it without the console. */
import type { Refusal } from "./refusal.ts";

/** Stands before a cure wherever people read one. */
export const howToFix = "How to fix:";

/** One line for logs and plain terminals. */
export function refusalLine(refusal: Refusal): string {
  return `${refusal.rule}: ${refusal.message}. ${refusal.reason} ${refusal.cure}`;
}
