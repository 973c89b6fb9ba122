/** One step of a key rotation: changes the stored keys, deploys them to the hosts, and waits until every host has confirmed. */
import { randomUUID } from "node:crypto";
import type { AuditEvent } from "@bulkhead/core/audit";
import { backoffMs, isSameJson, type Message, render } from "@bulkhead/core/fleet";
import type { JobStepRow } from "@bulkhead/db";
import { systemEvent } from "../../base/audit-events.ts";
import { wlbsPolicyOf } from "../../base/plan-clusters.ts";
import { type Applier, bundlesFor } from "../deployments/apply.ts";
import { storeRollout } from "../deployments/rollout-job.ts";
import { queueOf } from "../deployments/views.ts";
import type { Job, StepResult } from "../jobs/job-kind.ts";
import type { JobRunner } from "../jobs/job-runner.ts";
import { jobMessage } from "../jobs/messages.ts";
import { blockedReason, type HostProgress, isBehind, mayRetry, unconfirmedHosts } from "./host-progress.ts";
import { say } from "./messages.ts";
import { keyIdOf, keyIdsIn, progressOf, type StepProgress } from "./rotation-job.ts";

/** A bundle that was refused, not confirmed or held back by a halted wave is issued again, with exponential backoff. */
const retryBackoff = { firstMs: 30_000, maxMs: 600_000 };

export interface RotationOptions {
  applier: Applier;
  runner: JobRunner;
  isOnline(node: string): boolean;
}

export class RotationStep {
  readonly #options: RotationOptions;
  readonly #job: Job;
  readonly #step: JobStepRow;
  readonly #cluster: string;
  #retries = 0;
  /** Monotonic. The first retry after a restart is immediate. */
  #retryAtMs = 0;
  /** When the step's bundles were last seen queued behind another job. */
  #queuedAt = 0;
  /** The blocking hosts that were last written to the audit log. */
  #audited = "";

  constructor(options: RotationOptions, job: Job, step: JobStepRow) {
    this.#options = options;
    this.#job = job;
    this.#step = step;
    this.#cluster = job.row.subject;
  }

