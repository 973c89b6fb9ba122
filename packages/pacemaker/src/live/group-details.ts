/** Adds the details that Bulkhead stores in the CIB to a group's view. */
import {
  type ClusterView,
  type CrmMonData,
  type GroupView,
  type ResourceView,
  resourceNameOf,
  unguardedName,
  unknownGroup,
  withHeldAddresses,
  withTrials,
} from "@bulkhead/core/mscs";
import type { CibFacts } from "../cib/facts.ts";

/** Transient node attribute that a resource agent sets: "EPOCH-SECONDS TEXT" (agents/mscs/ocf/.processes). */
const stopNotePrefix = "bulkhead-stop-";
/**
 * Pacemaker timestamps the stop of a systemd unit with the poll that found it stopped, not with the start of
 * the operation.
 */
const unitPollMs = 4_000;
/**
 * While resources are probed again for a new revision, Pacemaker lists them as stopped, or as starting on
 * either node.
 */
const probedStates: readonly string[] = ["partial", "pending", "offline"];

/** The result of the previous poll. */
export interface LastPoll {
  view: ClusterView | null;
  /** The IDs of the gates. */
  gates: readonly string[];
}

export function withDetails(
  group: GroupView,
  { cib, data, last }: { cib: CibFacts; data: CrmMonData; last: LastPoll },
): GroupView {
  const before = last.view?.groups.find(({ name }) => name === group.name);
  const isProbed = cib.isHeld === true && probedStates.includes(group.state);
  const isOwnerUp = data.nodes.some(({ name, online }) => name === before?.owner && online);
  if (isProbed && before?.state === "online" && isOwnerUp) return before;
  const members = data.groups.find(({ id }) => id === group.name)?.resources ?? [];
  const resources = group.resources.map((resource) => {
    const member = members.find(({ id }) => resourceNameOf(group.name, id) === resource.name);
    const note = stopNoteOf(data, member?.id ?? "", resource.type.startsWith("systemd:") ? unitPollMs : 0);
    return { ...resource, type: unguardedName(resource.type), ...note };
  });
  const namesOf = (ids: readonly string[] = []) =>
    members.filter(({ id }) => ids.includes(id)).map(({ id }) => resourceNameOf(group.name, id));
  const trials = { isolated: namesOf(cib.trials?.isolated), essential: namesOf(cib.trials?.essential) };
  const detailed = { ...group, resources, ...(cib.pinned.includes(group.name) ? { isPinned: true } : {}) };
  if (isProbed && hasMissedStart(before, group)) return unknownGroup(detailed);
  const evidence = { data, before, gatesBefore: last.gates, nowMs: Date.now() };
  return withTrials(withHeldAddresses(detailed, evidence), trials);
}

/** A hold begins only when no group is starting, so such a previous view is too old to say whether the group runs. */
function hasMissedStart(before: GroupView | undefined, { state }: GroupView): boolean {
  if (before?.state === "offline") return state !== "offline";
  return before === undefined || before.state === "pending" || before.state === "unknown";
}

/** The attribute persists after a stop, so it is used only if it was set during the latest one. */
function stopNoteOf(
  { operations, nodes }: CrmMonData,
  id: string,
  slackMs: number,
): Pick<ResourceView, "stopNote"> {
  const [stop] = operations
    .filter(({ resource, task }) => resource === id && task === "stop")
    .sort((a, b) => (b.at ?? 0) - (a.at ?? 0));
  const value = nodes.find(({ name }) => name === stop?.node)?.attributes[stopNotePrefix + id] ?? "";
  const [, seconds, text] = /^(\d+) (.+)/.exec(value) ?? [];
  if (stop === undefined || text === undefined || Number(seconds) * 1000 + slackMs < (stop.at ?? 0))
    return {};
  return { stopNote: { node: stop.node, text } };
}
