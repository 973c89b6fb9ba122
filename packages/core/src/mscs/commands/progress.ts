/** Determines a command's progress from the pair's live state. The agent polls until the command is done. */

import { serviceId } from "../../fleet/index.ts";
import { instanceObstacle, missingPrimary, missingPrimaryText } from "../checks/takeover.ts";
import { holdNotes } from "../live/holds.ts";
import { nodesRunning, placeOf } from "../live/instances.ts";
import { isEstablished } from "../live/trials.ts";
import type { ClusterView, GroupView, ResourceView } from "../live/view.ts";
import type { MscsGroup } from "../types.ts";
import type { PairCommand } from "./command.ts";
import { groupViewOf, namesOf, resourceViewOf } from "./objects.ts";
import { targetName } from "./table.ts";

/**
 * `failed` can be temporary because Pacemaker retries, so callers give up only if it persists. The message is
 * one sentence.
 */
export interface CommandProgress {
  state: "waiting" | "done" | "failed";
  message: string;
  /** The command has had its effect, and waits only a short while for the standby. It is done either way. */
  isAcceptable?: true;
  /** Nothing retries this failure. */
  isFinal?: true;
}

/**
 * A move is done when every resource that was not taken offline is online on `to`. It fails early if a
 * resource has used up its restarts on that node, because the group cannot move there.
 */
export function moveProgress(view: ClusterView, command: PairCommand, policy?: MscsGroup): CommandProgress {
  const group = groupViewOf(view, command.object.name);
  const id = serviceId(view.cluster, command.object.name);
  const where = `on ${command.to}`;
  if (group === undefined || !isServing(group))
    return pendingProgress(group, { name: id, wanted: `online ${where}` });
  if (
    group.resources.every(({ owner }) => owner === null || owner === command.to) &&
    group.owner === command.to
  )
    return withStandby(
      view,
      group,
      `${id} is online ${where}${trialNotes(group)}${stopNotes(group.resources)}${holdNotes(view, [group])}`,
    );
  const obstacle = instanceObstacle(view.cluster, group, command.to ?? "");
  if (obstacle !== null)
    return {
      state: obstacle.outlook === "passing" ? "waiting" : "failed",
      message: `${id} is online on ${group.owner} instead of ${command.to}: ${obstacle.cause}. ${obstacle.fix}`,
    };
  const barring = group.resources.filter(isEstablished).find((item) => isBanned(item, command.to, policy));
  if (barring === undefined) return pendingProgress(group, { name: id, wanted: `online ${where}` });
  const cause = barring.lastFailure ?? `${barring.name} failed there`;
  return {
    state: "failed",
    message: `${id} is online on ${group.owner} instead of ${command.to}, where ${barring.name} failed too often: ${cause}. Fix the cause, clear its failures, then move it again`,
  };
}

/** A former primary needs a few seconds to become a current replica. Until then, the next move would be refused. */
function withStandby(view: ClusterView, group: GroupView, message: string): CommandProgress {
  for (const { name, state, pause } of view.nodes) {
    const isRunning = state === "up" || (state === "paused" && pause === "keep");
    const obstacle = instanceObstacle(view.cluster, group, name);
    if (!isRunning || obstacle === null || group.bans?.some(({ node }) => node === name)) continue;
    if (obstacle.outlook === "stuck")
      return {
        state: "done",
        message: `${message}. ${name} cannot take over: ${obstacle.cause}. ${obstacle.fix}`,
      };
    return {
      state: "waiting",
      isAcceptable: true,
      message: `${message}. ${name} cannot take over yet: ${obstacle.cause}`,
    };
  }
  return { state: "done", message };
}

/** Done once the node could take over the group. A node that was drained must start its instances first. */
export function takeoverProgress(view: ClusterView, name: string, node: string): CommandProgress {
  const group = groupViewOf(view, name);
  const obstacle = group ? instanceObstacle(view.cluster, group, node) : null;
  if (obstacle === null)
    return { state: "done", message: `${node} can take over ${serviceId(view.cluster, name)}` };
  const message = `${node} cannot take over ${serviceId(view.cluster, name)}: ${obstacle.cause}`;
  return obstacle.outlook === "stuck"
    ? { state: "failed", message: `${message}. ${obstacle.fix}` }
    : { state: "waiting", message };
}

/** The progress of a command that affects several groups. The result names all of them. */
export function combinedProgress(parts: readonly CommandProgress[]): CommandProgress {
  const open =
    parts.find(({ state }) => state === "failed") ??
    parts.find(({ state, isAcceptable }) => state === "waiting" && !isAcceptable);
  const message = parts.map((part) => part.message).join(". ");
  return open ?? { state: "done", ...parts.find(({ isAcceptable }) => isAcceptable), message };
}

