/** Runs deployments as jobs. Released nodes go first, then the lanes of all clusters and pairs run independently of each other. */

import { randomUUID } from "node:crypto";
import type { AuditEvent } from "@bulkhead/core/audit";
import { getOwn, render, verbatim } from "@bulkhead/core/fleet";
import { type NodePolicy, needsReleaseOf } from "@bulkhead/core/plan";
import { sayRestart } from "@bulkhead/core/releases";
import type { Db, JobRow, JobStepRow } from "@bulkhead/db";
import { systemEvent } from "../../base/audit-events.ts";
import type { ChangeFeed } from "../../base/change-feed.ts";
import {
  type CancelRefusal,
  type Conclusion,
  type FinalState,
  hasFailed,
  ignoreCancel,
  isUnfinished,
  type Job,
  type JobKind,
  type StepResult,
  type StepStatus,
} from "../jobs/job-kind.ts";
import type { JobRunner } from "../jobs/job-runner.ts";
import type { AgentHub, BundleResult } from "../nodes/links/hub.ts";
import type { NewestBundles } from "../nodes/newest-bundles.ts";
import { Delivery } from "./delivery.ts";
import { type StartRestart, withApplication } from "./lane-application.ts";
import { type ApplySettings, storedResult, withDatabases } from "./lane-databases.ts";
import { type LaneResult, LaneRun, type LaneServices, reconnectWithinMs } from "./lane-run.ts";
import { say } from "./messages.ts";
import { acceptedPolicy } from "./node-progress.ts";
import { inputOf, laneDataOf, loadRollout, type Rollout, type StoredRollout } from "./rollout-job.ts";
import { outcomeOf, resultOf } from "./views.ts";
import { releasesTitle } from "./waves.ts";

export interface RolloutOptions extends LaneServices {
  db: Pick<Db, "change" | "deployments" | "plans">;
  bundles: NewestBundles;
  runner: JobRunner;
  hub: Pick<AgentHub, "pushBundle" | "isOnline">;
  feed: ChangeFeed;
  /** Starts the rollback that is stored in the step. */
  startRollback(job: Job, step: JobStepRow): Promise<void>;
}

export class Rollouts implements JobKind {
  readonly name = "deployment";
  readonly locking = "up-front";
  readonly cancelEffect =
    "No more nodes are sent the new policy. Nodes that already have it keep it, and the change stays in the fleet file.";
  /** Set by the feature `databases`, before any job runs. */
  applySettings: ApplySettings = async () => ({ result: "done" });
  /** Set by the feature `restarts`, before any job runs. */
  startRestart: StartRestart = async () => {};
  readonly #options: RolloutOptions;
  readonly #delivery: Delivery;
  /** By job ID. */
  readonly #rollouts = new Map<string, Rollout>();
  readonly #lanes = new WeakMap<JobStepRow, LaneRun>();
  readonly #runningLanes = new Set<LaneRun>();
  #deliveries = 0;
  #deliveredMs = Number.NEGATIVE_INFINITY;

  constructor(options: RolloutOptions) {
    this.#options = options;
    const onChange = () => {
      this.#deliveredMs = options.clock.monotonicMs();
      this.#deliveries += 1;
      options.feed.notify();
    };
    this.#delivery = new Delivery({ ...options, onChange });
  }

  /** Call it after the commit, in the order in which the bundles were built. Resolves once the job has started. */
  async start({ job, ...rollout }: StoredRollout): Promise<void> {
    const { fleetCache, bundles, runner } = this.#options;
    try {
      await fleetCache.refresh();
    } finally {
      // The deployment is committed, so it must run in any case.
      bundles.put(rollout.deployment);
      this.#rollouts.set(job.id, rollout);
      runner.start(job);
    }
  }

