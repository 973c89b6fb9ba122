/** The types of the functions that render a problem's message and fix. */
import type { Problem } from "../problem.ts";

export type ProblemText = Pick<Problem, "message"> & Partial<Pick<Problem, "fix" | "repair" | "evidence">>;

export type Text<Args> = (args: Args) => ProblemText;

export type OfNode = { node: string };
export type OfMember = OfNode & { cluster: string };
