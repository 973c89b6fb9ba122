/** Selects the audit events that belong in an incident's timeline. */
import type { Incident } from "./types.ts";

interface AuditEvent {
  action: string;
  actor: { kind: string; name: string };
  object: { kind: string; name: string };
  detail: Record<string, unknown>;
}

/** These events would only repeat the incident's own problems, or name its place in a user's role. */
const ignoredActions = /^(incident|violation|people)\./;

/** True if the event concerns the incident's place or one of its nodes. */
export function belongsTo(record: AuditEvent, { place }: Pick<Incident, "place">): boolean {
  if (ignoredActions.test(record.action)) return false;
  // Plans change nothing, and a "sent" event is followed by the node's result.
  if (
    record.action === "plan.create" ||
    (record.action === "deployment.node" && record.detail["state"] === "sent")
  )
    return false;
  if (place.kind === "audit") return record.action.startsWith("audit.");
  const { actor, object, detail } = record;
  // A node could name any place in its message, so only its identity counts.
  if (actor.kind === "node") return place.nodes.includes(actor.name);
  const mayQuoteNode = object.kind === "node" || "cluster" in detail;
  const text = JSON.stringify([object.name, mayQuoteNode ? [detail["cluster"], detail["node"]] : detail]);
  // A name may contain periods, but cannot end with one.
  const words = new Set(text.split(/\.*[^\p{L}\p{N}_.-]+/u));
  return [place.name, ...place.nodes].some((name) => words.has(name));
}
