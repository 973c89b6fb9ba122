/** Creates problems with the defaults of their code. */
import type { Place, Problem } from "./problem.ts";
import { type ProblemCode, problemCodes } from "./registry.ts";

export type ProblemDetails = Pick<Problem, "key" | "message"> &
  Partial<
    Pick<Problem, "severity" | "subject" | "nodes" | "concerns" | "fix" | "repair" | "evidence" | "since">
  >;

/** Leave out `since` if the start is unknown. The controller then uses the time at which it first saw the problem. */
export function createProblem(code: ProblemCode, place: Place, details: ProblemDetails): Problem {
  const { key, message, subject = null, concerns, fix = null, repair, evidence = [] } = details;
  const { severity = problemCodes[code].severity, since = Number.POSITIVE_INFINITY } = details;
  const { nodes = subject?.kind === "node" ? [subject.name] : [] } = details;
  return {
    code,
    key,
    severity,
    place,
    subject,
    nodes,
    ...(concerns !== undefined && { concerns }),
    message,
    fix,
    ...(repair && { repair }),
    evidence,
    since,
  };
}
