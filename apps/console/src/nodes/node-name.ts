/** Validates the name of a new node: it must be well-formed and unique. */
import { findName, nameProblem as spellingProblem } from "@bulkhead/core/fleet";

/** Returns an error message, or null if the name can be used. */
export function nodeNameError(name: string, taken: readonly string[]): string | null {
  if (name === "") return "Enter a name for the node.";
  const problem = spellingProblem("node", name);
  if (problem) return `${problem.message}. ${problem.fix}`;
  const enrolled = findName(taken, name);
  return enrolled === null
    ? null
    : `${enrolled} is already enrolled. Choose another name, or select "Replace machine" in its row if the old machine is gone.`;
}
