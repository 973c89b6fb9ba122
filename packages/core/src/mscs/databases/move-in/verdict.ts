/** Turns the nodes' comparisons with the source into the reason against a copy or a cutover. */
import { type Finding, type FindingMessage, readFinding } from "../../../fixes/finding.ts";
import { defineMessages, formatList, shellWord, withPeriod } from "../../../fleet/index.ts";
import type { DatabaseAnswer } from "../messages.ts";
import { mergeComparisons } from "./compare.ts";
import type { CarryOver, Comparison } from "./facts.ts";

/** `comparison` is null if the node could not compare, and `error` then says why. */
export interface NodeComparison {
  node: string;
  comparison: DatabaseAnswer<"compare"> | null;
  error: string;
}

const findingsMax = 8;

const say = defineMessages({
  differences: (findings: Finding[]) => {
    const shown = findings.slice(0, findingsMax);
    const rest =
      findings.length > shown.length ? ` There are ${findings.length - shown.length} more differences.` : "";
    return {
      message: `${shown.map(({ message }) => message).join(" ")}${rest}`,
      fix: [...new Set(shown.map(({ fix }) => fix))].join(" "),
    };
  },
  "not-carried-over": (id: string, { settings, clients }: CarryOver) => {
    const names = Object.keys(settings);
    const reasons = [
      names.length > 0 && `It lacks the source's values of ${formatList(names)}.`,
      clients !== null && "It would refuse the passwords that the source stores as MD5.",
    ];
    return {
      message: reasons.filter(Boolean).join(" "),
      fix: `To carry that over, run: bulkhead database cutover ${shellWord(id)} --prepare`,
    };
  },
  unchecked: (node: string, error: string) => ({
    message: `${node} could not compare itself with the source. ${withPeriod(error)}`,
    fix: "Fix that, and try again while the source is running.",
  }),
});

export function mergedComparison(answers: readonly NodeComparison[]): Comparison {
  const comparisons = answers.flatMap(({ comparison }) => comparison ?? []);
  return mergeComparisons(comparisons.map((one) => ({ ...one, findings: one.findings.map(readFinding) })));
}

/** Null if the nodes that could compare have found no difference. `id` is the service's. */
export function refuseDifferences(id: string, answers: readonly NodeComparison[]): FindingMessage | null {
  const { findings, settings, clients } = mergedComparison(answers);
  const errors = findings.filter(({ severity }) => severity === "error");
  if (errors.length > 0) return say("differences", errors);
  return clients !== null || Object.keys(settings).length > 0
    ? say("not-carried-over", id, { settings, clients })
    : null;
}

/** A check that has not run proves nothing. */
export function refuseUnchecked(answers: readonly NodeComparison[]): FindingMessage | null {
  const failed = answers.find(({ comparison }) => comparison === null);
  return failed ? say("unchecked", failed.node, failed.error) : null;
}
