/** What the engine remembers of failures, as sentences for people: resources and fence devices. */
import type { CrmMonData, CrmMonFailure, CrmMonFenceEvent, CrmMonResource } from "../engine/crm-mon-data.ts";
import type { ClusterView } from "./view.ts";

/** What a failure by order ("initiate failure") says of itself in the engine's status. */
export const declaredFailed = "declared failed by order";

/** For example "A check failed on db-1 at 2026-11-23 02:47:05 UTC: not running (no process)". */
export function failureSentence(failure: CrmMonFailure): string {
  // "asyncmon": by the engine's own tool, which calls it "simulated".
  if (failure.task === "asyncmon" || failure.reason === declaredFailed)
    return `It was declared failed by order on ${failure.node}${timeWords(failure.at)}`;
  const what = taskWords[failure.task] ?? `${failure.task} failed`;
  const reason = failure.reason === "" ? "" : ` (${failure.reason})`;
  return `${what} on ${failure.node}${timeWords(failure.at)}: ${failure.result || "no result"}${reason}`;
}

const taskWords: Readonly<Record<string, string>> = {
  start: "Bringing it online failed",
  stop: "Taking it offline failed",
  monitor: "A check failed",
};

/** " at 2026-11-23 02:47:05 UTC"; nothing for an unknown time. */
function timeWords(at: number | null): string {
  return at === null ? "" : ` at ${new Date(at).toISOString().slice(0, 19).replace("T", " ")} UTC`;
}

/**
 * Each fence device and whether it works, by its recurring check and by the last action against its node. Pacemaker records a check
 * only when its result changes, so a passed check of a running device is at most one interval old. Null = no result.
 */
export function fencingView(
  data: CrmMonData,
  targets: Readonly<Record<string, string>>,
): ClusterView["fencing"] {
  return data.fenceDevices.map((device) => ({
    device: device.id,
    ...deviceState(data, device, lastAction(data, targets[device.id])),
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
  // Pacemaker also calls a device active while it starts, and while its failures are ignored.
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
    return { working: false, why: failureSentence({ ...failure, task: "monitor" }) };
  if (device.failed) return { working: false, why: "Its last check failed" };
  if (action?.status === "failed") return { working: false, why: actionSentence(action) };
  if (!data.stonithEnabled) return { working: null, why: "Fencing is switched off" };
  if (isPassing) return { working: true, why: null };
  return {
    working: null,
    why: device.active ? "No check has passed yet" : "It runs on no node, so it is not checked",
  };
}

/** The newest action that has ended; the tool lists newest first, and tells of what is under way without a time. */
function lastAction(data: CrmMonData, target: string | undefined): CrmMonFenceEvent | undefined {
  const ended = data.fenceEvents.filter((event) => event.target === target && event.status !== "pending");
  return ended.sort((a, b) => (b.at ?? 0) - (a.at ?? 0))[0];
}

function actionSentence(event: CrmMonFenceEvent): string {
  const by = event.delegate === null ? "" : ` by ${event.delegate}`;
  const reason = event.reason === "" ? "" : `: ${event.reason}`;
  return `Switching ${event.target} off${by} failed${timeWords(event.at)}${reason}`;
}
