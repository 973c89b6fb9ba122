/** Adds failures to a verdict that the nodes' own checks don't show. */
import { details, having, percent, servingNodesOf, shareOf } from "./nodes.ts";
import type { NodeVerdict, ServiceCause, Verdict } from "./service.ts";
import { down, partlyDown } from "./status.ts";

export interface NodeFailure {
  node: string;
  detail: string;
  lagMs: number;
  /** Only some of the node's addresses or ports fail. */
  isPartial?: boolean;
}

interface Explanation {
  cause: ServiceCause;
  /** Follows "all new clients fail", with a leading space. */
  how?: string;
  fix(failing: readonly NodeVerdict[]): string;
}

export function withFailingNodes(
  verdict: Verdict,
  failures: readonly NodeFailure[],
  { cause, how = "", fix }: Explanation,
): Verdict {
  const serving = new Set(servingNodesOf(verdict.nodes).map(({ node }) => node));
  const found = failures.filter(({ node }) => serving.has(node));
  if (found.length === 0 || verdict.state === "down" || verdict.state === "off") return verdict;
  const nodes = verdict.nodes.map((one): NodeVerdict => {
    const failure = found.find(({ node }) => node === one.node);
    return failure
      ? { ...one, health: "fails", finding: undefined, detail: failure.detail, lagMs: failure.lagMs }
      : one;
  });
  const failing = having(nodes, "fails").filter(({ share }) => share > 0);
  const isPartial = found.some((failure) => failure.isPartial);
  const isTotal = !isPartial && failing.length === nodes.filter(({ share }) => share > 0).length;
  const part = isTotal ? "all" : isPartial ? "some" : `${percent(shareOf(failing))} of`;
  const reason = `${part} new clients fail${how} (${details(failing)})`;
  return { ...verdict, ...(isTotal ? down : partlyDown)(cause, reason, fix(failing)), nodes };
}
