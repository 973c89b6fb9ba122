/** Status labels for nodes, deployments and audit outcomes. */
import type { DeploymentView, FleetSnapshot } from "@bulkhead/api";
import {
  type Condition,
  type DeploymentStatus,
  deploymentStatus,
  type RolloutStatus,
  rolloutStatus,
} from "@bulkhead/api/conditions";
import type { AuditEvent, AuditOutcome } from "@bulkhead/core/audit";
import { isRecord } from "@bulkhead/core/fleet";
import { faultCauses } from "@bulkhead/core/incidents";

export type FleetNode = FleetSnapshot["nodes"][number];

/** The node's role in the fleet file. */
export function roleLabel(node: FleetNode): string {
  if (node.role === "wlbs") return "WLBS host";
  if (node.role === "mscs") return "MSCS node";
  return node.role === "witness" ? "Witness" : "None";
}

const deploymentLabels: Record<DeploymentStatus, Omit<Condition, "why">> = {
  queued: { role: "active", word: "Queued" },
  running: { role: "active", word: "Rolling out" },
  done: { role: "ok", word: "Applied" },
  refused: { role: "bad", word: "Refused" },
  failed: { role: "bad", word: "Failed" },
  canceled: { role: "warn", word: "Canceled" },
  "rolling back": { role: "warn", word: "Rolling back" },
  "rolled back": { role: "warn", word: "Rolled back" },
  "rollback failed": { role: "bad", word: "Rollback failed" },
};

export function deploymentCondition(deployment: DeploymentView): Condition {
  const { state, services = [], why } = deployment;
  const isBroken = services.some(({ result }) => result === "never-worked" || result === "already-broken");
  if (state === "done" && isBroken) return { role: "warn", word: "Applied, not working", why };
  return { ...deploymentLabels[deploymentStatus(deployment)], why };
}

const rolloutLabels: Record<RolloutStatus, Omit<Condition, "why">> = {
  waiting: { role: "off", word: "Waiting" },
  sent: { role: "active", word: "Sent" },
  accepted: { role: "ok", word: "Accepted" },
  refused: { role: "bad", word: "Refused" },
  offline: { role: "unknown", word: "Not connected" },
  "not changed": { role: "off", word: "Not changed" },
  unconfirmed: { role: "unknown", word: "Sent, but not confirmed" },
  "rolling back": { role: "active", word: "Rolling back" },
  "rolled back": { role: "warn", word: "Rolled back" },
  "not rolled back": { role: "bad", word: "Not rolled back" },
};

/** The status of one node within a deployment. */
export function rolloutCondition(
  deployment: DeploymentView,
  node: DeploymentView["nodes"][number],
): Condition {
  return { ...rolloutLabels[rolloutStatus(deployment, node)], why: node.refusal?.message ?? null };
}

export const outcomeLabels: Record<AuditOutcome, Condition> = {
  done: { role: "ok", word: "Done", why: null },
  refused: { role: "warn", word: "Refused", why: null },
  failed: { role: "bad", word: "Failed", why: null },
};

/**
 * What an audit record means for the reader. Events that the fleet reports have the outcome `done` even if they are bad news, so they
 * show what happened instead.
 */
export function auditCondition({
  action,
  outcome,
  detail,
}: Pick<AuditEvent, "action" | "outcome" | "detail">): Condition {
  const shown = (role: Condition["role"], word: string): Condition => ({ role, word, why: null });
  const { from, to, cause } = detail;
  const state = isRecord(to) ? to["state"] : to;
  if (action === "wlbs.rule" && String(state).endsWith("failing")) return shown("warn", "Probe fails");
  if (outcome !== "done") return outcomeLabels[outcome];
  if (action === "wlbs.rule" && state === "enabled" && from === "enabled, failing")
    return shown("ok", "Probe passes");
  if (action === "node.offline" || action === "controller.offline") return shown("warn", "Offline");
  if (action === "node.event") return shown("warn", "Warning");
  if (action === "mscs.failover" && faultCauses.some((fault) => fault === cause))
    return shown("warn", "Failed over");
  if (!stateActions.includes(action) || typeof state !== "string") return outcomeLabels.done;
  if (state === "partial") return shown("warn", "Partly online");
  const isServing = ["converged", "enabled", "online"].includes(state);
  return shown(isServing ? "ok" : "off", state.charAt(0).toUpperCase() + state.slice(1));
}

const stateActions = ["wlbs.state", "wlbs.rule", "mscs.group-state"];
