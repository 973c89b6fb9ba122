/** The effects of a command, as listed in the confirmation dialogs of both tiers. */

export interface Effect {
  text: string;
  /** True if the effect is disruptive. */
  isDisruptive: boolean;
  /** Replaces `text` if PgBouncer keeps some of the clients connected. */
  pooledText?: string;
}

export function disruptiveFirst(lines: readonly Effect[]): Effect[] {
  return lines.toSorted((a, b) => Number(b.isDisruptive) - Number(a.isDisruptive));
}

export const harmless = (text: string): Effect => ({ text, isDisruptive: false });
export const disruptive = (text: string): Effect => ({ text, isDisruptive: true });

export { formatList } from "@bulkhead/core/fleet";
