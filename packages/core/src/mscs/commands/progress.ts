/** Determines a command's progress from the pair's live state. The agent polls until the command is done. */

import { defineMessages, type Message, outputText, render, serviceId } from "../../fleet/index.ts";
import { gapText } from "../checks/check.ts";
import {
  instanceObstacle,
  type MissingPrimary,
  missingPrimary,
  missingPrimaryText,
  type TakeoverFinding,
} from "../checks/takeover.ts";
import { holdNotes } from "../live/holds.ts";
import { followersOf, nodesRunning, placeOf } from "../live/instances.ts";
import { isEstablished } from "../live/trials.ts";
import type { ClusterView, GroupView, ResourceView } from "../live/view.ts";
import type { MscsGroup } from "../types.ts";
import type { PairCommand } from "./command.ts";
import { groupViewOf, namesOf, nodeStateOf, resourceViewOf } from "./objects.ts";
import { targetName } from "./table.ts";

/** `failed` can be temporary because Pacemaker retries, so callers give up only if it persists. */
export interface CommandProgress<Text = Message> {
  state: "waiting" | "done" | "failed";
  message: Text;
  /** The command has had its effect, and waits only a short while for the standby. It is done either way. */
  isAcceptable?: true;
  /** Nothing retries this failure. */
  isFinal?: true;
}

/** A step that the agent tracks itself already has its sentence. */
export function renderProgress(progress: CommandProgress<Message | string>): CommandProgress<string> {
  const { message } = progress;
  return { ...progress, message: typeof message === "string" ? message : render(message) };
}

type Target = GroupView | ResourceView;

/** The state that a command waits for. Only a move has `to`. */
interface Goal {
  name: string;
  wanted: "online" | "offline";
  to?: string | null;
}

const say = defineMessages({
  "not-found": ({ name }: Goal) => `${name} was not found in Pacemaker`,
  pending: (goal: Goal, { state }: Target) => `${goal.name} is ${state}, not ${goalText(goal)} yet`,
  "primary-missing": (goal: Goal, missing: MissingPrimary) =>
    `${goal.name} is not ${goalText(goal)}: ${missingPrimaryText(missing)}`,
  "resources-failed": (goal: Goal, resources: readonly ResourceView[]) => {
    const causes = resources.map(({ name, lastFailure }) => outputText(lastFailure ?? `${name} failed`));
    return `${goal.name} did not come ${goalText(goal)}: ${causes.join("; ")}. Fix the cause, then clear the failures`;
  },
  moved: ({ name, to }: Goal, view: ClusterView, group: GroupView) =>
    `${name} is online on ${to}${trialNotes(group)}${stopNotes(group)}${holdNotes(view, [group])}`,
  "move-blocked": ({ name, to }: Goal, { owner }: GroupView, obstacle: TakeoverFinding) =>
    `${name} is online on ${owner} instead of ${to}: ${gapText(obstacle)}`,
  "move-banned": ({ name, to }: Goal, { owner }: GroupView, resource: ResourceView) => {
    const cause = outputText(resource.lastFailure ?? `${resource.name} failed there`);
    return `${name} is online on ${owner} instead of ${to}, where ${resource.name} failed too often: ${cause}. Fix the cause, clear its failures, then move it again`;
  },
  "standby-stuck": (node: string, obstacle: TakeoverFinding) =>
    `${node} cannot take over: ${gapText(obstacle)}`,
  "standby-not-ready": (node: string, { text }: TakeoverFinding) =>
    `${node} cannot take over yet: ${render(text).message}`,
  "can-take-over": (node: string, service: string) => `${node} can take over ${service}`,
  "cannot-take-over": (node: string, service: string, obstacle: TakeoverFinding) =>
    `${node} cannot take over ${service}: ${obstacle.outlook === "stuck" ? gapText(obstacle) : render(obstacle.text).message}`,
  online: (name: string, seen: Target, place: string) =>
    `${label(name, seen)} is online on ${place}${isGroup(seen) ? trialNotes(seen) : ""}`,
  following: (name: string) => `${name} follows its source, and takes no writes until the cutover`,
  offline: (name: string, seen: Target) => `${label(name, seen)} is offline${stopNotes(seen)}`,
  "failure-seen": (resource: string) => `Pacemaker noticed the failure of ${resource}`,
  "failure-not-seen": (resource: string) => `Pacemaker has not yet noticed the failure of ${resource}`,
  recovered: (resource: string, place: string | null) =>
    `Resource ${resource} has failed and is online again on ${place}`,
  "not-recovered": (resource: string, state: string) => `Resource ${resource} has failed and is now ${state}`,
  "not-promoted": (resource: string) => `Resource ${resource} has no primary`,
  recovering: (resource: string, state: string) => `Resource ${resource} is ${state}`,
  cleared: (name: string) => `The failures of ${name} are cleared`,
  "cleared-no-primary": (missing: MissingPrimary) =>
    `The failures are cleared, but ${missingPrimaryText(missing)}`,
  "not-cleared": (left: readonly ResourceView[]) =>
    `${left.map(({ name }) => name).join(", ")} is still failed`,
  drained: (node: string, view: ClusterView, moved: readonly GroupView[]) =>
    `No groups are running on ${node}${holdNotes(view, moved)}`,
  "not-drained": (node: string, pair: string, left: readonly GroupView[]) =>
    `${left.map(({ name, state }) => `${serviceId(pair, name)} (${state})`).join(", ")} is still on ${node}`,
  "state-unknown": (service: string) => `Pacemaker has not yet found out where ${service} is running`,
  "switched-over": (service: string, { owner }: GroupView) => `${service} is online on ${owner}`,
  "no-node-up": (service: string) => `${service} is offline until a node is resumed`,
  "node-off": (node: string) => `${node} is now considered off`,
  "node-lost": (node: string) => `${node} is still considered lost`,
  "node-state": (node: string, state: string) => `${node} is ${state}`,
  "pacemaker-down": (error: string) => error,
  several: (messages: readonly Message[]) => messages.map(render).join(". "),
});

