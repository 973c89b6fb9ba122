/**
 * Simulates a resource failure ("initiate failure") by writing the status record of a failed monitor, so that
 * Pacemaker reacts as it would to a real one. `crm_resource --fail` is the second choice, because it writes two records
 * and Pacemaker 2.1.5 counts both, which would use up two restarts.
 */
import { simulatedFailureReason } from "@bulkhead/core/mscs";
import { child, childrenNamed, element, type XmlElement } from "../xml.ts";

/** `nowMs`: the time of the failure, in epoch milliseconds. */
export interface SimulatedFailure {
  resource: string;
  node: string;
  nowMs: number;
}

/**
 * The status fragment to write, which contains one record. Null if no monitor of the resource has succeeded
 * on that node, for example because it has none, or if Pacemaker would discard the record.
 */
export function simulatedFailureStatus(cib: XmlElement, failure: SimulatedFailure): XmlElement | null {
  // Since 2.1.7, such a write starts an election, which replaces the history.
  if ((cib.attributes["crm_feature_set"] ?? "").localeCompare("3.19", "en", { numeric: true }) >= 0)
    return null;
  const state = childrenNamed(child(cib, "status"), "node_state").find(
    ({ attributes }) => attributes["uname"] === failure.node,
  );
  const history = child(child(state, "lrm"), "lrm_resources");
  const resource = childrenNamed(history, "lrm_resource").find(
    ({ attributes }) => attributes["id"] === failure.resource,
  );
  const records = childrenNamed(resource, "lrm_rsc_op").map(({ attributes }) => attributes);
  const check = records
    .filter(isPassingMonitor)
    .sort((a, b) => numberAttribute(a, "interval") - numberAttribute(b, "interval"))[0];
  if (state === undefined || check === undefined) return null;
  const record = element("lrm_rsc_op", failedMonitorRecord(check, { failure, after: latestChange(records) }));
  const resources = element("lrm_resources", {}, [
    element("lrm_resource", { id: failure.resource }, [record]),
  ]);
  const { id = "", uname = "" } = state.attributes;
  return element("node_state", { id, uname }, [element("lrm", { id }, [resources])]);
}

type Attributes = Record<string, string>;

/** A primary passes its check with code 8. */
function isPassingMonitor(record: Attributes): boolean {
  const hasPassed = record["rc-code"] === "0" || record["rc-code"] === "8";
  return record["operation"] === "monitor" && numberAttribute(record, "interval") > 0 && hasPassed;
}

/**
 * Mimics Pacemaker's record of a failed monitor: a separate ID, with the monitor's call ID and transition
 * key. Pacemaker sorts by those and then by time in seconds, so the failure must be newer than every existing
 * record.
 */
function failedMonitorRecord(
  check: Attributes,
  { failure, after }: { failure: SimulatedFailure; after: number },
): Attributes {
  return {
    ...check,
    id: `${failure.resource}_last_failure_0`,
    // Pacemaker treats a record from a status refresh (`build_active_RAs`) as old and does not count it.
    "crm-debug-origin": "do_update_resource",
    "transition-magic": `0:1;${check["transition-key"] ?? ""}`,
    "exit-reason": simulatedFailureReason,
    "rc-code": "1",
    "op-status": "0",
    "last-rc-change": String(Math.max(Math.floor(failure.nowMs / 1000), after + 1)),
    "exec-time": "0",
    "queue-time": "0",
  };
}

/** The latest timestamp in epoch seconds, or 0 if there are no records. */
function latestChange(records: readonly Attributes[]): number {
  return Math.max(0, ...records.map((record) => numberAttribute(record, "last-rc-change")));
}

function numberAttribute(record: Attributes, name: string): number {
  return Number(record[name] ?? 0);
}
