/** Audit targets without the keys in their URLs. */
import { maskUrl } from "@bulkhead/core/fleet";
import type { AuditTargetView } from "./context.ts";

/** Targets that differ only in their keys are numbered, so that each URL still identifies one. */
export function maskedTargets(targets: readonly AuditTargetView[]): AuditTargetView[] {
  const sorted = targets.map(({ url }) => url).sort();
  return targets.map(({ url, ...target }) => {
    const shown = maskUrl(url);
    const index = sorted.filter((other) => maskUrl(other) === shown).indexOf(url);
    return { ...target, url: index === 0 ? shown : `${shown}#${index + 1}` };
  });
}
