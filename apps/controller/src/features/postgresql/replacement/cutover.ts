/** Judges a cutover by what both nodes see of the source, and promotes the chosen node. */
import { defineMessages, render, verbatim } from "@bulkhead/core/fleet";
import { type Follower, followersOf, judgeCutover } from "@bulkhead/core/mscs";
import { askDatabase } from "../../nodes/ask-database.ts";
import { type Database, observe, type Sources } from "../database.ts";
import { ask, interruptibly, type Progress, type Step } from "../jobs/step-runner.ts";
import { inputOf } from "../jobs/stored-job.ts";
import { notReporting, untilServing } from "./pair-steps.ts";

const sourceTimeoutMs = 10_000;
/** The judgment that accepted the job holds for this long, which saves the usual cutover a second round of requests. */
const judgedMs = 2_000;
const resendMs = 10_000;

const say = defineMessages({
  promoting: (node: string) => `Waiting for ${node} to become the primary.`,
  "not-following": (node: string) => `${node} does not report its copy of the source.`,
  overtaken: (node: string, other: string) => `${other} has received more of the source's WAL than ${node}.`,
});

/** The nodes that have a running copy of the source. */
export async function askFollowers(sources: Sources, { nodes, target }: Database): Promise<Follower[]> {
  const asking = nodes.map(async (node): Promise<Follower[]> => {
    const request = { ask: "source", ...target } as const;
    const answer = await askDatabase(sources, { node, timeoutMs: sourceTimeoutMs }, request);
    return answer.ok ? [{ ...answer.value, node }] : [];
  });
  return (await Promise.all(asking)).flat();
}

export const isSourceWritable = (followers: readonly Follower[]): boolean =>
  followers.some(({ hosts }) => hosts.some(({ state }) => state === "writable"));

/** Never turns to the other node, because an earlier request may still reach the chosen one. */
export async function promote(step: Step): Promise<Progress> {
  const { sources, database, node, job, isResumed, sent } = step;
  const { clock } = sources;
  const promoting: Progress = { state: "waiting", message: say("promoting", node) };
  const isJudged = !isResumed && sent === null && clock.nowMs() - job.row.startedAt <= judgedMs;
  if (!isJudged) {
    const live = observe(sources, database);
    if (!live) return notReporting(database);
    if (live.instances.some(({ role, canBePromoted }) => role === "primary" || canBePromoted))
      return untilServing(database, live);
    if (sent?.error === null && clock.monotonicMs() - sent.atMs < resendMs) return promoting;
    if (!followersOf(live.group).some((one) => one.node === node))
      return { state: "blocked", message: say("not-following", node) };
    const objection = await judgeAgain(step);
    if (objection) return objection;
  }
  const answer = await ask(step, node, { ask: "cutOver", ...database.target });
  step.sent = { atMs: clock.monotonicMs(), error: answer.ok ? null : verbatim(answer.message) };
  return step.sent.error ? { state: "blocked", message: step.sent.error } : promoting;
}

/** The source may have started again since the job was accepted. */
async function judgeAgain(step: Step): Promise<Progress | null> {
  const { sources, database, node, job } = step;
  const followers = await interruptibly(step, askFollowers(sources, database));
  const isWritable = isSourceWritable(followers);
  if (!isWritable && !followers.some((one) => one.node === node))
    return { state: "blocked", message: say("not-following", node) };
  const nodes = [...new Set([node, ...database.nodes])];
  const verdict = judgeCutover(followers, { nodes, isSourceLost: inputOf(job.row).isSourceLost === true });
  if ("objection" in verdict)
    return { state: isWritable ? "failed" : "blocked", message: verbatim(render(verdict.objection).reason) };
  const best = verdict.follower.node;
  return best === node ? null : { state: "failed", message: say("overtaken", node, best) };
}
