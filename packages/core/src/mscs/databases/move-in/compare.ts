/** Decides what would differ for the application after a cutover. Each difference is either carried over, or a finding. */
import type { Finding } from "../../../fixes/finding.ts";
import { contentDifferences } from "./contents.ts";
import type { Comparison, MoveIn, SourceData } from "./facts.ts";
import { findingsOf } from "./findings.ts";
import { adminDifferences, compareLogins } from "./logins.ts";
import { compareSettings } from "./settings.ts";
import { sortOrderDifferences } from "./sort-order.ts";

export function compareWithSource(setup: MoveIn): Comparison {
  const [settings, logins] = [compareSettings(setup), compareLogins(setup)];
  const findings = findingsOf([
    ...adminDifferences(setup.data),
    ...sortOrderDifferences(setup),
    ...contentDifferences(setup),
    ...settings.differences,
    ...logins.differences,
  ]);
  return mergeComparisons([{ findings, settings: settings.settings, clients: logins.clients }]);
}

/** Without the role postgres, a node cannot read anything else from its copy. */
export function adminFindings(data: Pick<SourceData, "admin">): Finding[] {
  return findingsOf(adminDifferences(data));
}

/** Many databases, and both nodes, usually find the same. */
export function mergeComparisons(comparisons: readonly Comparison[]): Comparison {
  const findings = comparisons.flatMap((comparison) => comparison.findings);
  return {
    findings: [...new Map(findings.map((finding) => [JSON.stringify(finding), finding])).values()],
    settings: Object.fromEntries(comparisons.flatMap(({ settings }) => Object.entries(settings))),
    clients: comparisons.find(({ clients }) => clients !== null)?.clients ?? null,
  };
}
