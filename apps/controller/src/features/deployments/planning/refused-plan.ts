/** A refused plan is never applied, so it is stored without the passwords in its file. Only its author sees it unmasked, once. */
import type { PlanView } from "@bulkhead/api";
import {
  hiddenFile,
  maskLiterals,
  maskProblem,
  mayHoldSecret,
  withoutLiteralsOf,
} from "@bulkhead/core/secrets";
import type { PlanRow } from "@bulkhead/db";
import { inThread } from "./thread.ts";

export async function maskRefusedPlan(row: PlanRow): Promise<PlanRow> {
  if (row.intent === null) {
    const problems = (row.problems as PlanView["problems"]).map(maskProblem);
    return mayHoldSecret(row.yaml) ? { ...row, yaml: hiddenFile, problems } : row;
  }
  const intent = withoutLiteralsOf(row.intent, maskLiterals(row.intent));
  if (intent === row.intent) return row;
  const report = withoutLiteralsOf(row.intent, row.report);
  return { ...row, intent, report, yaml: await inThread("formatFleet", intent) };
}
