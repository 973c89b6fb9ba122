/** `bulkhead problems`: lists everything that is wrong in the fleet now. */
import { howToFix } from "@bulkhead/core/fleet";
import { placeText } from "@bulkhead/core/incidents";
import { byRootCause, isAlert, type Problem, worstFirst } from "@bulkhead/core/problems";
import type { Command } from "commander";
import { ago, print } from "../output.ts";
import type { Session } from "../session.ts";

export function addProblems(program: Command, session: Session): void {
  program
    .command("problems")
    .description(
      "list current problems, worst first; exits with 1 if any is an error outside a maintenance window",
    )
    .action(async () => {
      const { problems, at } = await session.api().fleet.snapshot.query({ brief: true });
      print(session.json(), worstFirst(problems), (list) => problemsText(list, at) || "No problems found.");
      if (problems.some((problem) => isAlert(problem) && problem.severity === "error")) process.exitCode = 1;
    });
}

/** `at` is the snapshot time in epoch milliseconds. */
export function problemsText(problems: readonly Problem[], at: number): string {
  const textOf = (problem: Problem, root?: Problem): string => {
    const { code, severity, message, fix, evidence, since, nodes, isPlanned } = problem;
    return [
      `${severity} ${code}: ${message}${isPlanned ? " (maintenance window)" : ""}`,
      `  Where:      ${placeText(problem)}${nodes.length > 0 ? ` (${nodes.join(", ")})` : ""}`,
      `  Since:      ${ago(since, at)} (${new Date(since).toISOString()})`,
      ...evidence.map((line) => `  Evidence:   ${line}`),
      ...(root ? [`  Caused by:  ${root.code}, above`] : fix === null ? [] : [`  ${howToFix} ${fix}`]),
    ].join("\n");
  };
  return byRootCause(problems)
    .flatMap(({ root, effects }) => [textOf(root), ...effects.map((effect) => textOf(effect, root))])
    .join("\n\n");
}
