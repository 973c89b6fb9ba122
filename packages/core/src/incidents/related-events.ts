/** Which records of the audit log tell what was done about an incident, or by the machines themselves. */
import type { Incident } from "./types.ts";

interface Deed {
  action: string;
  actor: { kind: string; name: string };
  object: { kind: string; name: string };
  detail: Record<string, unknown>;
}

/** Told by the incident itself. */
const itself = /^(incident|violation)\./;

/** The record speaks of the place or of one of its nodes. */
export function belongsTo(record: Deed, { place }: Pick<Incident, "place">): boolean {
  if (itself.test(record.action)) return false;
  // A plan changes nothing, and the answer of a node says more than that it was asked.
  if (
    record.action === "plan.create" ||
    (record.action === "deployment.node" && record.detail["state"] === "sent")
  )
    return false;
  if (place.kind === "audit") return record.action.startsWith("audit.");
  const { actor, object, detail } = record;
  // A node's own text could name any place, so it is not searched.
  if (actor.kind === "node") return place.nodes.includes(actor.name);
  const mayQuoteNode = object.kind === "node" || "cluster" in detail;
  const text = JSON.stringify([object.name, mayQuoteNode ? [detail["cluster"], detail["node"]] : detail]);
  // A full stop may be part of a name, but not its end.
  const words = new Set(text.split(/\.*[^\p{L}\p{N}_.-]+/u));
  return [place.name, ...place.nodes].some((name) => words.has(name));
}
