/**
 * Decides how a restore, a new copy of the source or a cutover continues, from the pair's latest report. A step is done only when that
 * report shows its result, and never because a node has accepted a command: the node can fail right afterward. So a verdict repeats its
 * command for as long as the report lacks it, and a controller that has just restarted decides the same as its predecessor.
 */
import { defineMessages, formatList, type Message, render, verbatim } from "../../fleet/index.ts";
import { followersOf } from "../live/instances.ts";
import type { InstanceView } from "../live/view.ts";
import { type Follower, isSourceWritable, judgeCutover } from "./cutover.ts";
import { type Database, type LiveDatabase, ownDataNode } from "./database.ts";

export interface DatabaseStepVerdict {
  /** `busy`: a machine reports that it is working, which may take hours. `waiting` and `blocked` halt the job if they last. */
  state: "done" | "skipped" | "failed" | "busy" | "waiting" | "blocked";
  message: Message;
  /** The group's command that the pair has not reported yet. */
  command?: "online" | "offline";
}

export interface DatabaseStepState {
  database: Database;
  live: LiveDatabase | null;
  /** Since the step began. */
  elapsedMs: number;
}

const firstChecksMs = 10_000;
const failoverMs = 60_000;

const say = defineMessages({
  "no-report": (pair: string) => `Pair ${pair} has no quorum, or its nodes are not reporting.`,
  stopping: (id: string) => `Waiting for ${id} to stop.`,
  stopped: (id: string) => `${id} is offline on both nodes.`,
  interfered: (id: string) => `${id} was brought online during the job.`,
  starting: (id: string) => `Waiting for ${id} to start.`,
  serving: (id: string, node: string) => `${id} is online on ${node}.`,
  copying: (nodes: string[], what: string) => `Copying the ${what} to ${formatList(nodes)}.`,
  following: (id: string) => `Both nodes of ${id} follow the source.`,
  unprotected: (node: string) => `Waiting until ${node} can take over.`,
  protected: (node: string) => `The pair is protected: ${node} can take over.`,
  promoting: (node: string) => `Waiting for ${node} to become the primary.`,
  "not-following": (node: string) => `${node} does not report its copy of the source.`,
  overtaken: (node: string, other: string) => `${other} has received more of the source's WAL than ${node}.`,
  archived: (node: string) => `The archive has all WAL of ${node}.`,
  "awaits-primary": () => "Waiting for a primary to archive its latest WAL.",
  "not-archived": () => "No primary has archived its latest WAL, so the restore uses the archive as it is.",
});

const notReporting = ({ pair }: Database): DatabaseStepVerdict => ({
  state: "blocked",
  message: say("no-report", pair.cluster),
});

const starting = ({ id }: Database): DatabaseStepVerdict => ({
  state: "waiting",
  message: say("starting", id),
});

export function isStopped({ group, instances }: LiveDatabase): boolean {
  return (
    group.isOrderedOffline && instances.length > 0 && instances.every(({ state }) => state === "offline")
  );
}

/** Null unless a node needs an admin. */
function needAmong(instances: readonly InstanceView[]): DatabaseStepVerdict | null {
  const [text] = instances.flatMap(({ needs, startError }) => needs ?? startError ?? []);
  return text === undefined ? null : { state: "blocked", message: verbatim(text) };
}

/**
 * Never fails, because a restore is needed most when the primary is gone. It waits for a failover, whose winner has the same WAL.
 * `mark` is null if no primary has answered.
 */
export function judgeArchiving(
  { live, elapsedMs }: DatabaseStepState,
  mark: { isArchived: boolean } | null,
): DatabaseStepVerdict {
  if (live?.primary && mark?.isArchived) return { state: "done", message: say("archived", live.primary) };
  const mayReturn =
    !live || live.primary !== null || live.instances.some(({ canBePromoted }) => canBePromoted);
  return !mark && mayReturn && elapsedMs < failoverMs && !live?.group.isOrderedOffline
    ? { state: "blocked", message: say("awaits-primary") }
    : { state: "skipped", message: say("not-archived") };
}

export function judgeOffline({ database, live }: DatabaseStepState): DatabaseStepVerdict {
  if (!live) return notReporting(database);
  if (isStopped(live)) return { state: "done", message: say("stopped", database.id) };
  const stopping = { state: "waiting", message: say("stopping", database.id) } as const;
  return live.group.isOrderedOffline ? stopping : { ...stopping, command: "offline" };
}

/** Null only while the pair reports that no server uses the data. */
export function holdDataChange({ database, live }: DatabaseStepState): DatabaseStepVerdict | null {
  if (!live) return notReporting(database);
  if (!live.group.isOrderedOffline) return { state: "failed", message: say("interfered", database.id) };
  return isStopped(live) ? null : { state: "blocked", message: say("stopping", database.id) };
}

