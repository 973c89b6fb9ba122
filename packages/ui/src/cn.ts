/**
 * Joins class names; where two Tailwind classes clash, the later one wins. That costs 9 kB of script, so what the overview loads uses
 * plain `clsx`. To override a class of those components, mark yours as important: `size-4!`.
 */
import { type ClassValue, clsx } from "clsx";
import { extendTailwindMerge } from "tailwind-merge";

/** Our own text sizes must be known as sizes, or they would be taken for colours and swallow them. */
const merge = extendTailwindMerge({
  extend: { classGroups: { "font-size": [{ text: ["dense", "title", "hero"] }] } },
});

/** @returns one class attribute value. */
export function cn(...values: ClassValue[]): string {
  return merge(clsx(values));
}
