/** Formats the resource and fencing failures that Pacemaker has recorded as readable messages. */

import { getOwn } from "../../fleet/records.ts";
import type {
  CrmMonData,
  CrmMonFailure,
  CrmMonFenceEvent,
  CrmMonResource,
} from "../pacemaker/crm-mon-data.ts";
import type { ClusterView } from "./view.ts";

/**
 * The exit reason stored in the CIB for a simulated failure. Agents of all versions match on this exact
 * string.
 */
export const simulatedFailureReason = "declared failed by order";

/** For example "A check failed on db-1 at 2026-11-23 02:47:05 UTC: not running (no process)". */
export function failureMessage(failure: CrmMonFailure): string {
  // "asyncmon" is a failure injected with `crm_resource --fail`.
  if (failure.task === "asyncmon" || failure.reason === simulatedFailureReason)
    return `A failure was simulated on ${failure.node}${timeSuffix(failure.at)}`;
  const what = getOwn(taskTexts, failure.task) ?? `${failure.task} failed`;
  const reason = failure.reason === "" ? "" : ` (${failure.reason})`;
  return `${what} on ${failure.node}${timeSuffix(failure.at)}: ${failure.result || "no result"}${reason}`;
}

/**
 * `mergeViews` matches the two nodes' messages by prefix, so these must stay the same across agent versions.
 */
const taskTexts: Readonly<Record<string, string>> = {
  start: "Bringing it online failed",
  stop: "Taking it offline failed",
  monitor: "A check failed",
  promote: "Making it the primary failed",
  demote: "Making it a replica failed",
};

/** Returns " at 2026-11-23 02:47:05 UTC", or an empty string if the time is unknown. */
function timeSuffix(at: number | null): string {
  return at === null ? "" : ` at ${new Date(at).toISOString().slice(0, 19).replace("T", " ")} UTC`;
}

/**
 * The health of each fence device, based on its recurring monitor and the last fencing action against its
 * node. Pacemaker records a monitor result only when it changes, so a passing result on a running device is
 * at most one interval old. `working` is null if there is no result.
 */
export function fencingView(
  data: CrmMonData,
  targets: Readonly<Record<string, string>>,
): ClusterView["fencing"] {
  return data.fenceDevices.map((device) => ({
    device: device.id,
    ...deviceState(data, device, lastAction(data, getOwn(targets, device.id))),
  }));
}

function deviceState(
  data: CrmMonData,
  device: CrmMonResource,
  action: CrmMonFenceEvent | undefined,
): { working: boolean | null; why: string | null } {
  const [failure] = data.failures
    .filter(({ resource }) => resource === device.id)
    .sort((a, b) => (b.at ?? 0) - (a.at ?? 0));
  // Pacemaker also reports a device as active while it is starting, and while its failures are ignored.
  const isPassing =
    device.active &&
    data.operations.some(
      ({ node, resource, isRecurring, rc, at }) =>
        resource === device.id &&
        device.nodes.includes(node) &&
        isRecurring === true &&
        rc === 0 &&
        (at ?? 0) >= (failure?.at ?? 0),
    );
  if (failure !== undefined && !isPassing)
    return { working: false, why: failureMessage({ ...failure, task: "monitor" }) };
  if (device.failed) return { working: false, why: "Its last check failed" };
  if (action?.status === "failed") return { working: false, why: fenceFailureMessage(action) };
  if (!data.stonithEnabled) return { working: null, why: "Fencing is disabled" };
  if (isPassing) return { working: true, why: null };
  return {
    working: null,
    why: device.active ? "No check has passed yet" : "It is not running on any node, so it is not checked",
  };
}

/** The most recent finished action. crm_mon lists pending actions without a timestamp. */
function lastAction(data: CrmMonData, target: string | undefined): CrmMonFenceEvent | undefined {
  const ended = data.fenceEvents.filter((event) => event.target === target && event.status !== "pending");
  return ended.sort((a, b) => (b.at ?? 0) - (a.at ?? 0))[0];
}

function fenceFailureMessage(event: CrmMonFenceEvent): string {
  const by = event.delegate === null ? "" : ` by ${event.delegate}`;
  const reason = event.reason === "" ? "" : `: ${event.reason}`;
  return `Fencing of ${event.target}${by} failed${timeSuffix(event.at)}${reason}`;
}
