/**
 * Decides how a pair gets data checksums with one interruption: the replica gets them, takes over, and then the former primary gets them.
 *
 * Each step follows from what the servers report now, so the work continues after a restart of the controller, a failover or a power cut.
 */
import type { FindingMessage } from "../../fixes/finding.ts";
import { defineMessages, getOwn, type Message, type Refusal, withPeriod } from "../../fleet/index.ts";
import { type DatabaseSituation, databaseObjection } from "./job-refusals.ts";
import type { DatabaseAnswer } from "./messages.ts";
import type { DatabaseOutcome, ServerAnswer } from "./restart.ts";

export interface ChecksumProgress {
  /** For each node, the start times of the servers that were asked to stop for it. */
  attempts: Record<string, number[]>;
  /** A primary has had checksums, so the announced move is over. */
  hasMoved: boolean;
}

export interface ChecksumFacts {
  id: string;
  /** Undefined while the pair has no primary, or an operation is running. */
  primary: ServerAnswer | undefined;
  replica: ServerAnswer | undefined;
  /** Null if the replica's node does not answer. */
  work: DatabaseAnswer<"checksums"> | null;
  /** Why the replica could not start again. */
  startError: string | null;
  /** Why the replica could not take over now. */
  obstacle: Refusal | null;
  /** The replica has every commit. */
  isReplicaReady: boolean;
}

type ChecksumStep =
  | { kind: "finish"; outcome: DatabaseOutcome }
  | { kind: "wait" | "busy"; activity: Message }
  | { kind: "enable"; node: string; startedAt: number; activity: Message }
  | { kind: "move"; to: string };

/** A replica that falls too far behind meanwhile is copied again, without checksums. That could repeat forever. */
const maxAttempts = 3;

const say = defineMessages({
  strict: () => ({
    message: "In strict mode, commits would wait for as long as a replica is stopped.",
    fix: "Remove strict from the fleet file until the job has finished.",
  }),

  unsteady: (id: string) => `Waiting until ${id} has a primary, and no operation is running.`,
  silent: (node: string, error: string | null) =>
    `Waiting for PostgreSQL on ${node}: ${withPeriod(error ?? "no status")}`,
  stopping: (node: string) => `Stopping the replica on ${node}.`,
  enabling: (node: string, percent: number | null) =>
    `Writing checksums on ${node}${percent === null ? "" : `: ${percent} %`}.`,
  "catching-up": (node: string) => `Waiting until the replica on ${node} has caught up.`,
  "cannot-move": (id: string, node: string, { message, cure }: Refusal) =>
    `Waiting until ${node} can take over ${id}. ${withPeriod(message)} ${cure}`,

  enabled: (id: string, primary: string) => `${id} has data checksums on both nodes, and runs on ${primary}.`,
  failed: (node: string, error: string) => `Checksums could not be enabled on ${node}: ${withPeriod(error)}`,
  unstartable: (node: string, error: string) =>
    `The replica on ${node} was not stopped, because it could not start again: ${withPeriod(error)}`,
  "not-kept": (node: string) =>
    `${node} still has no checksums after ${maxAttempts} attempts. It was interrupted each time, or fell so far behind that it was copied again.`,
  "moved-back": (id: string, node: string) =>
    `${id} is back on ${node}, which has no checksums yet. That takes another move.`,
});

/** The reasons beyond those against a restart. */
export function refuseChecksums({ database, live, isOutdated }: DatabaseSituation): FindingMessage | null {
  const outdated = database.nodes.find(isOutdated);
  if (outdated) return databaseObjection("old-agent", outdated);
  // The source need not log hint bits, without which a torn page would fail its checksum.
  if (!live?.primary) return databaseObjection("no-primary");
  return database.resource.strict ? say("strict") : null;
}

const halt = (message: Message): ChecksumStep => ({
  kind: "finish",
  outcome: { result: "blocked", message },
});
const wait = (activity: Message): ChecksumStep => ({ kind: "wait", activity });

export function nextChecksumStep(facts: ChecksumFacts, progress: ChecksumProgress): ChecksumStep {
  const { id, primary, replica, work, obstacle } = facts;
  if (!primary || !replica) return wait(say("unsteady", id));
  const { node } = replica;
  if (work?.isRunning) return { kind: "busy", activity: say("enabling", node, work.percent) };
  if (!primary.status?.isPrimary) return wait(say("silent", primary.node, primary.error));
  if (!replica.status || replica.status.isPrimary || !work) return wait(say("silent", node, replica.error));
  const { hasChecksums, startedAt, lagBytes } = replica.status;
  const catchingUp = wait(say("catching-up", node));
  if (!hasChecksums) {
    const earlier = (getOwn(progress.attempts, node) ?? []).filter((at) => at !== startedAt);
    // Until this job's first attempt is over, an error is that of an earlier job.
    if (earlier.length > 0 && work.error !== null) return halt(say("failed", node, work.error));
    if (earlier.length >= maxAttempts) return halt(say("not-kept", node));
    if (facts.startError !== null) return halt(say("unstartable", node, facts.startError));
    if (lagBytes === null) return catchingUp;
    return { kind: "enable", node, startedAt, activity: say("stopping", node) };
  }
  if (!primary.status.hasChecksums && progress.hasMoved) return halt(say("moved-back", id, primary.node));
  if (lagBytes === null || !facts.isReplicaReady) return catchingUp;
  if (primary.status.hasChecksums)
    return {
      kind: "finish",
      outcome: { result: "done", message: say("enabled", id, primary.node) },
    };
  return obstacle ? wait(say("cannot-move", id, node, obstacle)) : { kind: "move", to: node };
}

/** The progress to store before `step` is carried out. */
export function advanceChecksums(
  { attempts, hasMoved }: ChecksumProgress,
  { primary }: ChecksumFacts,
  step: ChecksumStep,
): ChecksumProgress {
  const added = step.kind === "enable" && {
    [step.node]: [...new Set([...(getOwn(attempts, step.node) ?? []), step.startedAt])],
  };
  return {
    attempts: { ...attempts, ...added },
    hasMoved: hasMoved || primary?.status?.hasChecksums === true,
  };
}