const goalText = ({ wanted, to }: Goal): string => (to === undefined ? wanted : `${wanted} on ${to}`);
const label = (name: string, seen: Target): string => (isGroup(seen) ? name : `Resource ${name}`);

/** A command does not wait for resources on trial, so its result names those that are not running. */
function trialNotes({ resources }: GroupView): string {
  return resources
    .filter((item) => !isEstablished(item) && item.state !== "online" && !item.isOrderedOffline)
    .map(({ name }) => `. ${name} is on trial and not running`)
    .join("");
}

/** The causes of a slow stop, as additional sentences. */
function stopNotes(seen: Target): string {
  return resourcesOf(seen)
    .map(({ name, stopNote }) => (stopNote ? `. ${name} on ${stopNote.node}: ${stopNote.text}` : ""))
    .join("");
}

const waiting = (message: Message): CommandProgress => ({ state: "waiting", message });
const done = (message: Message): CommandProgress => ({ state: "done", message });
const failed = (message: Message): CommandProgress => ({ state: "failed", message });

/**
 * A move is done when every resource that was not taken offline is online on `to`. It fails early if a
 * resource has used up its restarts on that node, because the group cannot move there.
 */
export function moveProgress(view: ClusterView, command: PairCommand, policy?: MscsGroup): CommandProgress {
  const { object, to } = command;
  const group = groupViewOf(view, object.name);
  const goal: Goal = { name: serviceId(view.cluster, object.name), wanted: "online", to };
  if (group === undefined || !isServing(group)) return pendingProgress(group, goal);
  if (group.owner === to && group.resources.every(({ owner }) => owner === null || owner === to))
    return withStandby(view, group, say("moved", goal, view, group));
  const obstacle = instanceObstacle(view.cluster, group, to ?? "");
  if (obstacle !== null) {
    const message = say("move-blocked", goal, group, obstacle);
    return obstacle.outlook === "passing" ? waiting(message) : failed(message);
  }
  const banned = group.resources.filter(isEstablished).find((item) => isBanned(item, to, policy));
  return banned ? failed(say("move-banned", goal, group, banned)) : pendingProgress(group, goal);
}

/** A former primary needs a few seconds to become a current replica. Until then, the next move would be refused. */
function withStandby(view: ClusterView, group: GroupView, result: Message): CommandProgress {
  for (const { name, state, pause } of view.nodes) {
    const isRunning = state === "up" || (state === "paused" && pause === "keep");
    const obstacle = instanceObstacle(view.cluster, group, name);
    if (!isRunning || obstacle === null || group.bans?.some(({ node }) => node === name)) continue;
    const isStuck = obstacle.outlook === "stuck";
    const message = say("several", [
      result,
      say(isStuck ? "standby-stuck" : "standby-not-ready", name, obstacle),
    ]);
    return isStuck ? done(message) : { ...waiting(message), isAcceptable: true };
  }
  return done(result);
}

