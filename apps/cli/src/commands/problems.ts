/** `bulkhead problems`: lists everything that is wrong in the fleet now. */
import { serviceWithLog } from "@bulkhead/api/conditions";
import { howToFix } from "@bulkhead/core/fleet";
import { placeText } from "@bulkhead/core/incidents";
import { byRootCause, isAlert, type Problem, worstFirst } from "@bulkhead/core/problems";
import type { Service } from "@bulkhead/core/services";
import type { Command } from "commander";
import { logLines } from "../causes-text.ts";
import { ago, printReport } from "../output.ts";
import type { Session } from "../session.ts";

export function addProblems(program: Command, session: Session): void {
  program
    .command("problems")
    .description(
      "list current problems, worst first; exits with 1 if any is an error outside a maintenance window",
    )
    .action(async () => {
      const { problems, services, at } = await session.api().fleet.snapshot.query({ brief: true });
      printReport(
        session.json(),
        worstFirst(problems),
        (list) => problemsText(list, at, services) || "No problems found.",
      );
      if (problems.some((problem) => isAlert(problem) && problem.severity === "error")) process.exitCode = 1;
    });
}

/** `at` is the snapshot time in epoch milliseconds. */
export function problemsText(
  problems: readonly Problem[],
  at: number,
  services: readonly Service[] = [],
): string {
  const textOf = (problem: Problem, root?: Problem): string => {
    const { code, severity, message, fix, evidence, since, nodes, isPlanned } = problem;
    return [
      `${severity} ${code}: ${message}${isPlanned ? " (maintenance window)" : ""}`,
      `  Where:      ${placeText(problem)}${nodes.length > 0 ? ` (${nodes.join(", ")})` : ""}`,
      `  Since:      ${ago(since, at)} (${new Date(since).toISOString()})`,
      ...evidence.map((line) => `  Evidence:   ${line}`),
      ...(root ? [] : logLines(serviceWithLog(services, problem))),
      ...(root ? [`  Caused by:  ${root.code}, above`] : fix === null ? [] : [`  ${howToFix} ${fix}`]),
    ].join("\n");
  };
  return byRootCause(problems)
    .flatMap(({ root, effects }) => [textOf(root), ...effects.map((effect) => textOf(effect, root))])
    .join("\n\n");
}
