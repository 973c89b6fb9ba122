/** The end of a pair's lane: its databases load their new settings, and restart if they must. The feature `postgresql` does that. */
import type { WatchResult } from "@bulkhead/core/deployments";
import { getOwn, isSameJson, type Message, paragraph, render, verbatim } from "@bulkhead/core/fleet";
import {
  type DatabaseOutcome,
  type DeclaredChange,
  declaredChanges,
  declaredDatabases,
  type MscsPolicy,
  type RestartProgress,
} from "@bulkhead/core/mscs";
import type { JobStepRow } from "@bulkhead/db";
import type { Job } from "../jobs/job-kind.ts";
import type { LaneResult } from "./lane-run.ts";
import { issuedPolicy, type ProgressSources } from "./node-progress.ts";
import { type LaneDatabases, laneDataOf, type Rollout } from "./rollout-job.ts";

export interface SettingsChange {
  pair: MscsPolicy;
  change: DeclaredChange;
  /** The group worked with the new policy, before its database had to load it. */
  wasWorking: boolean;
}

export interface DatabaseWork {
  job: Job;
  /** What an earlier attempt has stored. */
  progress: RestartProgress | undefined;
  save(change: { activity?: Message; progress?: RestartProgress }): Promise<void>;
}

export type ApplySettings = (change: SettingsChange, work: DatabaseWork) => Promise<DatabaseOutcome>;

interface Lane extends ProgressSources, Rollout {
  job: Job;
  step: JobStepRow;
  applySettings: ApplySettings;
}

/** The result of a lane whose nodes had their policy before the controller restarted. Watching them again could mistake the move for harm. */
export function storedResult(step: JobStepRow): LaneResult | null {
  const { databases, restart, services = [] } = laneDataOf(step);
  const stored = databases ?? restart;
  if (!stored) return null;
  return {
    state: restart?.state ?? "done",
    services,
    ...(stored.message !== null && { message: verbatim(stored.message) }),
  };
}

export async function withDatabases(lane: Lane, ended: LaneResult): Promise<LaneResult> {
  const { job, step, db } = lane;
  const changed = ended.state === "done" ? await changedDatabases(lane) : null;
  if (!changed) return ended;
  const { pair, changes, node, generation } = changed;
  const { services } = ended;
  const initial = { message: ended.message ? render(ended.message) : null, activity: null, restarts: {} };
  const stored = (): LaneDatabases => laneDataOf(step).databases ?? initial;
  const notes: Message[] = ended.message ? [ended.message] : [];
  for (const change of changes) {
    const { name } = change.group;
    const key = `${name}/${change.resource.name}`;
    const save: DatabaseWork["save"] = ({ activity, progress }) => {
      const databases = {
        ...stored(),
        ...(activity && { activity: render(activity) }),
        ...(progress && { restarts: { ...stored().restarts, [key]: progress } }),
      };
      return job.updateStep(step, { data: { ...laneDataOf(step), services, databases } });
    };
    const wasWorking = services.some((one) => one.name === name && one.result === "working");
    const progress = getOwn(stored().restarts, key);
    const outcome = await lane.applySettings({ pair, change, wasWorking }, { job, progress, save });
    if (outcome.result === "done") {
      if (outcome.message) notes.push(outcome.message);
      continue;
    }
    const failure: WatchResult = {
      cluster: pair.cluster,
      name,
      previous: name,
      nodes: [],
      result: outcome.result === "harmed" ? "harmed" : "unverified",
      text: render(outcome.message),
      log: [],
      isFailure: true,
      isNotable: true,
    };
    return {
      state: "failed",
      message: paragraph(outcome.message, ...notes),
      services: [...services.filter((one) => one.name !== name), failure],
      ...(outcome.result === "harmed" && { lastGoodPlanId: await db.deployments.planIdOf(node, generation) }),
    };
  }
  return { ...ended, ...(notes.length > 0 && { message: paragraph(...notes) }) };
}

interface Changed {
  pair: MscsPolicy;
  changes: DeclaredChange[];
  /** The first node to get the policy, and the generation that it ran before. */
  node: string;
  generation: number;
}

/** A new database starts with its settings, and a new source needs no reload. */
async function changedDatabases(lane: Lane): Promise<Changed | null> {
  const { step, plan, former } = lane;
  for (const [node, { generation }] of Object.entries(laneDataOf(step).before ?? {})) {
    const policy = getOwn(plan.policies, node);
    if (policy?.service !== "mscs") continue;
    const pair = policy.mscs;
    if (declaredDatabases(pair).length === 0) return null;
    const old = (await issuedPolicy(lane, node, generation)) ?? getOwn(former?.policies, node);
    const changes = declaredChanges(old?.service === "mscs" ? old.mscs : undefined, pair).filter(
      ({ before, names, clients }) => before && (names.length > 0 || !isSameJson(before.clients, clients)),
    );
    if (changes.length > 0) return { pair, changes, node, generation };
  }
  return null;
}
