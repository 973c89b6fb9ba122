/**
 * Keeps whatever a release has deployed deployable. If the checks refuse the deployed configuration in the same way, the plan did not
 * cause the refusal, so it is only a warning. A new check needs no code for this.
 */
import { groupBy, type Refusal } from "../fleet/index.ts";
import { prerequisiteRules } from "./bystanders.ts";
import { asAlreadyDeployed, isWallRule } from "./refusals.ts";
import type { Intent } from "./types.ts";

const isExcusable = ({ rule, severity }: Refusal): boolean =>
  severity === "error" && !isWallRule(rule) && !prerequisiteRules.includes(rule);

const keyOf = ({ rule, objects, message }: Refusal): string => JSON.stringify([rule, objects, message]);

/** `deployed` is called only if something is refused. It returns the current intent, and the one that the plan goes back to. */
export function excuseDeployed(
  check: (intent: Intent) => Refusal[],
  intent: Intent,
  deployed: () => Intent[],
): Refusal[] {
  const found = check(intent);
  if (!found.some(isExcusable)) return found;
  const known = deployed().map((each) => groupBy(check(each).filter(isExcusable), keyOf));
  if (known.every(({ size }) => size === 0)) return found;
  return found.map((refusal) => {
    // Each deployed refusal excuses only one, so that repeating the mistake is refused.
    const matches = isExcusable(refusal) ? known.map((byKey) => byKey.get(keyOf(refusal))?.pop()) : [];
    return matches.some(Boolean) ? asAlreadyDeployed(refusal) : refusal;
  });
}
