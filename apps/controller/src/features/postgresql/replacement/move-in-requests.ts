/** The requests that move a database in. Both nodes compare themselves with the source before a copy, and before a cutover. */
import type { CutoverPlan } from "@bulkhead/api";
import { type Refusal, render } from "@bulkhead/core/fleet";
import {
  judgeComparedCutover,
  mergedComparison,
  type NodeComparison,
  refuseDifferences,
  refuseUnchecked,
} from "@bulkhead/core/mscs";
import { askDatabase } from "../../nodes/ask-database.ts";
import { type Database, observe, type Sources } from "../database.ts";
import type { JobStarter, Request, Started } from "../jobs/job-starter.ts";
import { checkLock, checkPair, type Objection, objection, refusalOf } from "../jobs/refusals.ts";
import { followSteps } from "../jobs/stored-job.ts";
import { askFollowers, isSourceWritable } from "./cutover.ts";

type Options = Sources & { starter: JobStarter };

/** A node reads every database, and before a copy it also starts two scratch servers. */
const timeoutMs = 120_000;

function oldAgent({ live }: Sources, { nodes }: Database): string | undefined {
  return nodes.find((node) => live.get(node)?.agentLevel === 1);
}

function compare(
  sources: Sources,
  database: Database,
  before: "copy" | "cutover",
): Promise<NodeComparison[]> {
  const asking = database.nodes.map(async (node): Promise<NodeComparison> => {
    if (oldAgent(sources, { ...database, nodes: [node] }))
      return { node, comparison: null, error: "Its agent is too old. Update it." };
    const answer = await askDatabase(
      sources,
      { node, timeoutMs },
      { ask: "compare", ...database.target, before },
    );
    return answer.ok
      ? { node, comparison: answer.value, error: "" }
      : { node, comparison: null, error: answer.message };
  });
  return Promise.all(asking);
}

/** The node that has data of the pair's own. */
function holderOf(sources: Sources, database: Database): string | undefined {
  const instances = observe(sources, database)?.instances;
  return instances?.find(({ role, canBePromoted }) => role === "primary" || canBePromoted)?.node;
}

function checkNodes(sources: Sources, database: Database): Objection | null {
  if (!database.resource.follow) return objection("no-source");
  const old = oldAgent(sources, database);
  const unready = checkLock(sources, database) ?? checkPair(sources, database, database.nodes);
  return unready ?? (old === undefined ? null : objection("old-agent", old));
}

function checkOwnData(sources: Sources, database: Database): Objection | null {
  const holder = holderOf(sources, database);
  return holder === undefined ? null : objection("has-own-data", database, holder);
}

/** A plan's check is not enough: it may be old, and it only warns if it cannot run. */
async function checkSource(sources: Sources, database: Database): Promise<Objection | null> {
  const followers = await askFollowers(sources, database);
  if (followers.length > 0 && !isSourceWritable(followers)) return objection("source-down");
  const answers = await compare(sources, database, "copy");
  return refuseDifferences(database.id, answers) ?? refuseUnchecked(answers);
}

/** It also works while the database takes writes, so that a refusal need not cost its clients anything. */
export async function planFollow(
  sources: Sources,
  database: Database,
): Promise<null | { refusals: Refusal[] }> {
  const why = checkNodes(sources, database) ?? (await checkSource(sources, database));
  return why && { refusals: [refusalOf(database.id, "copied from its source", why)] };
}

export async function follow(options: Options, request: Request): Promise<Started> {
  const { database } = request;
  const checkState = (): Objection | null => checkNodes(options, database) ?? checkOwnData(options, database);
  const why = checkState() ?? (await checkSource(options, database));
  if (why) return await options.starter.refuse(request, why);
  return await options.starter.start(
    request,
    () =>
      checkState() ?? {
        work: "follow",
        title: `New copy of the source of ${database.id}`,
        wasOffline: observe(options, database)?.group.isOrderedOffline === true,
        steps: followSteps(database),
      },
  );
}

export async function planCutover(
  sources: Sources,
  database: Database,
): Promise<CutoverPlan | { refusals: Refusal[] }> {
  const refused = (why: Objection): { refusals: Refusal[] } => ({
    refusals: [refusalOf(database.id, "cut over", why)],
  });
  if (!database.resource.follow) return refused(objection("no-source"));
  const holder = holderOf(sources, database);
  if (holder !== undefined) return refused(objection("is-primary", holder));
  const answers = await compare(sources, database, "cutover");
  const unchecked = refuseUnchecked(answers);
  // After a disaster, one node may be all that is left.
  const hasNoAnswer = answers.every(({ comparison }) => comparison === null);
  if (unchecked && hasNoAnswer) return refused(unchecked);
  const { findings, settings, clients } = mergedComparison(answers);
  const { reason = "", fix = "" } = unchecked ? render(unchecked) : {};
  const missing = unchecked ? [{ isError: true, message: reason, fix }] : [];
  return { findings: [...findings, ...missing], settings, clients };
}

/** Clients wait from the moment that the source stops, so this asks each node each question only once. */
export async function cutOver(options: Options, request: Request, isSourceLost: boolean): Promise<Started> {
  const { database } = request;
  if (!database.resource.follow) return await options.starter.refuse(request, objection("no-source"));
  // The source's state is read last, because it must be recent.
  const comparisons = await compare(options, database, "cutover");
  const followers = await askFollowers(options, database);
  return await options.starter.start(request, () => {
    const unready = checkLock(options, database) ?? checkPair(options, database, []);
    if (unready) return unready;
    const holder = holderOf(options, database);
    if (holder !== undefined) return objection("is-primary", holder);
    const { id, nodes } = database;
    const verdict = judgeComparedCutover(followers, { id, nodes, isSourceLost, comparisons });
    if ("objection" in verdict) return verdict.objection;
    const { node } = verdict.follower;
    return (
      checkPair(options, database, [node]) ?? {
        work: "cutover",
        title: `Cutover of ${id}`,
        isSourceLost,
        steps: [["promote", node], ["protect"]],
      }
    );
  });
}
