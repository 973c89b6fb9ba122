/** Validates a planned or running pair from the facts that its agents collected (like Test-Cluster). */
import { pairChecks } from "../checks/catalog.ts";
import type { Gap } from "../checks/check.ts";
import type { MscsPolicy } from "../types.ts";
import { type Found, failedFor, inspectionOf, type PairInspection } from "./facts.ts";
import type { ValidationCategory, ValidationReport, ValidationTest } from "./report.ts";

const categories: readonly ValidationCategory[] = ["inventory", "network", "storage", "configuration"];

/** Runs every test that the collected facts allow, ordered by category. `pathTests` are those that front hosts have run. */
export function validatePair(
  policy: MscsPolicy,
  found: PairInspection,
  pathTests: readonly ValidationTest[] = [],
): ValidationTest[] {
  const inspection = inspectionOf(policy, found);
  const tests = pairChecks.flatMap(({ test, find }) => {
    const gaps = find?.({ policy, reports: inspection.known }) ?? [];
    return (test?.(inspection) ?? []).map(({ group, ...row }) => {
      const isOwn = (gap: Gap): boolean =>
        (!row.node || gap.node === row.node) && (!group || gap.group === group);
      return withGaps(row, gaps.filter(isOwn));
    });
  });
  return categories.flatMap((wanted) =>
    [...tests, ...pathTests].filter(({ category }) => category === wanted),
  );
}

function withGaps(row: ValidationTest, gaps: readonly Gap[]): ValidationTest {
  if (gaps.length === 0 || row.result === "skipped") return row;
  const faults = gaps.map(
    ({ cause, found = cause, about }): Found => (about ? [about, `${found}.`] : `${found}.`),
  );
  const fixes = new Set(gaps.map(({ fix = "Remove the cause" }) => `${fix}.`));
  const isFailed = gaps.some(({ level, result }) => (result ? result === "fail" : level === "fault"));
  return { ...failedFor(row, faults, [...fixes].join("\n")), result: isFailed ? "fail" : "warning" };
}

/** The overall result. A test that should have run but was skipped counts as a warning. */
export function worstResult(tests: readonly ValidationTest[]): ValidationReport["result"] {
  if (tests.some(({ result }) => result === "fail")) return "fail";
  const isOpen = ({ result, cure }: ValidationTest) =>
    result === "warning" || (result === "skipped" && cure !== null);
  return tests.some(isOpen) ? "warning" : "pass";
}