/** A command does not wait for resources on trial, so its result names those that are not running. */
function trialNotes({ resources }: GroupView): string {
  return resources
    .filter((item) => !isEstablished(item) && item.state !== "online" && !item.isOrderedOffline)
    .map(({ name }) => `. ${name} is on trial and not running`)
    .join("");
}

/** The causes of a slow stop, as additional sentences. */
function stopNotes(resources: readonly ResourceView[]): string {
  return resources
    .map(({ name, stopNote }) => (stopNote ? `. ${name} on ${stopNote.node}: ${stopNote.text}` : ""))
    .join("");
}

/**
 * True if the resource exceeded its restart threshold on the node, or failed there with a permanent error.
 */
function isBanned({ name, failedOn }: ResourceView, node: string | null, policy?: MscsGroup): boolean {
  const restart = policy?.resources.find((item) => item.name === name)?.restart;
  const there = failedOn?.find((item) => item.node === node);
  if (restart?.action !== "failover" || there === undefined) return false;
  return there.hard !== null || there.count > restart.threshold;
}

/** A group counts as online when every resource that was not taken offline is running. */
export function onlineProgress(view: ClusterView, command: PairCommand): CommandProgress {
  const name = targetName(view.cluster, command.object);
  const seen = objectOf(view, command);
  const exists = seen !== undefined && ("resources" in seen ? isServing(seen) : seen.state === "online");
  const group = groupViewOf(view, namesOf(command).group);
  if (!exists || group === undefined) return pendingProgress(seen, { name, wanted: "online" });
  const part = "resources" in seen ? seen : { ...group, resources: [seen] };
  const place = seen.owner ?? placeOf(part);
  // Its resources can be online on different nodes for a moment.
  if (place === null) return pendingProgress(seen, { name, wanted: "online" });
  return withStandby(
    view,
    part,
    `${label(view, command)} is online on ${place}${"resources" in seen ? trialNotes(seen) : ""}`,
  );
}

export function offlineProgress(view: ClusterView, command: PairCommand): CommandProgress {
  const seen = objectOf(view, command);
  const parts = seen === undefined ? [] : "resources" in seen ? seen.resources : [seen];
  if (seen !== undefined && parts.every(isStopped))
    return { state: "done", message: `${label(view, command)} is offline${stopNotes(parts)}` };
  return pendingProgress(seen, { name: targetName(view.cluster, command.object), wanted: "offline" });
}

/** Done once Pacemaker has noticed the failure: the fail count rose, or the resource stopped or moved. */
export function failureSeen(before: ClusterView, view: ClusterView, command: PairCommand): CommandProgress {
  const was = resourceViewOf(before, command);
  const seen = resourceViewOf(view, command);
  const isSeen =
    seen !== undefined &&
    (seen.state !== "online" || seen.owner !== was?.owner || seen.failCount > (was?.failCount ?? 0));
  return isSeen
    ? { state: "done", message: `Pacemaker noticed the failure of ${command.object.name}` }
    : { state: "waiting", message: `Pacemaker has not yet noticed the failure of ${command.object.name}` };
}

/** The state of a resource after a simulated failure, once recovery has finished. */
export function failureOutcome(view: ClusterView, command: PairCommand): CommandProgress {
  const seen = resourceViewOf(view, command);
  const name = command.object.name;
  const group = groupViewOf(view, namesOf(command).group);
  if (group && seen?.state === "online") {
    const part = { ...group, resources: [seen] };
    return withStandby(
      view,
      part,
      `Resource ${name} has failed and is online again on ${seen.owner ?? placeOf(part)}`,
    );
  }
  if (seen?.state === "offline" && nodesRunning(seen).length > 0)
    return { state: "waiting", message: `Resource ${name} has no primary` };
  if (seen?.state === "failed" || seen?.state === "offline")
    return { state: "failed", message: `Resource ${name} has failed and is now ${seen.state}` };
  return { state: "waiting", message: `Resource ${name} is ${seen?.state ?? "unknown"}` };
}

/** Done once no failures are recorded for the target. */
export function clearProgress(view: ClusterView, command: PairCommand): CommandProgress {
  const { group, resource } = namesOf(command);
  const isMeant = (item: GroupView) => command.object.kind === "pair" || item.name === group;
  const resources = view.groups.filter(isMeant).flatMap((item) => item.resources);
  const meant = resource === null ? resources : resources.filter((item) => item.name === resource);
  const missing = missingPrimary({ resources: meant.filter(({ failCount }) => failCount === 0) });
  if (missing?.needs)
    return { state: "failed", message: `The failures are cleared, but ${missingPrimaryText(missing)}` };
  const left = meant.filter((item) => item.failCount > 0 || item.state === "failed");
  return left.length === 0
    ? { state: "done", message: `The failures of ${targetName(view.cluster, command.object)} are cleared` }
    : { state: "waiting", message: `${left.map((item) => item.name).join(", ")} is still failed` };
}

