/** Turns current problems, validation results and plan warnings into entries of the readiness report. */
import { defineMessages, fnv1a, type Refusal } from "../fleet/index.ts";
import { type MscsPolicy, pairChecks, type ValidationTest } from "../mscs/index.ts";
import { isWallRule } from "../plan/index.ts";
import { type Place, type Problem, type ProblemCode, problemCodes } from "../problems/index.ts";
import { digest, findingDigest } from "../stored/acceptances.ts";
import { createRisk, riskId, riskSeverityOf } from "./create.ts";
import type { Risk } from "./risk.ts";

/** Accepting one finding must not hide the next one with the same code. Too short to be taken for a digest of version 0.4. */
const fingerprint = (...values: unknown[]): string => fnv1a(JSON.stringify(values)).toString(36);

/** Clients may not notice these, but a service would not survive the next failure. */
const preventingFailover: readonly ProblemCode[] = [
  "not-protected",
  "drill-failed",
  "standby-not-ready",
  "node-paused",
  "pair-maintenance",
  "quorum-forced",
  "service-never-up",
  "backup-missing",
  "backup-old",
  "backup-unusable",
  "backup-unreadable",
  "backup-failed",
  "backup-disk-full",
  "backup-versions",
];

/** A maintenance window silences alerts, but makes nothing ready, so it changes no severity. */
export function problemRisk(problem: Problem): Risk {
  const { code, key, severity, place, subject, nodes, message, evidence, fix, repair, isPlanned } = problem;
  const usual = code === "protection-unverified" ? "unknown" : severity;
  return {
    id: riskId(place, code, digest(key)),
    source: "problem",
    code,
    severity: riskSeverityOf[preventingFailover.includes(code) ? "error" : usual],
    place,
    service: subject?.kind === "rule" || subject?.kind === "group" ? subject.name : null,
    nodes,
    message,
    evidence: isPlanned ? [...evidence, "A maintenance window covers it."] : evidence,
    fix: fix ?? problemCodes[code].fix.replaceAll(/\[(.*?)\]\(.*?\)|`/g, "$1"),
    ...(repair && { repair }),
    acceptance: null,
  };
}

/** R22, R27 and the check of every machine's clock report the same. */
const coveredTests = /^(network\.two-links$|configuration\.owners\.|inventory\.clock$)/;

export function validationRisks(place: Place, tests: readonly ValidationTest[]): Risk[] {
  return tests.flatMap(({ id, title, result, found, cure, node, about = [] }): Risk | [] => {
    if (cure === null || result === "pass" || coveredTests.test(id)) return [];
    const isUnchecked = result === "skipped" || id === "inventory.answers";
    const outcome = isUnchecked ? "could not run" : "did not pass";
    return {
      id: riskId(place, id, node, fingerprint(result, about)),
      formerId: riskId(place, id, node, findingDigest(found)),
      about,
      source: "validation",
      code: id,
      severity: riskSeverityOf[isUnchecked ? "unknown" : result === "fail" ? "error" : "warn"],
      place,
      service: null,
      nodes: node === null ? [] : [node],
      message: `The test "${title}" ${outcome} on ${node ?? place.name}.`,
      evidence: found.split("\n"),
      fix: cure,
      acceptance: null,
    };
  });
}

/** With these warnings, one failure is an outage that doesn't end. */
const seriousRules = ["R27", "B-fence-fallback", "B-fence-swapped"];

/** `refusals` come from planning the deployed file again. Violations of the wall are problems already. */
export function planRisks(place: Place, refusals: readonly Refusal[]): Risk[] {
  const warnings = refusals.filter(({ rule }) => !isWallRule(rule));
  const alike = Map.groupBy(warnings, ({ rule, objects, about }) => JSON.stringify([rule, objects, about]));
  return [...alike.values()].flatMap((list) =>
    list.map(({ rule, objects, about = [], message, reason, cure, repair }, position): Risk => {
      const values = [...objects.map(({ name }) => name).filter((name) => name !== place.name), ...about];
      return {
        id: riskId(place, rule, fingerprint(values, position, list.length)),
        formerId: riskId(place, rule, digest(message)),
        about: values,
        source: "plan",
        code: rule,
        severity: riskSeverityOf[seriousRules.includes(rule) ? "error" : "warn"],
        place,
        service: null,
        nodes: objects.filter(({ kind }) => kind === "node").map(({ name }) => name),
        message: `${message}.`,
        evidence: [reason],
        fix: cure,
        ...(repair && { repair }),
        acceptance: null,
      };
    }),
  );
}

export function suggestedRisks(policy: MscsPolicy): Risk[] {
  const place = { kind: "mscs", name: policy.cluster } as const;
  return pairChecks
    .flatMap(({ suggest }) => suggest?.(policy) ?? [])
    .map(({ code, service, text }) => createRisk(code, { place, service }, text));
}

const say = defineMessages({
  "not-checked": ({ name }: Place, part: "validation" | "plan", why: string) => ({
    message:
      part === "plan" ? `The settings of ${name} were not checked.` : `Pair ${name} was not validated.`,
    evidence: [why],
    fix: "Remove the cause, and check again.",
  }),
});

export function uncheckedPart(place: Place, part: "validation" | "plan", why: string): Risk {
  return createRisk("not-checked", { place, key: part }, say("not-checked", place, part, why));
}