/** Done once the node could take over the group. A node that was drained must start its instances first. */
export function takeoverProgress(view: ClusterView, name: string, node: string): CommandProgress {
  const group = groupViewOf(view, name);
  const obstacle = group ? instanceObstacle(view.cluster, group, node) : null;
  if (obstacle === null) return done(say("can-take-over", node, serviceId(view.cluster, name)));
  const message = say("cannot-take-over", node, serviceId(view.cluster, name), obstacle);
  return obstacle.outlook === "stuck" ? failed(message) : waiting(message);
}

/** The progress of a command that affects several groups. The result names all of them. */
export function combinedProgress(parts: readonly CommandProgress[]): CommandProgress {
  const open =
    parts.find(({ state }) => state === "failed") ??
    parts.find(({ state, isAcceptable }) => state === "waiting" && !isAcceptable);
  const messages = parts.map(({ message }) => message);
  const acceptable = parts.find(({ isAcceptable }) => isAcceptable);
  return open ?? { state: "done", ...acceptable, message: say("several", messages) };
}

/** True if the resource exceeded its restart threshold on the node, or failed there with a permanent error. */
function isBanned({ name, failedOn }: ResourceView, node: string | null, policy?: MscsGroup): boolean {
  const restart = policy?.resources.find((item) => item.name === name)?.restart;
  const there = failedOn?.find((item) => item.node === node);
  if (restart?.action !== "failover" || there === undefined) return false;
  return there.hard !== null || there.count > restart.threshold;
}

/** A group counts as online when every resource that was not taken offline is running. */
export function onlineProgress(view: ClusterView, command: PairCommand): CommandProgress {
  const name = targetName(view.cluster, command.object);
  const seen = targetOf(view, command);
  const isOnline = seen !== undefined && (isGroup(seen) ? isServing(seen) : seen.state === "online");
  const group = groupViewOf(view, namesOf(command).group);
  if (group && !group.isOrderedOffline && followersOf(group).length > 0) return done(say("following", name));
  if (!isOnline || group === undefined) return pendingProgress(seen, { name, wanted: "online" });
  const part = { ...group, resources: resourcesOf(seen) };
  const place = seen.owner ?? placeOf(part);
  // Its resources can be online on different nodes for a moment.
  if (place === null) return pendingProgress(seen, { name, wanted: "online" });
  return withStandby(view, part, say("online", name, seen, place));
}

export function offlineProgress(view: ClusterView, command: PairCommand): CommandProgress {
  const name = targetName(view.cluster, command.object);
  const seen = targetOf(view, command);
  if (seen !== undefined && resourcesOf(seen).every(isStopped)) return done(say("offline", name, seen));
  return pendingProgress(seen, { name, wanted: "offline" });
}

/** Done once Pacemaker has noticed the failure: the fail count rose, or the resource stopped or moved. */
export function failureSeen(before: ClusterView, view: ClusterView, command: PairCommand): CommandProgress {
  const { name } = command.object;
  const [was, seen] = [resourceViewOf(before, command), resourceViewOf(view, command)];
  const isSeen =
    seen !== undefined &&
    (seen.state !== "online" || seen.owner !== was?.owner || seen.failCount > (was?.failCount ?? 0));
  return isSeen ? done(say("failure-seen", name)) : waiting(say("failure-not-seen", name));
}

/** The state of a resource after a simulated failure, once recovery has finished. */
export function failureOutcome(view: ClusterView, command: PairCommand): CommandProgress {
  const seen = resourceViewOf(view, command);
  const name = command.object.name;
  const group = groupViewOf(view, namesOf(command).group);
  if (group && seen?.state === "online") {
    const part = { ...group, resources: [seen] };
    return withStandby(view, part, say("recovered", name, seen.owner ?? placeOf(part)));
  }
  if (seen?.state === "offline" && nodesRunning(seen).length > 0) return waiting(say("not-promoted", name));
  const state = seen?.state ?? "unknown";
  if (state === "failed" || state === "offline") return failed(say("not-recovered", name, state));
  return waiting(say("recovering", name, state));
}

/** Done once no failures are recorded for the target. */
export function clearProgress(view: ClusterView, command: PairCommand): CommandProgress {
  const { group, resource } = namesOf(command);
  const isMeant = (item: GroupView) => command.object.kind === "pair" || item.name === group;
  const resources = view.groups.filter(isMeant).flatMap((item) => item.resources);
  const meant = resource === null ? resources : resources.filter((item) => item.name === resource);
  const missing = missingPrimary({ resources: meant.filter(({ failCount }) => failCount === 0) });
  if (missing?.needs) return failed(say("cleared-no-primary", missing));
  const left = meant.filter((item) => item.failCount > 0 || item.state === "failed");
  if (left.length > 0) return waiting(say("not-cleared", left));
  return done(say("cleared", targetName(view.cluster, command.object)));
}

