/** Builds audit events for actions by people and by the controller. */
import type { Actor } from "@bulkhead/api";
import type { AuditEvent, AuditOutcome } from "@bulkhead/core/audit";
import type { Refusal } from "@bulkhead/core/fleet";

export interface AuditEntry {
  at: number;
  action: string;
  object: { kind: string; name: string };
  outcome: AuditOutcome;
  detail?: Record<string, unknown>;
}

export function eventBy(actor: Actor, entry: AuditEntry): AuditEvent {
  return {
    ...entry,
    actor: { kind: actor.kind, id: actor.id, name: actor.name },
    detail: entry.detail ?? {},
  };
}

export const controllerActor: Actor = { kind: "system", id: "controller", name: "controller" };

/** An event for an automatic action of the controller. */
export function systemEvent(entry: AuditEntry): AuditEvent {
  return eventBy(controllerActor, entry);
}

/** Converts refusals to the audit log's detail format. */
export function refusalDetail(refusals: readonly Refusal[]): Record<string, unknown> {
  return {
    rules: [...new Set(refusals.map(({ rule }) => rule))],
    refusals: refusals.map(({ rule, severity, objects, message, reason, cure }) => ({
      rule,
      severity,
      objects: objects.map(({ kind, name }) => `${kind} ${name}`),
      message,
      reason,
      cure,
    })),
  };
}
