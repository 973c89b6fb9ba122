/** Creates problems with the defaults and the text of their code. */
import type { Place, Problem } from "./problem.ts";
import { type ProblemCode, problemCodes } from "./registry.ts";
import { certificateTexts } from "./texts/certificates.ts";
import { controllerTexts } from "./texts/controller.ts";
import { hostTexts } from "./texts/hosts.ts";
import { nodeTexts } from "./texts/nodes.ts";
import { pairTexts } from "./texts/pairs.ts";
import type { ProblemText, Text } from "./texts/text.ts";

const texts = { ...certificateTexts, ...controllerTexts, ...hostTexts, ...nodeTexts, ...pairTexts };

export type ProblemFacts = Partial<
  Pick<Problem, "severity" | "subject" | "nodes" | "concerns" | "evidence" | "since">
>;

/** The arguments of the code's text. A code without one passes on an agent's message, a service's reason or a check's result. */
export type Wording<Code extends ProblemCode> = Code extends keyof typeof texts
  ? (typeof texts)[Code] extends Text<infer Args>
    ? { args: Args }
    : never
  : ProblemText;

function render(code: ProblemCode, wording: { args: unknown } | ProblemText): ProblemText {
  return "args" in wording ? (texts[code as keyof typeof texts] as Text<unknown>)(wording.args) : wording;
}

/** Leave out `since` if the start is unknown. The controller then uses the time at which it first saw the problem. */
export function createProblem<Code extends ProblemCode>(
  code: Code,
  place: Place,
  details: { key: string } & ProblemFacts & Wording<Code>,
): Problem {
  const { key, subject = null, concerns } = details;
  const { message, fix = null, repair, evidence = details.evidence ?? [] } = render(code, details);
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