  async run(): Promise<StepResult> {
    const { clusterSecrets, bundleMutex } = this.#options.applier;
    const keyId = keyIdOf(this.#job.row);
    // Possible if only the database was restored.
    if (Math.max(...clusterSecrets.heartbeatKeyIds(this.#cluster)) !== keyId)
      return { state: "failed", message: say("key-replaced", keyId) };
    // No plan may become active between checking the hosts and issuing their bundles, which would carry it past its canary.
    await this.#job.until(() => bundleMutex.run(() => this.#advance()));
    return { state: "done" };
  }

  retryNow(): void {
    [this.#retries, this.#retryAtMs] = [0, 0];
  }

  get progress(): StepProgress {
    return progressOf(this.#job.row, this.#step);
  }

  /** The hosts that have not confirmed, why they block the step, and the other job that it is queued behind. */
  status(): { waitingFor: string[]; why: Message | null; queue: Message | null } {
    const { applier, runner } = this.#options;
    const { progress } = this;
    const now = applier.clock.nowMs();
    const waiting = unconfirmedHosts(hostsOf(this.#options, this.#cluster), progress);
    if (this.#job.isHeld) return { waitingFor: [], why: jobMessage("held", this.#job.row.id), queue: null };
    const isQueued = waiting.some(
      ({ node }) => queueOf(runner.get(applier.bundles.of(node)?.deploymentId ?? ""))?.isQueued,
    );
    // Clients treat `why` as a failure, so time in the queue does not count against the hosts.
    if (isQueued) this.#queuedAt = now;
    const why = blockedReason(waiting, { ...progress, since: Math.max(progress.since, this.#queuedAt) }, now);
    const holder = isQueued ? this.#lockHolder() : null;
    // Briefly waiting for the previous step's deployment is normal.
    const queue = holder && holder.parentId !== this.#job.row.id ? jobMessage("queued", holder) : null;
    return { waitingFor: waiting.map(({ node }) => node), why, queue };
  }

  /** Resolves to true once every host has confirmed. */
  async #advance(): Promise<boolean> {
    const hosts = hostsOf(this.#options, this.#cluster);
    if (this.progress.generations === null) await this.#begin(hosts);
    else {
      const waiting = unconfirmedHosts(hosts, this.progress);
      if (waiting.length === 0) return true;
      await this.#retry(waiting.filter((host) => mayRetry(host, this.progress)));
    }
    await this.#auditIfBlocked();
    return false;
  }

  async #begin(hosts: readonly HostProgress[]): Promise<void> {
    const { clusterSecrets } = this.#options.applier;
    const current = clusterSecrets.heartbeatKeyIds(this.#cluster);
    const wanted = keyIdsIn(this.progress.phase, keyIdOf(this.#job.row), current);
    if (!isSameJson(wanted, current)) {
      // A pending bundle has the previous keys, so accepting it later would falsely confirm this step.
      if (hosts.some(isBehind)) return;
      await clusterSecrets.keepHeartbeatKeys(this.#cluster, wanted);
    }
    // A pending bundle may belong to a halted deployment, whose change must not be sent.
    await this.#deploy(hosts.filter((host) => !isBehind(host)));
  }

  async #retry(hosts: readonly HostProgress[]): Promise<void> {
    const isDue = this.#options.applier.clock.monotonicMs() >= this.#retryAtMs;
    if (hosts.length === 0 || !isDue || this.#lockHolder() !== null) return;
    this.#retries += 1;
    await this.#deploy(hosts);
  }

  /** Sends these hosts the active plan with the current keys, as a child job. */
  async #deploy(hosts: readonly HostProgress[]): Promise<void> {
    const { applier } = this.#options;
    const { phase, generations: earlier } = this.progress;
    const generations = hosts.length === 0 ? {} : await this.#issue(hosts.map(({ node }) => node));
    this.#retryAtMs = applier.clock.monotonicMs() + backoffMs(this.#retries, retryBackoff);
    await this.#job.updateStep(this.#step, { data: { phase, generations: { ...earlier, ...generations } } });
  }

  async #issue(nodes: readonly string[]): Promise<Record<string, number>> {
    const { applier } = this.#options;
    const { row } = this.#job;
    await applier.fleetCache.refresh();
    const { applied } = applier.fleetCache;
    if (!applied) throw new Error("There is no active plan.");
    const { plan } = applied;
    const bundles = await bundlesFor(applier, plan, (node) => nodes.includes(node));
    const at = applier.clock.nowMs();
    const ids = { planId: applied.row.id, planHash: applied.row.hash, deploymentId: randomUUID() };
    const { rollout, generations } = await applier.db.change(async (tx) => {
      const signed = await bundles.sign(tx, at);
      const deployment = await tx.intent.reissue({
        ...ids,
        by: `${row.by} (heartbeat key)`,
        summary: `${this.#cluster}: rotate the heartbeat key`,
        at,
        nodes: signed,
      });
      if ("refusal" in deployment) throw new Error(deployment.refusal.message);
      const generations = Object.fromEntries(signed.map(({ node, generation }) => [node, generation]));
      tx.audit.append(this.#event("done", { keyId: keyIdOf(row), generations }));
      return {
        rollout: await storeRollout(tx, { deployment, plan, former: plan }, { parentId: row.id }),
        generations,
      };
    });
    await applier.rollouts.start(rollout);
    return generations;
  }

  async #auditIfBlocked(): Promise<void> {
    const { waitingFor, why } = this.status();
    const blocking = why === null ? "" : waitingFor.join();
    if (why !== null && blocking !== this.#audited)
      await this.#options.applier.db.audit.append(this.#event("failed", { waitingFor, why: render(why) }));
    this.#audited = blocking;
  }

  #lockHolder() {
    return this.#options.runner.lockHolder({ clusters: [this.#cluster], nodes: [] });
  }

  #event(outcome: "done" | "failed", detail: Record<string, unknown>): AuditEvent {
    const event = rotationEvent(this.#cluster, this.#options.applier.clock.nowMs());
    return systemEvent({ ...event, outcome, detail: { step: this.progress.phase, ...detail } });
  }
}

export function rotationEvent(cluster: string, at: number): Pick<AuditEvent, "at" | "action" | "object"> {
  return { at, action: "clusters.rotate-key", object: { kind: "wlbs-cluster", name: cluster } };
}

/** The cluster's hosts in the active plan. None if the cluster has been removed. */
export function hostsOf({ applier, isOnline }: RotationOptions, cluster: string): HostProgress[] {
  return (wlbsPolicyOf(applier.fleetCache, cluster)?.hosts ?? []).map(({ node }) => {
    const row = applier.fleetCache.node(node);
    return {
      node,
      isOnline: isOnline(node),
      applied: applier.reportedGeneration(node) ?? row?.appliedGeneration ?? 0,
      desired: row?.desiredGeneration ?? 0,
      refusal: row?.lastRefusal ?? null,
    };
  });
}
