/** Orders risks, applies the admins' acceptances, and gives the verdict. */
import { acceptedRisk } from "../released/acceptances.ts";
import {
  type ReadinessReport,
  type Risk,
  type RiskAcceptance,
  type RiskSeverity,
  riskSeverities,
} from "./risk.ts";

const rankOf = ({ severity }: { severity: RiskSeverity }): number => riskSeverities.indexOf(severity);

/** Gives each acceptance of version 0.4 the ID that its risk has now. The others are returned as they are. */
export function withCurrentIds(
  acceptances: readonly RiskAcceptance[],
  found: readonly Risk[],
): RiskAcceptance[] {
  return acceptances.map((one) => {
    const risk = acceptedRisk(one, found);
    return risk ? { ...one, id: risk.id, formerId: one.id } : one;
  });
}

export function judgeReadiness(
  found: readonly Risk[],
  acceptances: readonly RiskAcceptance[],
): Pick<ReadinessReport, "verdict" | "risks" | "unusedAcceptances"> {
  const accepted = new Map(acceptances.map((one) => [one.id, one]));
  const byId = new Map<string, Risk>();
  for (const risk of found.toSorted((a, b) => rankOf(a) - rankOf(b)))
    if (!byId.has(risk.id)) byId.set(risk.id, withAcceptance(risk, accepted.get(risk.id)));
  const risks = [...byId.values()].sort(
    (a, b) => Number(a.acceptance !== null) - Number(b.acceptance !== null),
  );
  const has = (wanted: RiskSeverity): boolean =>
    risks.some(({ severity, acceptance }) => severity === wanted && acceptance === null);
  return {
    verdict: has("serious") ? "not-ready" : has("unchecked") ? "incomplete" : "ready",
    risks,
    unusedAcceptances: acceptances.filter(({ id }) => !byId.has(id)),
  };
}

function withAcceptance(risk: Risk, acceptance: RiskAcceptance | undefined): Risk {
  if (acceptance === undefined) return risk;
  if (rankOf(risk) >= rankOf(acceptance)) return { ...risk, acceptance };
  return {
    ...risk,
    evidence: [...risk.evidence, `${acceptance.by} accepted this risk when it was less severe.`],
  };
}