  async run(job: Job, isResumed: boolean): Promise<void> {
    const { db, clock, runner } = this.#options;
    const { id, steps } = job.row;
    const known = this.#rollouts.get(id);
    const rollout =
      known && !isResumed ? known : { ...(await loadRollout(db, id)), former: known?.former ?? null };
    this.#rollouts.set(id, rollout);
    const connectBy = clock.monotonicMs() + (isResumed ? reconnectWithinMs : 0);
    const runLane = (step: JobStepRow) =>
      this.#runLane(job, step, { ...rollout, connectMs: Math.max(0, connectBy - clock.monotonicMs()) });
    const releases = steps.filter(({ name }) => name === releasesTitle);
    await job.runSteps(releases, runLane);
    const unreleased = releases.filter(hasFailed).flatMap(({ nodes }) => nodes);
    const held = await Promise.all(unreleased.map((node) => acceptedPolicy(this.#options, node)));
    const isSafe = ({ nodes }: JobStepRow): boolean =>
      nodes
        .flatMap((node) => getOwn(rollout.plan.policies, node) ?? [])
        .every((wanted) => !held.some((policy) => needsReleaseOf(wanted, policy)));
    await job.runSteps(steps.filter(isSafe), runLane).catch(ignoreCancel);
    // The result must say whether the services work again.
    const rollbacks = steps.flatMap((step) => laneDataOf(step).rollback?.id ?? []);
    await job.until(() => rollbacks.every((each) => runner.get(each)?.row.state !== "running"), {
      ignoresCancel: true,
    });
  }

  async #runLane(job: Job, step: JobStepRow, rollout: Rollout & { connectMs: number }): Promise<StepResult> {
    if (!laneDataOf(step).rollback) {
      const sent = storedResult(step) ?? (await this.#rollOut(job, step, rollout));
      const { applySettings, startRestart } = this;
      const lane = { ...this.#options, ...rollout, job, step, applySettings, startRestart };
      const ended = await withApplication(lane, await withDatabases(lane, sent));
      const { lastGoodPlanId: planId, services, ...result } = ended;
      const data = { ...laneDataOf(step), services };
      if (planId === undefined || !inputOf(job.row).rollback) return { ...result, data };
      const rollback = { id: randomUUID(), planId, attempts: 0, problem: null };
      await job.updateStep(step, { message: result.message ?? verbatim(""), data: { ...data, rollback } });
    }
    // The step still holds its lock, so no queued deployment can spread the change in the meantime.
    await this.#options.startRollback(job, step);
    return { state: "failed" };
  }

  async #rollOut(job: Job, step: JobStepRow, rollout: Rollout & { connectMs: number }): Promise<LaneResult> {
    const { id } = job.row;
    const lane = new LaneRun({
      ...this.#options,
      ...rollout,
      job,
      step,
      delivery: this.#delivery,
      successorOf: (nodes) => this.#successorOf(id, nodes),
      overtakenBy: this.#jobsAfter(id)
        .flatMap((row) => inputOf(row).restores ?? [])
        .find(({ cluster }) => step.clusters.includes(cluster)),
    });
    this.#lanes.set(step, lane);
    this.#runningLanes.add(lane);
    return await lane.run().finally(() => this.#runningLanes.delete(lane));
  }

  cancelRefusal({ row }: Job): CancelRefusal | null {
    const isRollingBack =
      row.steps.some((step) => laneDataOf(step).rollback) && !row.steps.some(isUnfinished);
    return inputOf(row).restores || isRollingBack ? say("rollback-running") : null;
  }

  status(_job: Job, step: JobStepRow): StepStatus | null {
    const activity = laneDataOf(step).databases?.activity;
    if (activity) return { text: verbatim(activity) };
    const restart = this.#options.runner.get(laneDataOf(step).restart?.id ?? "");
    const host = restart?.row.steps.find(({ state }) => state === "running");
    const status = host && restart?.statusOf(host);
    if (host && status) return { ...status, text: sayRestart("step", host.name, render(status.text)) };
    const lane = this.#lanes.get(step);
    return lane ? { text: lane.status } : null;
  }

  stepEvent({ row }: Job, step: JobStepRow) {
    if (step.state !== "failed" && step.state !== "refused") return null;
    const detail = { message: render(say("lane", step)) };
    return this.#event(row.id, { action: "deployment.halt", outcome: step.state, detail });
  }

  async conclude({ row }: Job, jobState: FinalState): Promise<Conclusion> {
    const { db, clock } = this.#options;
    const isRefused = row.steps.some(({ state }) => state === "refused");
    const state = jobState === "done" ? "done" : isRefused && jobState === "failed" ? "refused" : "failed";
    const ids = row.steps.flatMap((step) => laneDataOf(step).rollback?.id ?? []);
    const rollbacks = (await Promise.all(ids.map((id) => db.deployments.get(id)))).filter(
      (each) => each !== null,
    );
    const nodes = (await db.deployments.get(row.id))?.nodes ?? [];
    const message = resultOf({ ...row, state: jobState }, nodes, rollbacks);
    const why = message && render(message);
    const outcome = outcomeOf(row.steps, rollbacks);
    this.#rollouts.delete(row.id);
    return {
      message,
      record: {
        event: this.#event(row.id, { action: "deployment.finish", outcome: state, detail: { why } }),
        write: (tx) => tx.deployments.finish(row.id, { state, why, outcome, at: clock.nowMs() }),
      },
    };
  }

  /** Called by the hub whenever a node accepts or refuses a bundle. */
  onBundleResult(result: BundleResult): Promise<void> {
    return this.#delivery.onResponse(result);
  }

  /** Called by the hub with every report that shows a change. */
  onStatus(node: string): void {
    for (const lane of this.#runningLanes) lane.onStatus(node);
  }

  /** Increases whenever the state of a deployment or of one of its nodes may have changed. */
  get changes(): number {
    return this.#deliveries + this.#options.runner.changes;
  }

  /** A lane with this node is running or queued. */
  isUnderWay(node: string): boolean {
    return this.#jobs().some(({ row }) =>
      row.steps.some((step) => isUnfinished(step) && step.nodes.includes(node)),
    );
  }

  /** What the oldest running deployment of a cluster or pair is waiting for. */
  stepOf(cluster: string): string | undefined {
    for (const { row, isHeld } of this.#jobs()) {
      const step = row.steps.find((one) => isUnfinished(one) && one.clusters.includes(cluster));
      if (step && !isHeld) return render(this.#lanes.get(step)?.status ?? say("starting"));
    }
    return undefined;
  }

  /** A bundle was sent, accepted or refused within the last second. */
  isBusy(): boolean {
    return this.#options.clock.monotonicMs() - this.#deliveredMs < 1_000;
  }

  /** The nodes of all running deployments, each with its policy from before the oldest of them. */
  get changing(): ReadonlyMap<string, NodePolicy | null> {
    return new Map(
      this.#jobs()
        .filter(({ isHeld }) => !isHeld)
        .toReversed()
        .flatMap(({ row }) => {
          const former = this.#rollouts.get(row.id)?.former;
          const nodes = row.steps.flatMap((step) => step.nodes);
          return nodes.map((node) => [node, getOwn(former?.policies, node) ?? null] as const);
        }),
    );
  }

  #jobs(): Job[] {
    return this.#options.runner.running(this.name);
  }

  #jobsAfter(id: string): JobRow[] {
    const rows = this.#jobs().map(({ row }) => row);
    return rows.slice(rows.findIndex((row) => row.id === id) + 1);
  }

  #successorOf(id: string, nodes: readonly string[]): string | null {
    const later = this.#jobsAfter(id).flatMap((row) => this.#rollouts.get(row.id)?.deployment ?? []);
    const successor = later.find(({ nodes: rows, followUps }) =>
      rows.some(({ node }) => nodes.includes(node) && !followUps.includes(node)),
    );
    return successor?.id ?? null;
  }

  #event(id: string, result: Pick<AuditEvent, "action" | "outcome" | "detail">): AuditEvent {
    const at = this.#options.clock.nowMs();
    return systemEvent({ at, object: { kind: "deployment", name: id }, ...result });
  }
}
