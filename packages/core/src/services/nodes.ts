/** Selects and describes the nodes of a service. */
import { formatList } from "../fleet/index.ts";
import type { NodeHealth, NodeVerdict, ServiceNode } from "./service.ts";

const namesMax = 3;

export function having(nodes: readonly NodeVerdict[], ...healths: NodeHealth[]): NodeVerdict[] {
  return nodes.filter(({ health }) => healths.includes(health));
}

export function shareOf(nodes: readonly NodeVerdict[]): number {
  return nodes.reduce((sum, { share }) => sum + share, 0);
}

export function percent(share: number): string {
  return `${Math.min(99, Math.max(1, Math.round(share * 100)))} %`;
}

export function names(nodes: readonly ServiceNode[]): string {
  const all = nodes.map(({ node }) => node);
  const rest = all.length - namesMax;
  return formatList(rest > 1 ? [...all.slice(0, namesMax), `${rest} more hosts`] : all);
}

/** For example "web-1 and web-2: connection refused; web-3: stopped". */
export function details(nodes: readonly ServiceNode[]): string {
  return [...new Set(nodes.map(({ detail }) => detail))]
    .slice(0, namesMax)
    .map((detail) => `${names(nodes.filter((node) => node.detail === detail))}: ${detail}`)
    .join("; ");
}

/** The nodes that take clients, and that nothing shows to be failing. */
export function servingNodesOf(nodes: readonly NodeVerdict[]): NodeVerdict[] {
  return having(nodes, "works", "unchecked").filter(({ share }) => share > 0);
}

export const linkFix = (nodes: string): string =>
  `Check the cable, the network interface and the switch port of ${nodes}.`;
