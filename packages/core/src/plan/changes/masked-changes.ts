/** Describes changes without the secrets that are written into either policy. */
import { mapValues } from "../../fleet/index.ts";
import { mapStrings, maskLiteral } from "../../secrets/index.ts";
import type { Policies } from "../clusters.ts";
import { changesBetween } from "./changes.ts";

/** By node. Empty if no policy has such a secret. */
export function maskedChanges(before: Policies, after: Policies): Record<string, string[]> {
  const numbers = new Map<string, number>();
  // Different secrets must stay different, or their change would disappear. Private-use characters enclose their numbers.
  const [old, present] = mapStrings([before, after], (text, place) => {
    const masked = maskLiteral(text, place);
    if (masked === text) return text;
    if (!numbers.has(text)) numbers.set(text, numbers.size);
    return `${masked}\ue000${numbers.get(text)}\ue001`;
  });
  if (numbers.size === 0) return {};
  const changes = Object.fromEntries(changesBetween(old, present).map(({ node, lines }) => [node, lines]));
  return mapValues(changes, (lines) => lines.map((line) => line.replaceAll(/\ue000\d*\ue001?/g, "")));
}
