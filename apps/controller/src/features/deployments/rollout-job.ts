/** Creates the job that rolls a deployment out. It has the deployment's ID, and one step per lane. */

import type { Baseline, WatchResult } from "@bulkhead/core/deployments";
import { getOwn } from "@bulkhead/core/fleet";
import { shortHash } from "@bulkhead/core/format";
import type { RestartProgress } from "@bulkhead/core/mscs";
import { clustersOfNode, type Plan } from "@bulkhead/core/plan";
import type { Db, DeploymentRow, JobRow, JobStepRow, Tx } from "@bulkhead/db";
import { type NewStep, newJob } from "../jobs/job-kind.ts";
import { type Lane, lanesOf } from "./waves.ts";

export interface Rollout {
  /** Includes the signed bundles. */
  deployment: DeploymentRow;
  plan: Plan;
  /** The previously active plan, or null if it is unknown. */
  former: Plan | null;
}

export interface StoredRollout extends Rollout {
  job: JobRow;
}

/** What an automatic rollback is for. */
export interface Restoration {
  /** The deployment that harmed the services. */
  of: string;
  cluster: string;
  /** The harmed port rules with their hosts, or the harmed groups. */
  services: { name: string; nodes: string[] }[];
}

/** The job's `input`. */
export interface RolloutInput {
  /** Whether a cluster is rolled back if one of its services stops working. */
  rollback: boolean;
  restores?: Restoration;
}

export const inputOf = ({ input }: JobRow): RolloutInput =>
  (input as RolloutInput | null) ?? { rollback: true };

export interface RollbackRequest {
  /** The ID that its deployment gets. */
  id: string;
  /** The plan under which the harmed service last worked. Null if it is unknown. */
  planId: string | null;
  attempts: number;
  /** Why it cannot be started. */
  problem: string | null;
}

/** Stored before a database's first server is restarted. */
/** Present once a pair's nodes have the policy, if its databases must load new settings. */
export interface LaneDatabases {
  /** The lane's result so far. */
  message: string | null;
  activity: string | null;
  /** By GROUP/RESOURCE. */
  restarts: Record<string, RestartProgress>;
}

/** Present once a cluster's hosts have the policy, if their application must restart. */
export interface LaneRestart {
  /** The ID that its job gets. */
  id: string;
  /** The lane's result so far. */
  state: "done" | "failed" | "refused";
  message: string | null;
  nodes: string[];
  /** The plan to which a rollback returns. Null if there is none with other settings. */
  planId: string | null;
  failedOn?: string;
}

/** A step's `data`. */
export interface LaneData {
  cluster: string | null;
  /** Stored before the first bundle is sent, because it cannot be observed again after a restart. */
  before?: Record<string, { generation: number; services: Record<string, Baseline> }>;
  services?: WatchResult[];
  databases?: LaneDatabases;
  restart?: LaneRestart;
  rollback?: RollbackRequest;
}

export const laneDataOf = ({ data }: JobStepRow): LaneData => data as LaneData;

/** Call it in the transaction that stores the deployment. */
export async function storeRollout(
  { jobs }: Pick<Tx, "jobs">,
  rollout: Rollout,
  options: { parentId?: string; input?: RolloutInput } = {},
): Promise<StoredRollout> {
  const { deployment, plan, former } = rollout;
  const { id, planHash, by, startedAt, nodes, followUps } = deployment;
  const names = nodes.map(({ node }) => node);
  const { releases, others } = lanesOf(plan, names, followUps);
  const steps = [releases ?? [], others].flat().map((lane) => stepOf(lane, former));
  const title = deployment.rollbackOf
    ? `Rollback of deployment ${shortHash(deployment.rollbackOf)}`
    : `Deployment ${shortHash(id)}`;
  const job = newJob({ id, kind: "deployment", subject: planHash, title, by, startedAt, steps, ...options });
  await jobs.put({ jobs: [job], steps: job.steps });
  return { ...rollout, job };
}

/** Reads a running deployment back from the database. */
export async function loadRollout(db: Pick<Db, "deployments" | "plans">, id: string): Promise<Rollout> {
  const [deployment] = await db.deployments.unfinished(id);
  // A foreign key protects the plans of deployments.
  const plan = deployment && (await db.plans.get(deployment.planId))?.report.plan;
  if (!deployment || !plan) throw new Error(`Deployment ${id} is not running, or its plan is missing.`);
  return { deployment, plan, former: null };
}

/** A node that leaves a cluster changes that cluster too. A witness is locked by name, because it may serve other pairs. */
function stepOf({ title, cluster, nodes }: Lane, former: Plan | null): NewStep {
  const left = nodes
    .map((node) => getOwn(former?.policies, node))
    .flatMap((policy) => (policy?.service === "witness" ? [] : clustersOfNode(policy)));
  const clusters = [...new Set(cluster === null ? left : [cluster, ...left])];
  return { name: title, clusters, nodes: [...nodes], data: { cluster } };
}
