/** Whether a service would survive the failure of one more machine. */
import type { Problem } from "../problems/index.ts";
import type { Service } from "../services/index.ts";

export type Survival = "protected" | "unprotected" | "unknown" | "not-serving";

/** `pair` is the protection of a group's pair, which covers quorum and fencing. */
export function survivalOf(
  { state, nodes }: Pick<Service, "state" | "nodes">,
  problems: readonly Pick<Problem, "code" | "severity" | "nodes">[],
  pair?: { isProtected: boolean; isUnknown?: boolean | undefined },
): Survival {
  if (state === "down" || state === "off") return "not-serving";
  if (state === "unknown" || pair?.isUnknown) return "unknown";
  // Such a machine passes its checks until it has to write.
  const cannotWrite = problems
    .filter(({ code }) => code === "disk-nearly-full" || code === "disk-stalled")
    .filter(({ severity }) => severity === "error")
    .flatMap((problem) => problem.nodes);
  const possible = nodes
    .filter(({ node }) => !cannotWrite.includes(node))
    .filter(({ health }) => health !== "fails" && health !== "off" && health !== "lost");
  if (possible.length < 2 || pair?.isProtected === false) return "unprotected";
  return possible.filter(({ health }) => health === "works").length < 2 ? "unknown" : "protected";
}
