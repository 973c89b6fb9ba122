/** Adds failures to a verdict that the nodes' own checks don't show. */
import { defineMessages, type Message } from "../fleet/index.ts";
import { details, having, linkFix, names, ownersOf, percent, servingNodesOf, shareOf } from "./nodes.ts";
import type { NodeVerdict, Verdict } from "./service.ts";
import { down, explain, partlyDown } from "./status.ts";

export interface NodeFailure {
  node: string;
  detail: Message;
  lagMs: number;
  /** Only some of the node's addresses or ports fail. */
  isPartial?: boolean;
}

/** A number is the share of new clients. */
type Extent = "all" | "some" | number;

function failureText(extent: Extent, nodes: NodeVerdict[], how = ""): string {
  const part = typeof extent === "number" ? `${percent(extent)} of` : extent;
  return `${part} new clients fail${how} (${details(nodes)})`;
}

const say = defineMessages({
  "packet-loss": (extent: Extent, nodes: NodeVerdict[]) =>
    explain(failureText(extent, nodes, " or wait"), linkFix(names(nodes))),
  unanswered: (extent: Extent, nodes: NodeVerdict[]) =>
    explain(failureText(extent, nodes), `Check the firewall and the routes on ${names(nodes)}.`),
  misaddressed: (extent: Extent, nodes: NodeVerdict[]) =>
    explain(failureText(extent, nodes), `Bind the server on ${names(nodes)} to the virtual IP.`),
  certificate: (extent: Extent, nodes: NodeVerdict[]) =>
    explain(failureText(extent, nodes), `Renew the certificate on ${names(nodes)}, and reload the server.`),
  "outside-check": (extent: Extent, nodes: NodeVerdict[]) =>
    explain(
      failureText(extent, nodes, ", as seen from outside"),
      `The checks on ${names(nodes)} pass, so look at the link, the firewall, the routes and the server's log there. If the observers are blocked on purpose, change outsideCheck.`,
    ),
});

export function withFailingNodes(
  verdict: Verdict,
  kind: Parameters<typeof say>[0],
  failures: readonly NodeFailure[],
): Verdict {
  if (failures.length === 0 || verdict.state === "down" || verdict.state === "off") return verdict;
  const serving = new Set(servingNodesOf(verdict.nodes).map(({ node }) => node));
  const found = failures.filter(({ node }) => serving.has(node));
  if (found.length === 0) return verdict;
  const nodes = verdict.nodes.map((one): NodeVerdict => {
    const failure = found.find(({ node }) => node === one.node);
    return failure
      ? { ...one, health: "fails", cause: undefined, detail: failure.detail, lagMs: failure.lagMs }
      : one;
  });
  const failing = having(ownersOf(nodes), "fails");
  const isPartial = found.some((failure) => failure.isPartial);
  const isTotal = !isPartial && failing.length === ownersOf(nodes).length;
  const message = say(kind, isTotal ? "all" : isPartial ? "some" : shareOf(failing), failing);
  const cause = kind === "unanswered" || kind === "misaddressed" ? "no-replies" : kind;
  return { ...verdict, ...(isTotal ? down : partlyDown)(cause, message), nodes };
}
