/** States of nodes, deployments and audit outcomes in the console's words. Pure. */
import type { DeploymentView, FleetSnapshot } from "@bulkhead/api";
import { type Condition, planned } from "@bulkhead/api/conditions";
import type { AuditOutcome } from "@bulkhead/core/audit";
import { listed } from "@bulkhead/core/fleet";

export type FleetNode = FleetSnapshot["nodes"][number];
type Stray = NonNullable<FleetNode["stray"]>;

interface NodeTopic {
  /** The first, where there are several. */
  node: FleetNode;
  condition: Condition;
  /** Null: the condition says it. */
  cure: string | null;
}

/** An enrolled node: link, then whether it runs what was deployed. */
export function nodeCondition(node: FleetNode): Condition {
  return planned(node.plannedWork, ownCondition(node));
}

function ownCondition(node: FleetNode): Condition {
  if (node.clone)
    return {
      role: "bad",
      word: "Duplicate",
      why: "Another machine uses the same identity, so one of the two is refused.",
    };
  if (node.lastRefusal)
    return { role: "bad", word: "Refused", why: `${node.lastRefusal.message}. ${node.lastRefusal.cure}` };
  if (!node.online)
    return {
      role: "unknown",
      word: "Not reporting",
      why: `${node.name} is not connected to the controller. It keeps its current policy.`,
    };
  if (node.stray) return { role: "warn", word: "Drifted", why: strayText([node.name], node.stray) };
  const { desired, applied } = node.generation;
  if (applied < desired)
    return {
      role: "active",
      word: "Pending",
      why: `Waiting for policy ${desired}. It runs ${applied === 0 ? "none yet" : `policy ${applied}`}.`,
    };
  if (!node.role)
    return {
      role: "off",
      word: "Unassigned",
      why: "Enrolled, but no cluster uses it. Add it to the fleet file.",
    };
  return { role: "ok", word: "Online", why: null };
}

function strayText(names: readonly string[], { differences }: Stray): string {
  const run = names.length === 1 ? "runs" : "run";
  const there =
    differences === null
      ? "The agent is too old to say how it differs."
      : differences.length === 0
        ? "Its content is the same as in the fleet file here."
        : `Compared with the fleet file here: ${differences.join("; ")}.`;
  return `${listed(names)} ${run} a policy that this controller does not know. ${there}`;
}

const strayCure =
  "If the database was restored from a backup, or another controller has deployed, deploy the fleet file that you want to keep.";

/** What there is to say of nodes. Those that run the same unknown policy have one cause, and are told of together. */
export function nodeTopics(nodes: readonly FleetNode[]): NodeTopic[] {
  const topics = new Map<string, FleetNode[]>();
  for (const node of nodes) {
    const isDrifted = nodeCondition(node).word === "Drifted";
    const key = isDrifted ? JSON.stringify(node.stray?.differences) : node.name;
    topics.set(key, [...(topics.get(key) ?? []), node]);
  }
  return [...topics.values()].flatMap((same): NodeTopic[] => {
    const [node] = same;
    if (!node) return [];
    const condition = nodeCondition(node);
    if (!node.stray || condition.word !== "Drifted") return [{ node, condition, cure: null }];
    const names = same.map(({ name }) => name);
    return [{ node, condition: { ...condition, why: strayText(names, node.stray) }, cure: strayCure }];
  });
}

/** What the fleet file makes of a node. */
export function roleWord(node: FleetNode): string {
  if (node.role === "wlbs") return "WLBS host";
  if (node.role === "mscs") return "MSCS node";
  return node.role === "witness" ? "Witness" : "None";
}

const deploymentWords: Record<DeploymentView["state"], Omit<Condition, "why">> = {
  running: { role: "active", word: "Rolling out" },
  done: { role: "ok", word: "Applied" },
  refused: { role: "bad", word: "Refused" },
  failed: { role: "bad", word: "Failed" },
};

/** A deployment with what it awaits. */
export function deploymentCondition(deployment: Pick<DeploymentView, "state" | "why" | "queue">): Condition {
  if (deployment.queue?.isQueued) return { role: "active", word: "Queued", why: deployment.why };
  return { ...deploymentWords[deployment.state], why: deployment.why };
}

const rolloutWords: Record<DeploymentView["nodes"][number]["state"], Omit<Condition, "why">> = {
  waiting: { role: "off", word: "Waiting for its turn" },
  sent: { role: "active", word: "Sent" },
  accepted: { role: "ok", word: "Accepted" },
  refused: { role: "bad", word: "Refused" },
  offline: { role: "unknown", word: "Not connected" },
};

/** One node of a deployment. */
export function rolloutCondition(node: DeploymentView["nodes"][number]): Condition {
  return { ...rolloutWords[node.state], why: node.refusal?.message ?? null };
}

const outcomeWords: Record<AuditOutcome, Condition> = {
  done: { role: "ok", word: "Done", why: null },
  refused: { role: "warn", word: "Refused", why: null },
  failed: { role: "bad", word: "Failed", why: null },
};

/** Outcome of an audited act. */
export function outcomeCondition(outcome: AuditOutcome): Condition {
  return outcomeWords[outcome];
}
