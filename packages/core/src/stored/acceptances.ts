/** Version 0.4 ended the ID of a plan's warning or a validation's finding with a digest of its sentence. */
import type { Risk, RiskAcceptance } from "../doctor/risk.ts";
import { fnv1a } from "../fleet/index.ts";

export const digest = (text: string): string => fnv1a(text).toString(16).padStart(8, "0");

/** Timings and versions didn't count. */
export const findingDigest = (found: string): string =>
  digest(found.replaceAll(/\d+(\.\d+)+|\d+ ?m?s\b/g, ""));

const stemOf = (id: string): string | undefined => /^(.*):[\da-f]{8}$/.exec(id)?.[1];

/** If the sentence has been reworded since, the stored message must name the values that identify the risk. A validation's names none. */
export function acceptedRisk(
  { id, severity, message }: RiskAcceptance,
  risks: readonly Risk[],
): Risk | undefined {
  const related = risks.filter(({ formerId }) => formerId !== undefined && stemOf(formerId) === stemOf(id));
  const words = new Set(message.split(/[.:]?(?:[\s,/"()]+|$)/));
  const isNamed = (value: string): boolean => value.split("/").every((word) => words.has(word));
  const [only, other] = related.filter(
    (risk) =>
      risk.severity === severity && risk.about?.every((value) => risk.source === "plan" && isNamed(value)),
  );
  return related.find(({ formerId }) => formerId === id) ?? (other ? undefined : only);
}
