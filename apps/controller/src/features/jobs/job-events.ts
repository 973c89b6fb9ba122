/** The audit events of what admins do with jobs. */
import type { Actor } from "@bulkhead/api";
import type { AuditEvent } from "@bulkhead/core/audit";
import type { Refusal } from "@bulkhead/core/fleet";
import type { Db, JobRow } from "@bulkhead/db";
import { eventBy, refusalDetail } from "../../base/audit-events.ts";

/** Describes the job in an audit event. With `cluster`, a role that is limited to it can read the event. */
export function jobDetail({ kind, title, steps }: JobRow): Record<string, unknown> {
  const [cluster, ...others] = new Set(steps.flatMap(({ clusters }) => clusters));
  return { kind, title, ...(cluster && others.length === 0 ? { cluster } : {}) };
}

export function jobEvent(row: JobRow, actor: Actor, what: Pick<AuditEvent, "at" | "action">): AuditEvent {
  const object = { kind: "job", name: row.id };
  return eventBy(actor, { ...what, object, outcome: "done", detail: jobDetail(row) });
}

export async function refuse(db: Pick<Db, "audit">, event: AuditEvent, refusals: Refusal[]) {
  const detail = { ...event.detail, ...refusalDetail(refusals) };
  await db.audit.append({ ...event, outcome: "refused", detail });
  return { refusals };
}
