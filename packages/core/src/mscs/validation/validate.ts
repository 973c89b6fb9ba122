/** Validates a planned or running pair from the facts that its agents collected (like Test-Cluster). */
import type { MscsPolicy } from "../types.ts";
import { configurationTests } from "./configuration.ts";
import { inspectionOf, type PairInspection } from "./facts.ts";
import { inventoryTests } from "./inventory.ts";
import { networkTests } from "./network.ts";
import type { ValidationReport, ValidationTest } from "./report.ts";
import { storageTests } from "./storage.ts";

/** Runs every test that the collected facts allow, ordered by category. `pathTests` are those that front hosts have run. */
export function validatePair(
  policy: MscsPolicy,
  found: PairInspection,
  pathTests: readonly ValidationTest[] = [],
): ValidationTest[] {
  const inspection = inspectionOf(policy, found);
  return [
    ...inventoryTests(inspection),
    ...networkTests(inspection),
    ...pathTests,
    ...storageTests(inspection),
    ...configurationTests(inspection),
  ];
}

/** The overall result. A test that should have run but was skipped counts as a warning. */
export function worstResult(tests: readonly ValidationTest[]): ValidationReport["result"] {
  if (tests.some(({ result }) => result === "fail")) return "fail";
  const isOpen = ({ result, cure }: ValidationTest) =>
    result === "warning" || (result === "skipped" && cure !== null);
  return tests.some(isOpen) ? "warning" : "pass";
}
