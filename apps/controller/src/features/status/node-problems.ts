/** Problems that any node can have, whichever service it runs. They belong to the node's cluster or pair, if it has one. */
import type { FleetSnapshot, NodeSnapshot } from "@bulkhead/api";
import { hasConnected } from "@bulkhead/api/conditions";
import { isUnsupportedAgent } from "@bulkhead/core/fleet";
import { createProblem, type Place, type Problem } from "@bulkhead/core/problems";
import { placesOf } from "./members.ts";

export function nodeProblems(fleet: Pick<FleetSnapshot, "nodes" | "wlbs" | "mscs">): Problem[] {
  // A witness that serves several pairs belongs to the first.
  const homes = new Map<string, Place>();
  for (const { nodes, ...place } of placesOf(fleet).toReversed())
    for (const node of nodes) homes.set(node, place);
  const problems: Problem[] = [];
  const pending = new Map<Place, string[]>();
  for (const node of fleet.nodes) {
    const place = homes.get(node.name) ?? { kind: "node", name: node.name };
    const problem = worstProblem(node, place);
    if (problem) problems.push(problem);
    else if (node.online && node.generation.applied < node.generation.desired)
      pending.set(place, [...(pending.get(place) ?? []), node.name]);
  }
  return [...problems, ...[...pending].map(([place, nodes]) => pendingProblem(place, nodes))];
}

function worstProblem(node: NodeSnapshot, place: Place): Problem | null {
  const { name, clone, lastRefusal, stray } = node;
  const about = (topic: string) => ({ key: `${topic} ${name}`, subject: { kind: "node", name } }) as const;
  if (clone) return createProblem("duplicate-machine", place, { ...about("clone"), args: clone });
  if (node.isUninstalled)
    return createProblem("node-uninstalled", place, {
      ...about("uninstalled"),
      args: { node: name, cluster: node.cluster },
      ...(node.cluster !== null && { severity: "warn" }),
    });
  if (!node.online && isUnsupportedAgent(node.agentVersion))
    return createProblem("agent-unsupported", place, {
      ...about("unsupported"),
      args: { node: name, version: node.agentVersion },
    });
  if (lastRefusal)
    return createProblem("policy-refused", place, {
      ...about("refusal"),
      args: { node: name, refusal: lastRefusal },
    });
  // Clusters and pairs report their own offline members.
  if (!node.online && place.kind === "node") {
    const [details, since] = [{ ...about("silence"), args: { node: name } }, node.lastSeenAt ?? 0];
    return hasConnected(node)
      ? createProblem("node-not-reporting", place, { ...details, since })
      : createProblem("node-not-connected", place, details);
  }
  if (!stray) return null;
  const args = { node: name, generation: stray.generation };
  return createProblem("policy-unknown", place, {
    ...about("stray"),
    args,
    evidence: stray.differences ?? [],
  });
}

/** One problem for the whole place, which keeps the list short during a large rollout. */
function pendingProblem(place: Place, nodes: string[]): Problem {
  return createProblem("policy-pending", place, {
    key: "pending",
    nodes,
    args: { place: place.name, nodes },
  });
}
