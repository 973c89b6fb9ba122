/** The `intent`, `plans` and `deployments` parts of the API context. */
import { type ApiContext, type DeploymentView, readInBatches, type UndoRequest } from "@bulkhead/api";
import type { Db } from "@bulkhead/db";
import type { ChangeFeed } from "../../base/change-feed.ts";
import type { JobRunner } from "../jobs/job-runner.ts";
import { type Applier, applyPlan } from "./apply.ts";
import {
  createPlan,
  deployedFiles,
  emptyFleet,
  findDeployed,
  planView,
  validatedView,
} from "./planning/plans.ts";
import { readFleet } from "./planning/read-fleet.ts";
import { inThread } from "./planning/thread.ts";
import { ambiguousId } from "./refusals.ts";
import { planIdBefore, undoFile } from "./undo.ts";
import { deploymentView } from "./views.ts";

const liveEveryMs = 250;
/** The length of a UUID. */
const idLength = 36;

export interface DeployServiceOptions {
  db: Db;
  applier: Applier;
  runner: JobRunner;
  feed: ChangeFeed;
}

export function intentService({ applier }: DeployServiceOptions): ApiContext["intent"] {
  return {
    async current() {
      const { applied } = applier.fleetCache;
      return { yaml: applied?.row.yaml ?? emptyFleet, planHash: applied?.row.hash ?? null };
    },
    async parse(yaml) {
      const result = await readFleet(
        yaml,
        deployedFiles(applier.fleetCache, await findDeployed(applier, yaml)),
      );
      return result.ok ? result.intent : null;
    },
    format: (intent) => inThread("formatFleet", intent),
  };
}

export function plansService({ db, applier }: DeployServiceOptions): ApiContext["plans"] {
  return {
    async create(actor, { undoes, ...order }: UndoRequest) {
      const undo = undoes ? { revertsTo: await planIdBefore(db, undoes), keepsSecrets: true } : {};
      return await createPlan(applier, actor, { ...order, ...undo });
    },
    async get(id) {
      const row = await db.plans.get(id);
      if (!row) return null;
      const basePlanId = row.parentHash && (await db.deployments.planIdWithHash(row.parentHash));
      const view = await validatedView({ db, fleetCache: applier.fleetCache }, row);
      return { ...view, ...(basePlanId && { basePlanId }) };
    },
    async *list({ before }) {
      for await (const row of db.plans.list(before)) yield planView(row, applier.fleetCache);
    },
  };
}

export function deploymentsService(options: DeployServiceOptions): ApiContext["deployments"] {
  const { db, applier, runner } = options;
  return {
    async apply(actor, order) {
      const result = await applyPlan(applier, actor, order);
      if ("refusals" in result) return result;
      return await deploymentView(db, result, runner.get(result.id));
    },
    async get(prefix) {
      const ids =
        prefix.length === idLength ? [prefix] : await db.deployments.idsStartingWith(prefix.toLowerCase());
      if (ids.length > 1) return { refusals: [ambiguousId(prefix)] };
      const row = await db.deployments.get(ids[0] ?? prefix);
      return row ? await deploymentView(db, row, runner.get(row.id)) : null;
    },
    async undoFile(id) {
      const row = await db.deployments.get(id);
      return row && (await undoFile({ db, fleetCache: applier.fleetCache }, row));
    },
    list: ({ limit, before }) =>
      readInBatches<DeploymentView>({ limit, perQuery: 10 }, async (count, last) => {
        const rows = await db.deployments.list(count, last?.id ?? before);
        return await Promise.all(rows.map((row) => deploymentView(db, row, runner.get(row.id))));
      }),
    live: (id, signal) => liveDeployment(options, id, signal),
  };
}

/** Yields whenever the deployment changes, until it finishes. */
async function* liveDeployment(
  { db, feed, applier: { rollouts }, runner }: DeployServiceOptions,
  id: string,
  signal: AbortSignal,
) {
  let shown = "";
  let seen = -1;
  for await (const _ of feed.ticks(signal, liveEveryMs)) {
    if (rollouts.changes === seen) continue;
    seen = rollouts.changes;
    const row = await db.deployments.get(id);
    if (!row) return;
    const view = await deploymentView(db, row, runner.get(row.id));
    const text = JSON.stringify(view);
    if (text !== shown) yield view;
    shown = text;
    if (row.state !== "running") return;
  }
}
