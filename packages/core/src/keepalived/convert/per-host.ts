/** Merges the checks or hooks of several hosts into one list, because all hosts of a cluster run the same ones. */
import type { Statement } from "../parser/statements.ts";
import { distinct, groupByShared } from "./groups.ts";
import { placeOf, type Report } from "./report.ts";

export interface Candidate<T> {
  /** Pairs it with the same check or hook of the other hosts. */
  key: string;
  /** Its behavior, apart from timing. */
  action: unknown;
  value: T;
  statement: Statement;
}

/** Returns all candidates that made it into the list, and their distinct values. */
export function mergeHosts<C extends Candidate<unknown>>(
  perHost: readonly (readonly C[])[],
  max: number,
  report: Report,
): { kept: C[]; values: C["value"][] } {
  const kept: C[] = [];
  const values = new Map<string, C["value"]>();
  for (const same of groupByShared(perHost.flat(), ({ key }) => [key])) {
    const [first] = same;
    if (first === undefined) continue;
    const text = JSON.stringify(first.value);
    const why =
      distinct(same.map(({ action }) => JSON.stringify(action))).length > 1
        ? "It differs between the hosts, and all hosts of a cluster run the same checks and hooks. Use one script that works on every host."
        : values.size >= max && !values.has(text)
          ? `A rule can have only ${max} of these. Combine them in one script.`
          : null;
    if (why !== null) {
      for (const { statement } of same) report.drop(statement, why);
      report.warn(first.statement, `This check or script is left out. ${why}`);
      continue;
    }
    values.set(text, first.value);
    kept.push(...same);
    if (!perHost.every((own) => own.some(({ key }) => key === first.key)))
      report.warnDiffers(
        first.statement,
        "Only some hosts had this check or script, and now all hosts run it. Make sure that it works on each.",
      );
    for (const { statement, value } of same)
      if (JSON.stringify(value) !== text)
        report.warnDiffers(
          statement,
          `All hosts now use the settings of ${placeOf(first.statement)}. Make sure that they suit this host.`,
        );
  }
  return { kept, values: [...values.values()] };
}