/**
 * Done once nothing runs on the node, and its groups serve on the other node. `before` has the groups that can do so, as they were
 * when the drain began.
 */
export function drainProgress(
  view: ClusterView,
  node: string,
  before: readonly GroupView[] = [],
): CommandProgress {
  const { groups, cluster, engineBlind } = view;
  const left = groups.filter(({ resources }) => resources.some((item) => nodesRunning(item).includes(node)));
  const unfinished = left.some(({ state }) => state === "failed") ? failed : waiting;
  if (engineBlind !== null) return unfinished(say("pacemaker-down", engineBlind));
  if (left.length > 0) return unfinished(say("not-drained", node, cluster, left));
  // Without quorum or with a lost peer, only the peer's part is unknown.
  const isSettled = view.hasQuorum && view.nodes.every(({ state }) => state !== "unclean");
  const unknown = groups.find(({ resources }) => resources.some((item) => isUnknownOn(item, node)));
  if (isSettled && unknown) return waiting(say("state-unknown", serviceId(cluster, unknown.name)));
  const moved = before.filter(({ owner }) => owner === node);
  return combinedProgress([
    done(say("drained", node, view, moved)),
    ...moved.flatMap((group) => switchoverProgress(view, group) ?? []),
  ]);
}

function isUnknownOn({ state, instances }: ResourceView, node: string): boolean {
  return (instances?.find((instance) => instance.node === node)?.state ?? state) === "unknown";
}

/** Null unless the group was online before its node was drained. */
function switchoverProgress(view: ClusterView, before: GroupView): CommandProgress | null {
  const name = serviceId(view.cluster, before.name);
  const group = groupViewOf(view, before.name);
  if (before.state !== "online" || group === undefined || group.isOrderedOffline) return null;
  if (isServing(group)) return done(say("switched-over", name, group));
  if (!view.nodes.some(({ state }) => state === "up")) return done(say("no-node-up", name));
  const pending = pendingProgress(group, { name, wanted: "online" });
  // A constraint may keep it off the other node.
  const isKeptOff = group.state === "offline" && missingPrimary(group) === null;
  return isKeptOff ? { ...pending, isAcceptable: true } : pending;
}

/** Done once Pacemaker considers the node off. */
export function offProgress(view: ClusterView, node: string): CommandProgress {
  if (view.engineBlind !== null) return waiting(say("pacemaker-down", view.engineBlind));
  return nodeStateOf(view, node) === "unclean"
    ? waiting(say("node-lost", node))
    : done(say("node-off", node));
}

/** Done once the node is up and accepts groups. */
export function resumeProgress(view: ClusterView, node: string): CommandProgress {
  const state = nodeStateOf(view, node);
  return { state: state === "up" ? "done" : "waiting", message: say("node-state", node, state) };
}

function isServing(group: GroupView): boolean {
  const wanted = group.resources.filter((item) => !item.isOrderedOffline && isEstablished(item));
  return wanted.length > 0 && wanted.every((item) => item.state === "online");
}

/** For an offline command, a failed resource that is not running also counts as offline. */
function isStopped(part: ResourceView): boolean {
  return (part.state === "offline" || part.state === "failed") && nodesRunning(part).length === 0;
}

const isGroup = (seen: Target): seen is GroupView => "resources" in seen;
const resourcesOf = (seen: Target): ResourceView[] => (isGroup(seen) ? seen.resources : [seen]);

function targetOf(view: ClusterView, command: PairCommand): Target | undefined {
  const { kind, name } = command.object;
  return kind === "resource" ? resourceViewOf(view, command) : groupViewOf(view, name);
}

function pendingProgress(seen: Target | undefined, goal: Goal): CommandProgress {
  if (seen === undefined) return waiting(say("not-found", goal));
  const missing = missingPrimary({ resources: resourcesOf(seen) });
  if (missing !== null && missing.needs !== null) return failed(say("primary-missing", goal, missing));
  if (seen.state !== "failed")
    return waiting(missing ? say("primary-missing", goal, missing) : say("pending", goal, seen));
  const causes = resourcesOf(seen).filter(({ state }) => state === "failed");
  return failed(say("resources-failed", goal, causes));
}