function judgeServing(database: Database, { group, primary, instances }: LiveDatabase): DatabaseStepVerdict {
  if (primary !== null && group.state === "online")
    return { state: "done", message: say("serving", database.id, primary) };
  // Once there is a primary, a need is the replica's, which the next step waits for.
  return (primary === null && needAmong(instances)) || starting(database);
}

export function judgeOnline({ database, live, elapsedMs }: DatabaseStepState): DatabaseStepVerdict {
  if (!live) return notReporting(database);
  if (live.group.isOrderedOffline) return { ...starting(database), command: "online" };
  const verdict = judgeServing(database, live);
  // The node that starts first still sees its peer's former record, and advises a promotion that is not needed.
  return verdict.state === "blocked" && elapsedMs < firstChecksMs ? starting(database) : verdict;
}

export function judgeFollowing({ database, live, elapsedMs }: DatabaseStepState): DatabaseStepVerdict {
  if (!live) return notReporting(database);
  if (live.group.isOrderedOffline) return { ...starting(database), command: "online" };
  const thatAre = (state: InstanceView["following"]): string[] =>
    followersOf(live.group).flatMap(({ node, following }) => (following === state ? node : []));
  if (thatAre("streaming").length === database.nodes.length)
    return { state: "done", message: say("following", database.id) };
  const copying = thatAre("copying");
  if (copying.length > 0) return { state: "busy", message: say("copying", copying, "source") };
  // A node that doesn't follow yet is looking for the data that the job has set aside, and advises how to get that back.
  const hasOwnFault = ({ following, startError }: InstanceView): boolean =>
    following !== undefined || startError !== undefined;
  return (
    needAmong(live.instances.filter((one) => hasOwnFault(one) || elapsedMs >= failoverMs)) ??
    starting(database)
  );
}

/** `protectionOf` is called only once the replica can take over, because it needs the fleet's snapshot. */
export function judgeProtected(
  { database, live, elapsedMs }: DatabaseStepState,
  protectionOf: () =>
    | { isProtected: boolean; isUnknown?: boolean | undefined; why: readonly string[] }
    | null
    | undefined,
): DatabaseStepVerdict {
  if (!live) return notReporting(database);
  const replica = live.instances.find(({ node }) => node !== live.primary);
  if (live.primary === null || !replica) return needAmong(live.instances) ?? starting(database);
  const { node, role, replication, canBePromoted } = replica;
  const waiting = { state: "waiting", message: say("unprotected", node) } as const;
  if (role === "replica" && replication === "copying")
    return { state: "busy", message: say("copying", [node], "primary") };
  if (role === "replica" && replication === "catching-up") return { ...waiting, state: "busy" };
  // Until its next check, the replica reports what it has seen before there was a primary.
  const isCurrent = elapsedMs >= firstChecksMs;
  if (!canBePromoted) return (isCurrent && needAmong([replica])) || waiting;
  const protection = protectionOf();
  if (protection?.isProtected) return { state: "done", message: say("protected", node) };
  const [why] = protection?.why ?? [];
  return why === undefined || protection?.isUnknown || !isCurrent
    ? waiting
    : { state: "blocked", message: verbatim(why) };
}

export const awaitPromotion = (node: string): DatabaseStepVerdict => ({
  state: "waiting",
  message: say("promoting", node),
});

/** Null if the node must be asked again. `isAsked`: it has recently accepted the request. */
export function judgePromotion(
  { database, live }: DatabaseStepState,
  { node, isAsked }: { node: string; isAsked: boolean },
): DatabaseStepVerdict | null {
  if (!live) return notReporting(database);
  // Until the chosen node is promoted, its peer only knows that there is no primary, and advises to force one.
  const instances = live.instances.filter((one) => one.node === node);
  if (ownDataNode(live) !== undefined) return judgeServing(database, { ...live, instances });
  if (isAsked) return awaitPromotion(node);
  const isFollowing = followersOf(live.group).some((one) => one.node === node);
  return isFollowing ? null : { state: "blocked", message: say("not-following", node) };
}

/**
 * Null if the node may still be promoted. The source may have started again since the job was accepted. The job never turns to the other
 * node, because an earlier request may still reach the chosen one.
 */
export function holdPromotion(
  database: Database,
  followers: readonly Follower[],
  { node, isSourceLost }: { node: string; isSourceLost: boolean },
): DatabaseStepVerdict | null {
  const isWritable = isSourceWritable(followers);
  if (!isWritable && !followers.some((one) => one.node === node))
    return { state: "blocked", message: say("not-following", node) };
  const verdict = judgeCutover(followers, { nodes: [...new Set([node, ...database.nodes])], isSourceLost });
  if ("objection" in verdict)
    return { state: isWritable ? "failed" : "blocked", message: verbatim(render(verdict.objection).message) };
  const best = verdict.follower.node;
  return best === node ? null : { state: "failed", message: say("overtaken", node, best) };
}
