/** Merges the hosts' convergence histories, so that each convergence is listed once. */
import type { ClusterConvergence } from "@bulkhead/api";
import type { ConvergenceRecord } from "@bulkhead/core/wlbs";
import type { HostReport } from "../../../base/reports/host-reports.ts";

const rowsMax = 32;

interface HostRecord {
  record: ConvergenceRecord;
  reporter: HostReport;
}

/** Newest first. Stale reports are included, because their history is still valid. */
export function mergedHistory(hosts: readonly HostReport[]): ClusterConvergence[] {
  const records = hosts.flatMap((reporter) =>
    (reporter.last?.history ?? []).map((record) => ({ record, reporter })),
  );
  const byEpoch = Map.groupBy(records, ({ record }) => record.epoch);
  return [...byEpoch.values()]
    .map(merged)
    .toSorted((a, b) => b.startedAt - a.startedAt)
    .slice(0, rowsMax);
}

/** Takes both times from one host's clock: preferably the coordinator's, otherwise that of a host that saw the convergence end. */
function merged(records: readonly HostRecord[]): ClusterConvergence {
  const rank = ({ record, reporter }: HostRecord) =>
    (coordinatorOf(record.epoch) === reporter.host.hostId ? 2 : 0) + (record.endedAt === null ? 0 : 1);
  const [best] = records.toSorted((a, b) => rank(b) - rank(a));
  if (!best) throw new Error("Cannot merge an empty list of convergence records");
  return { ...best.record, seenBy: records.map(({ reporter }) => reporter.host.node) };
}

function coordinatorOf(epoch: string): number {
  return Number(epoch.split(".")[1]);
}
