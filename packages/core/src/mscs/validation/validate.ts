/** Validates a planned or running pair from the facts that its agents collected (like Test-Cluster). */
import { render } from "../../fleet/index.ts";
import { pairChecks } from "../checks/catalog.ts";
import { type PairFinding, renderFinding } from "../checks/check.ts";
import type { MscsPolicy } from "../types.ts";
import { inspectionOf, type PairInspection } from "./facts.ts";
import { failed, warned } from "./outcomes.ts";
import type { ValidationCategory, ValidationReport, ValidationTest } from "./report.ts";
import type { Row } from "./rows.ts";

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
    return (test?.(inspection) ?? []).map((row) => renderRow(row, gaps));
  });
  const all = [...tests, ...pathTests];
  return categories.flatMap((wanted) => all.filter(({ category }) => category === wanted));
}

/** The gaps of the row's node or group override its outcome. */
function renderRow({ node, group, outcome, ...subject }: Row, all: PairFinding[]): ValidationTest {
  const row = { ...subject, node: node ?? null, ...render(outcome) };
  const gaps = all.filter((gap) => (!node || gap.node === node) && (!group || gap.group === group));
  if (gaps.length === 0 || row.result === "skipped") return row;
  const texts = gaps.map(renderFinding);
  const faults = texts.map(({ message, found = message }) => `${found}.`);
  const fixes = new Set(texts.map(({ fix = "Remove the cause" }) => `${fix}.`));
  const about = gaps.flatMap((gap) => gap.about ?? []);
  const isFailed = gaps.some(({ severity, result }) => (result ? result === "fail" : severity === "error"));
  return { ...row, ...(isFailed ? failed : warned)(faults, [...fixes].join("\n"), about) };
}

/** The overall result. A test that should have run but was skipped counts as a warning. */
export function worstResult(tests: readonly ValidationTest[]): ValidationReport["result"] {
  if (tests.some(({ result }) => result === "fail")) return "fail";
  const isOpen = ({ result, cure }: ValidationTest) =>
    result === "warning" || (result === "skipped" && cure !== null);
  return tests.some(isOpen) ? "warning" : "pass";
}