/**
 * Done once nothing runs on the node, and its primaries serve on the other node if they can. `before` has the
 * groups as they were when the drain began.
 */
export function drainProgress(
  view: ClusterView,
  node: string,
  before: readonly GroupView[] = [],
): CommandProgress {
  const left = view.groups.filter((group) =>
    group.resources.some((item) => nodesRunning(item).includes(node)),
  );
  if (view.engineBlind !== null || left.length > 0)
    return {
      state: left.some((group) => group.state === "failed") ? "failed" : "waiting",
      message:
        view.engineBlind ??
        `${left.map((group) => `${serviceId(view.cluster, group.name)} (${group.state})`).join(", ")} is still on ${node}`,
    };
  const moved = before.filter(({ owner }) => owner === node);
  return combinedProgress([
    { state: "done", message: `No groups are running on ${node}${holdNotes(view, moved)}` },
    ...moved.flatMap((group) => switchoverProgress(view, group) ?? []),
  ]);
}

/** Null unless the group had a primary before its node was drained. */
function switchoverProgress(view: ClusterView, before: GroupView): CommandProgress | null {
  const name = serviceId(view.cluster, before.name);
  const group = groupViewOf(view, before.name);
  const hadPrimary = before.state === "online" && before.resources.some(({ runs }) => runs === "replicated");
  if (!hadPrimary || group === undefined) return null;
  if (isServing(group)) return { state: "done", message: `${name} is online on ${group.owner}` };
  if (!view.nodes.some(({ state }) => state === "up"))
    return { state: "done", message: `${name} is offline until a node is resumed` };
  const waiting = pendingProgress(group, { name, wanted: "online" });
  // A constraint may keep it off the other node.
  return group.state === "offline" && missingPrimary(group) === null
    ? { ...waiting, isAcceptable: true }
    : waiting;
}

/** Done once Pacemaker considers the node off. */
export function offProgress(view: ClusterView, node: string): CommandProgress {
  const state = view.nodes.find((item) => item.name === node)?.state ?? "down";
  return state === "unclean" || view.engineBlind !== null
    ? { state: "waiting", message: view.engineBlind ?? `${node} is still considered lost` }
    : { state: "done", message: `${node} is now considered off` };
}

/** Done once the node is up and accepts groups. */
export function resumeProgress(view: ClusterView, node: string): CommandProgress {
  const state = view.nodes.find((item) => item.name === node)?.state ?? "unknown";
  return state === "up"
    ? { state: "done", message: `${node} is up` }
    : { state: "waiting", message: `${node} is ${state}` };
}

function isServing(group: GroupView): boolean {
  const wanted = group.resources.filter((item) => !item.isOrderedOffline && isEstablished(item));
  return wanted.length > 0 && wanted.every((item) => item.state === "online");
}

/** For an offline command, a failed resource that is not running also counts as offline. */
function isStopped(part: ResourceView): boolean {
  return (part.state === "offline" || part.state === "failed") && nodesRunning(part).length === 0;
}

function objectOf(view: ClusterView, command: PairCommand): GroupView | ResourceView | undefined {
  return command.object.kind === "resource"
    ? resourceViewOf(view, command)
    : groupViewOf(view, command.object.name);
}

function pendingProgress(
  seen: GroupView | ResourceView | undefined,
  { name, wanted }: { name: string; wanted: string },
): CommandProgress {
  if (seen === undefined) return { state: "waiting", message: `${name} was not found in Pacemaker` };
  const missing = missingPrimary("resources" in seen ? seen : { resources: [seen] });
  if (missing !== null && (missing.needs !== null || seen.state !== "failed"))
    return {
      state: missing.needs === null ? "waiting" : "failed",
      message: `${name} is not ${wanted}: ${missingPrimaryText(missing)}`,
    };
  if (seen.state !== "failed")
    return { state: "waiting", message: `${name} is ${seen.state}, not ${wanted} yet` };
  return { state: "failed", message: `${name} did not come ${wanted}: ${causeOf(seen)}` };
}

function causeOf(seen: GroupView | ResourceView): string {
  const failed = "resources" in seen ? seen.resources.filter((item) => item.state === "failed") : [seen];
  const causes = failed.map((item) => item.lastFailure ?? `${item.name} failed`);
  return `${causes.join("; ")}. Fix the cause, then clear the failures`;
}

function label({ cluster }: ClusterView, { object }: PairCommand): string {
  return object.kind === "group" ? serviceId(cluster, object.name) : `Resource ${object.name}`;
}
