/**
 * Keeps whatever a release has deployed deployable. If the checks refuse the deployed configuration in the same way, the plan did not
 * cause the refusal, so it is only a warning. A check only has to put the refused values in `about`.
 */
import { type Refusal, render } from "../fleet/index.ts";
import { prerequisiteRules } from "./bystanders.ts";
import { asAlreadyDeployed, isWallRule, type RefusalMessage, refusalKey } from "./refusals.ts";
import type { Intent } from "./types.ts";

const isExcusable = ({ rule, severity }: Refusal): boolean =>
  severity === "error" && !isWallRule(rule) && !prerequisiteRules.includes(rule);

/** `deployed` is called only if something is refused. It returns the current intent, and the one that the plan goes back to. */
export function excuseDeployed(
  check: (intent: Intent) => RefusalMessage[],
  intent: Intent,
  deployed: () => Intent[],
): Refusal[] {
  const found = check(intent).map(render);
  if (!found.some(isExcusable)) return found;
  const known = deployed().map((each) =>
    Map.groupBy(check(each).map(render).filter(isExcusable), refusalKey),
  );
  if (known.every(({ size }) => size === 0)) return found;
  return found.map((refusal) => {
    // Each deployed refusal excuses only one, so that repeating the mistake is refused.
    const matches = isExcusable(refusal) ? known.map((byKey) => byKey.get(refusalKey(refusal))?.pop()) : [];
    return matches.some(Boolean) ? asAlreadyDeployed(refusal) : refusal;
  });
}
