/** The requests that move a database in. Both nodes compare themselves with the source before a copy, and before a cutover. */

import type { CutoverPlan } from "@bulkhead/api";
import { type Refusal, render } from "@bulkhead/core/fleet";
import {
  type Database,
  databaseObjection,
  type Follower,
  isSourceWritable,
  judgeComparedCutover,
  mergedComparison,
  type NodeComparison,
  refuseDifferences,
  refuseFollow,
  refuseLocked,
  refuseUnchecked,
  refuseUnlessFollowing,
  refuseUnready,
} from "@bulkhead/core/mscs";
import { type Finding, type FindingMessage, publishFinding } from "@bulkhead/core/problems";
import { askDatabase } from "../../nodes/ask-database.ts";
import { observe } from "../catalog.ts";
import { type PostgresqlContext, situationOf } from "../context.ts";
import { type JobRequest, type JobStarter, refusalsOf, type Started } from "../jobs/job-starter.ts";
import { followSteps } from "../jobs/stored-job.ts";

const sourceTimeoutMs = 10_000;
/** A node reads every database, and before a copy it also starts two scratch servers. */
const timeoutMs = 120_000;

/** The nodes that have a running copy of the source. */
export async function askFollowers(
  context: PostgresqlContext,
  { nodes, target }: Database,
): Promise<Follower[]> {
  const asking = nodes.map(async (node): Promise<Follower[]> => {
    const request = { ask: "source", ...target } as const;
    const answer = await askDatabase(context, { node, timeoutMs: sourceTimeoutMs }, request);
    return answer.ok ? [{ ...answer.value, node }] : [];
  });
  return (await Promise.all(asking)).flat();
}

function compare(
  context: PostgresqlContext,
  database: Database,
  before: "copy" | "cutover",
): Promise<NodeComparison[]> {
  const asking = database.nodes.map(async (node): Promise<NodeComparison> => {
    const answer = await askDatabase(
      context,
      { node, timeoutMs },
      { ask: "compare", ...database.target, before },
    );
    return answer.ok
      ? { node, comparison: answer.value, error: "" }
      : { node, comparison: null, error: answer.message };
  });
  return Promise.all(asking);
}

/** A plan's check is not enough: it may be old, and it only warns if it cannot run. */
async function checkSource(context: PostgresqlContext, database: Database): Promise<FindingMessage | null> {
  const followers = await askFollowers(context, database);
  if (followers.length > 0 && !isSourceWritable(followers)) return databaseObjection("source-down");
  const answers = await compare(context, database, "copy");
  return refuseDifferences(database.id, answers) ?? refuseUnchecked(answers);
}

export async function planFollow(
  context: PostgresqlContext,
  database: Database,
): Promise<null | { refusals: Refusal[] }> {
  const why =
    refuseFollow(situationOf(context, database), { isPlan: true }) ?? (await checkSource(context, database));
  return why && refusalsOf({ database, verb: "follow" }, why);
}

export async function follow(
  context: PostgresqlContext & { starter: JobStarter },
  request: JobRequest,
): Promise<Started> {
  const { database } = request;
  const checkState = (): FindingMessage | null =>
    refuseFollow(situationOf(context, database), { isPlan: false });
  const why = checkState() ?? (await checkSource(context, database));
  if (why) return await context.starter.refuse(request, why);
  return await context.starter.start(
    request,
    () =>
      checkState() ?? {
        work: "follow",
        title: `New copy of the source of ${database.id}`,
        wasOffline: observe(context, database)?.group.isOrderedOffline === true,
        steps: followSteps(database),
      },
  );
}

export async function planCutover(
  context: PostgresqlContext,
  database: Database,
): Promise<CutoverPlan | { refusals: Refusal[] }> {
  const refused = (why: FindingMessage) => refusalsOf({ database, verb: "cutover" }, why);
  const notFollowing = refuseUnlessFollowing(situationOf(context, database));
  if (notFollowing) return refused(notFollowing);
  const answers = await compare(context, database, "cutover");
  const unchecked = refuseUnchecked(answers);
  // After a disaster, one node may be all that is left.
  const hasNoAnswer = answers.every(({ comparison }) => comparison === null);
  if (unchecked && hasNoAnswer) return refused(unchecked);
  const { findings, settings, clients } = mergedComparison(answers);
  const missing: Finding[] = unchecked ? [{ severity: "error", ...render(unchecked) }] : [];
  return { findings: [...findings, ...missing].map(publishFinding), settings, clients };
}

/** Clients wait from the moment that the source stops, so this asks each node each question only once. */
export async function cutOver(
  context: PostgresqlContext & { starter: JobStarter },
  request: JobRequest,
  isSourceLost: boolean,
): Promise<Started> {
  const { database } = request;
  if (!database.resource.follow) return await context.starter.refuse(request, databaseObjection("no-source"));
  // The source's state is read last, because it must be recent.
  const comparisons = await compare(context, database, "cutover");
  const followers = await askFollowers(context, database);
  return await context.starter.start(request, () => {
    const situation = situationOf(context, database);
    const why = refuseLocked(situation) ?? refuseUnready(situation, []) ?? refuseUnlessFollowing(situation);
    if (why) return why;
    const { id, nodes } = database;
    const verdict = judgeComparedCutover(followers, { id, nodes, isSourceLost, comparisons });
    if ("objection" in verdict) return verdict.objection;
    const { node } = verdict.follower;
    return (
      refuseUnready(situation, [node]) ?? {
        work: "cutover",
        title: `Cutover of ${id}`,
        isSourceLost,
        steps: [["promote", node], ["protect"]],
      }
    );
  });
}
