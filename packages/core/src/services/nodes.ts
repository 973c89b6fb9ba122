/** Selects and describes the nodes of a service. */
import { formatList, render } from "../fleet/index.ts";
import type { HostCause } from "./host-details.ts";
import type { NodeHealth, NodeVerdict, ServiceNode } from "./service.ts";

const namesMax = 3;

export function having(nodes: readonly NodeVerdict[], ...healths: NodeHealth[]): NodeVerdict[] {
  return nodes.filter(({ health }) => healths.includes(health));
}

export function is(...causes: HostCause[]): (node: NodeVerdict) => boolean {
  return ({ cause }) => cause !== undefined && causes.includes(cause);
}

export function shareOf(nodes: readonly NodeVerdict[]): number {
  return nodes.reduce((sum, { share }) => sum + share, 0);
}

export function percent(share: number): string {
  return `${Math.min(99, Math.max(1, Math.round(share * 100)))} %`;
}

export function names(nodes: readonly { node: string }[]): string {
  const all = nodes.map(({ node }) => node);
  const rest = all.length - namesMax;
  return formatList(rest > 1 ? [...all.slice(0, namesMax), `${rest} more hosts`] : all);
}

export const detailOf = ({ detail }: NodeVerdict): string | null => detail && render(detail);

export function renderNode(verdict: NodeVerdict): ServiceNode {
  return { node: verdict.node, health: verdict.health, share: verdict.share, detail: detailOf(verdict) };
}

/** For example "web-1 and web-2: connection refused; web-3: stopped". */
export function joinDetails(nodes: readonly ServiceNode[]): string {
  return [...Map.groupBy(nodes, ({ detail }) => detail)]
    .slice(0, namesMax)
    .map(([detail, alike]) => `${names(alike)}: ${detail}`)
    .join("; ");
}

export const details = (nodes: readonly NodeVerdict[]): string => joinDetails(nodes.map(renderNode));

/** The nodes that take new clients. */
export const ownersOf = (nodes: readonly NodeVerdict[]) => nodes.filter(({ share }) => share > 0);

/** The nodes that take clients, and that nothing shows to be failing. */
export function servingNodesOf(nodes: readonly NodeVerdict[]): NodeVerdict[] {
  return having(ownersOf(nodes), "works", "unchecked");
}

export const linkFix = (nodes: string): string =>
  `Check the cable, the network interface and the switch port of ${nodes}.`;
