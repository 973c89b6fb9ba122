/** Finds the audit events that belong to an incident. */
import { type AuditRecord, requestedSuffix } from "@bulkhead/core/audit";
import { belongsTo, type Incident } from "@bulkhead/core/incidents";
import type { Db } from "@bulkhead/db";

/** Audit events from just before an incident are included, because they may have caused it. */
const beforeMs = 60_000;
const afterMs = 10_000;
const recordsPerPage = 500;
/** The console polls an incident every few seconds, so the audit search is bounded. */
const pagesMax = 40;
const eventsMax = 500;

/** Returns the related audit events, oldest first. It reads several pages, so that unrelated events do not crowd out the start of a long incident. */
export async function auditEventsOf(
  { audit }: Pick<Db, "audit">,
  incident: Incident,
  { now, except = [] }: { now: number; except?: readonly string[] },
): Promise<AuditRecord[]> {
  // The command that fixed the problem is logged when it completes, which may be after the incident has ended.
  const query = {
    from: incident.beganAt - beforeMs,
    until: (incident.endedAt ?? now) + afterMs,
    limit: recordsPerPage,
    except,
  };
  const deeds: AuditRecord[] = [];
  let beforeSeq: number | undefined;
  for (let page = 0; page < pagesMax && deeds.length < eventsMax; page++) {
    const records = await audit.list({ ...query, beforeSeq });
    const results = records.filter(({ action }) => !action.endsWith(requestedSuffix));
    deeds.push(...results.filter((record) => belongsTo(record, incident)));
    if (records.length < recordsPerPage) break;
    beforeSeq = records.at(-1)?.seq;
  }
  return deeds.toReversed();
}
