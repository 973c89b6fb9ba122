/** Orders risks, applies the admins' acceptances, and gives the verdict. */
import { acceptedRisk } from "../stored/acceptances.ts";
import {
  type ReadinessReport,
  type Risk,
  type RiskAcceptance,
  type RiskSeverity,
  riskSeverities,
} from "./risk.ts";

const rankOf = ({ severity }: { severity: RiskSeverity }): number => riskSeverities.indexOf(severity);

/** Links each acceptance of version 0.4 to its risk. The others are returned as they are. */
export function withCurrentIds(
  acceptances: readonly RiskAcceptance[],
  found: readonly Risk[],
): RiskAcceptance[] {
  return acceptances.map((one) => {
    const risk = one.currentId === undefined && acceptedRisk(one, found);
    return risk ? { ...one, currentId: risk.id } : one;
  });
}

export function judgeReadiness(
  found: readonly Risk[],
  acceptances: readonly RiskAcceptance[],
): Pick<ReadinessReport, "verdict" | "risks" | "unusedAcceptances"> {
  const accepted = new Map(acceptances.map((one) => [one.currentId ?? one.id, one]));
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
    unusedAcceptances: acceptances.filter(({ id, currentId = id }) => !byId.has(currentId)),
  };
}

function withAcceptance(found: Risk, acceptance: RiskAcceptance | undefined): Risk {
  if (acceptance === undefined) return found;
  const risk = acceptance.id === found.id ? found : { ...found, id: acceptance.id, currentId: found.id };
  if (rankOf(risk) >= rankOf(acceptance)) return { ...risk, acceptance };
  return {
    ...risk,
    evidence: [...risk.evidence, `${acceptance.by} accepted this risk when it was less severe.`],
  };
}
