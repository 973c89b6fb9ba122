/** The steps that change the group's state, or wait for it. Each is done only when the pair reports the result. */
import type { Actor } from "@bulkhead/api";
import { defineMessages, formatList, type Message, refusalLine, verbatim } from "@bulkhead/core/fleet";
import { followersOf, type InstanceView } from "@bulkhead/core/mscs";
import { type Database, type LiveDatabase, observe, type Sources } from "../database.ts";
import { interruptibly, type Progress, type Step } from "../jobs/step-runner.ts";
import { inputOf } from "../jobs/stored-job.ts";

const resendMs = 15_000;
const firstChecksMs = 10_000;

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
});

export function notReporting({ pair }: Database): Progress {
  return { state: "blocked", message: say("no-report", pair.cluster) };
}

/** Resolves to the reason if the pair has not accepted the command. */
export async function commandGroup(
  { mscs }: Sources,
  { pair, group }: Database,
  { verb, actor }: { verb: "online" | "offline"; actor: Actor },
): Promise<Message | null> {
  const object = { kind: "group", name: group.name } as const;
  const order = { verb, object, to: null, mode: null, deadlineS: null };
  const answer = await mscs.command(actor, { cluster: pair.cluster, order, confirm: true, isForJob: true });
  if ("missing" in answer) return verbatim(answer.fix);
  if ("refusals" in answer) return verbatim(answer.refusals.map(refusalLine).join(" "));
  return answer.state === "running" || answer.state === "done" ? null : verbatim(answer.message);
}

/** Repeats the command until a report shows it, because a node can fail right after accepting it. */
async function order(step: Step, verb: "online" | "offline"): Promise<Progress> {
  const { sources, database, job } = step;
  const atMs = sources.clock.monotonicMs();
  if (step.sent === null || atMs - step.sent.atMs >= resendMs) {
    const sending = commandGroup(sources, database, { verb, actor: inputOf(job.row).actor });
    // Not interrupted by a cancellation, whose cleanup must know whether the group is offline.
    step.sent = { atMs, error: await (verb === "offline" ? sending : interruptibly(step, sending)) };
  }
  if (step.sent.error) return { state: "blocked", message: step.sent.error };
  return { state: "waiting", message: say(verb === "online" ? "starting" : "stopping", database.id) };
}

function isStopped({ group, instances }: LiveDatabase): boolean {
  return (
    group.isOrderedOffline && instances.length > 0 && instances.every(({ state }) => state === "offline")
  );
}

/** What a node needs from an admin, if anything. */
function obstacleAmong(instances: readonly InstanceView[]): Progress | null {
  const [text] = instances.flatMap(({ needs, startError }) => needs ?? startError ?? []);
  return text === undefined ? null : { state: "blocked", message: verbatim(text) };
}

export async function takeOffline(step: Step): Promise<Progress> {
  const { id } = step.database;
  const live = observe(step.sources, step.database);
  if (!live) return notReporting(step.database);
  if (isStopped(live)) return { state: "done", message: say("stopped", id) };
  if (!live.group.isOrderedOffline) return await order(step, "offline");
  return { state: "waiting", message: say("stopping", id) };
}

/** Runs `work` only while the pair reports that no server uses the data. */
export async function whileOffline(step: Step, work: () => Promise<Progress>): Promise<Progress> {
  const { id } = step.database;
  const live = observe(step.sources, step.database);
  if (!live) return notReporting(step.database);
  if (!live.group.isOrderedOffline)
    return { state: "failed", message: say("interfered", id), data: { hasGivenUp: true } };
  return isStopped(live) ? await work() : { state: "blocked", message: say("stopping", id) };
}

export function untilServing({ id }: Database, { group, primary, instances }: LiveDatabase): Progress {
  if (primary !== null && group.state === "online")
    return { state: "done", message: say("serving", id, primary) };
  // Once there is a primary, a need is the replica's, which the next step waits for.
  return (primary === null && obstacleAmong(instances)) || { state: "waiting", message: say("starting", id) };
}

export async function bringOnline(step: Step): Promise<Progress> {
  const live = observe(step.sources, step.database);
  if (!live) return notReporting(step.database);
  if (live.group.isOrderedOffline) return await order(step, "online");
  const progress = untilServing(step.database, live);
  // The node that starts first still sees its peer's former record, and advises a promotion that is not needed.
  const isEarly = step.sources.clock.nowMs() - (step.row.startedAt ?? 0) < firstChecksMs;
  return progress.state === "blocked" && isEarly
    ? { state: "waiting", message: say("starting", step.database.id) }
    : progress;
}

export async function followSource(step: Step): Promise<Progress> {
  const { id, nodes } = step.database;
  const live = observe(step.sources, step.database);
  if (!live) return notReporting(step.database);
  if (live.group.isOrderedOffline) return await order(step, "online");
  const thatAre = (state: InstanceView["following"]): string[] =>
    followersOf(live.group).flatMap(({ node, following }) => (following === state ? node : []));
  if (thatAre("streaming").length === nodes.length) return { state: "done", message: say("following", id) };
  const copying = thatAre("copying");
  if (copying.length > 0) return { state: "busy", message: say("copying", copying, "source") };
  return obstacleAmong(live.instances) ?? { state: "waiting", message: say("starting", id) };
}

export function untilProtected({ sources, database }: Step): Progress {
  const live = observe(sources, database);
  if (!live) return notReporting(database);
  const replica = live.instances.find(({ node }) => node !== live.primary);
  if (live.primary === null || !replica)
    return obstacleAmong(live.instances) ?? { state: "waiting", message: say("starting", database.id) };
  const { node, role, replication, canBePromoted } = replica;
  if (role === "replica" && (replication === "copying" || replication === "catching-up"))
    return {
      state: "busy",
      message: replication === "copying" ? say("copying", [node], "primary") : say("unprotected", node),
    };
  const waiting: Progress = { state: "waiting", message: say("unprotected", node) };
  if (!canBePromoted) return obstacleAmong([replica]) ?? waiting;
  const { protection } =
    sources.snapshots.now().mscs.find(({ name }) => name === database.pair.cluster) ?? {};
  if (protection?.isProtected) return { state: "done", message: say("protected", node) };
  const [why] = protection?.why ?? [];
  return why === undefined || protection?.isUnknown ? waiting : { state: "blocked", message: verbatim(why) };
}
