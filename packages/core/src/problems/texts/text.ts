/** What the text of a code renders from its arguments. */
import type { Problem } from "../problem.ts";

export type ProblemText = Pick<Problem, "message"> & Partial<Pick<Problem, "fix" | "repair" | "evidence">>;

export type Text<Args> = (args: Args) => ProblemText;

export type OfNode = { node: string };
export type OfMember = OfNode & { cluster: string };
