/** A machine in its cluster or pair. */
import type { MscsPolicy } from "../mscs/index.ts";
import type { Place } from "../problems/index.ts";
import type { WlbsPolicy } from "../wlbs/index.ts";

export type Member = { node: string; place: Place } & (
  | { role: "host"; policy: WlbsPolicy }
  | { role: "node" | "witness"; policy: MscsPolicy }
);

export function membersOf(policy: WlbsPolicy | MscsPolicy): Member[] {
  const name = policy.cluster;
  if ("hosts" in policy)
    return policy.hosts.map(({ node }) => ({ node, place: { kind: "wlbs", name }, role: "host", policy }));
  const place: Place = { kind: "mscs", name };
  const nodes = policy.nodes.map(({ node }): Member => ({ node, place, role: "node", policy }));
  return policy.witness ? [...nodes, { node: policy.witness.node, place, role: "witness", policy }] : nodes;
}
