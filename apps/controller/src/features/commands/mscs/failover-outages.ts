/** Reads a pair's failovers, each with the outage that its clients had. */
import type { FailoverView } from "@bulkhead/api";
import { outageDuring, type StatePeriod } from "@bulkhead/core/history";
import type { FailoverRecord } from "@bulkhead/core/mscs";
import { serviceId } from "@bulkhead/core/services";
import type { Db } from "@bulkhead/db";
import type { MscsServiceOptions } from "./pairs.ts";

export async function failoversWithOutages(
  { db, periods, clock }: MscsServiceOptions,
  query: Parameters<Db["mscs"]["failovers"]>[0],
): Promise<FailoverView[]> {
  const rows = await db.mscs.failovers(query);
  const now = clock.nowMs();
  const from = Math.min(...rows.map(({ startedAt }) => startedAt));
  const histories = new Map<string, StatePeriod[]>();
  for (const group of new Set(rows.map(({ group }) => group)))
    histories.set(group, await periods.around(serviceId(query.pair, group), from, now));
  return rows.map((record) => ({ ...record, ...outageOf(record, histories.get(record.group) ?? [], now) }));
}

function outageOf(
  { startedAt, endedAt, from, outcome }: FailoverRecord,
  history: readonly StatePeriod[],
  now: number,
): Pick<FailoverView, "outage"> {
  const outage = outageDuring(history, { from: startedAt, to: endedAt ?? now });
  if (outage) return { outage: { ms: outage.to - outage.from, isOngoing: outage.to >= now } };
  // The controller did not see this failover. As in an incident, Pacemaker's times are then the best evidence.
  const isInterruption = from !== null && outcome === "online" && endedAt !== null;
  return isInterruption ? { outage: { ms: endedAt - startedAt, isOngoing: false } } : {};
}
