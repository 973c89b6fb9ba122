/**
 * Rotates a cluster's heartbeat key without a gap: all hosts accept the new key, then sign with it, then delete the old one. A step
 * starts when every host has confirmed the previous one, so an offline host delays the rotation but is never locked out.
 */

import type { Actor, KeyRotation } from "@bulkhead/api";
import { type Message, paragraph, type Refusal, render, verbatim } from "@bulkhead/core/fleet";
import type { WlbsPolicy } from "@bulkhead/core/wlbs";
import type { JobRow, JobStepRow } from "@bulkhead/db";
import { eventBy, systemEvent } from "../../base/audit-events.ts";
import { wlbsPolicyOf } from "../../base/plan-clusters.ts";
import { refuse } from "../jobs/job-events.ts";
import {
  type CancelRefusal,
  type Conclusion,
  type FinalState,
  hasFailed,
  isUnfinished,
  type Job,
  type JobKind,
  type StepStatus,
} from "../jobs/job-kind.ts";
import { jobMessage } from "../jobs/messages.ts";
import { rotationRefusal } from "./host-progress.ts";
import { say } from "./messages.ts";
import { jobForKeys, keyIdOf } from "./rotation-job.ts";
import { hostsOf, type RotationOptions, RotationStep, rotationEvent } from "./rotation-step.ts";

export class KeyRotations implements JobKind {
  readonly name = "key-rotation";
  /** A deployment must be able to run in between, for example to remove a host that blocks the rotation. */
  readonly locking = "never";
  readonly cancelEffect = "The new key is discarded. All hosts keep signing with the current key.";
  readonly #options: RotationOptions;
  /** The newest rotation of each cluster. */
  readonly #latest: Map<string, JobRow>;
  readonly #steps = new WeakMap<JobStepRow, RotationStep>();

  constructor(options: RotationOptions, latest: readonly JobRow[]) {
    this.#options = options;
    this.#latest = new Map(latest.map((row) => [row.subject, row]));
  }

  /** Starts a rotation, or makes a blocked one retry immediately. Every attempt is audited. */
  rotate(actor: Actor, { cluster }: WlbsPolicy): Promise<KeyRotation | { refusals: Refusal[] }> {
    const { applier, runner } = this.#options;
    const { db, clock, clusterSecrets } = applier;
    return applier.bundleMutex.run(async () => {
      const [running, view] = [this.#currentStep(cluster), this.view(cluster)];
      const refusal = this.#refusal(cluster);
      const event = eventBy(actor, { ...rotationEvent(cluster, clock.nowMs()), outcome: "done", detail: {} });
      if (refusal) return await refuse(db, event, [render(refusal)]);
      await db.audit.append({ ...event, detail: { step: running?.progress.phase ?? "add" } });
      if (running && view) {
        running.retryNow();
        return view;
      }
      // A second key without a job is left over from an interrupted attempt, and hosts may already have it.
      if (clusterSecrets.heartbeatKeyIds(cluster).length < 2) await clusterSecrets.addHeartbeatKey(cluster);
      const request = { by: actor.name, now: clock.nowMs() };
      await runner.create(jobForKeys(cluster, clusterSecrets.heartbeatKeyIds(cluster), request));
      return this.view(cluster) as KeyRotation;
    });
  }

  /** The cluster's newest rotation. Null if there is none, or if it did not complete: clients would mistake an older one for it. */
  view(cluster: string): KeyRotation | null {
    const row = this.#latest.get(cluster);
    if (!row || (row.state !== "running" && row.state !== "done")) return null;
    const rotation = { keyId: keyIdOf(row), startedAt: row.startedAt, by: row.by };
    const step = this.#currentStep(cluster);
    if (step) {
      const { waitingFor, why, queue } = step.status();
      const texts = { why: why && render(why), ...(queue && { queue: render(queue) }) };
      return { ...rotation, step: step.progress.phase, stepSince: step.progress.since, waitingFor, ...texts };
    }
    const stepSince = row.steps.at(-1)?.finishedAt ?? row.startedAt;
    // A restored database may not know of a later rotation.
    const [signingKeyId] = this.#options.applier.clusterSecrets.heartbeatKeyIds(cluster);
    const isComplete = signingKeyId === rotation.keyId && row.steps.every(({ state }) => state === "done");
    return isComplete ? { ...rotation, step: "done", stepSince, waitingFor: [], why: null } : null;
  }

  async run(job: Job): Promise<void> {
    this.#latest.set(job.row.subject, job.row);
    for (const step of job.row.steps) {
      await job.runSteps([step], () => this.#stepOf(job, step).run());
      if (step.state !== "done") return;
    }
  }

  status(job: Job, step: JobStepRow): StepStatus | null {
    if (step.state !== "running") return null;
    const { waitingFor, why, queue } = this.#stepOf(job, step).status();
    if (why !== null) return { text: why, isBlocked: true };
    return waitingFor.length === 0 ? null : { text: queue ?? say("waiting", waitingFor) };
  }

  /** Discarding the new key is safe only while no host can have been told to sign with it. */
  cancelRefusal({ row }: Job): CancelRefusal | null {
    const [signingKeyId] = this.#options.applier.clusterSecrets.heartbeatKeyIds(row.subject);
    return row.steps[0]?.state === "done" || signingKeyId === keyIdOf(row) ? say("may-be-signing") : null;
  }

  async conclude({ row, isHeld }: Job, state: FinalState): Promise<Conclusion> {
    const { fleetCache, clock, clusterSecrets, bundleMutex } = this.#options.applier;
    const { subject: cluster } = row;
    const keyId = keyIdOf(row);
    const canceled = jobMessage("canceled", row.canceledBy);
    if (isHeld) this.#latest.set(cluster, row);
    // Hosts may have begun to sign with the new key after the backup.
    if (state === "canceled" && isHeld) return { message: paragraph(canceled, say("keys-kept")) };
    if (state === "failed") return { message: verbatim(row.steps.find(hasFailed)?.message) };
    if (state === "canceled") {
      await bundleMutex.run(async () => {
        const ids = clusterSecrets.heartbeatKeyIds(cluster);
        const kept = ids.filter((id, index) => index === 0 || id !== keyId);
        await clusterSecrets.keepHeartbeatKeys(cluster, kept);
      });
      return { message: paragraph(canceled, say("key-discarded", keyId)) };
    }
    const event = systemEvent({
      ...rotationEvent(cluster, clock.nowMs()),
      outcome: "done",
      detail: { step: "done" },
    });
    const message = wlbsPolicyOf(fleetCache, cluster) ? say("done", keyId) : say("cluster-removed");
    return { message, record: { event } };
  }

  #refusal(cluster: string): Message<Refusal> | null {
    const latest = this.#latest.get(cluster);
    if (latest?.state === "running" && latest.canceledBy !== null) return say("still-canceling", cluster);
    if (latest && this.#options.runner.get(latest.id)?.isHeld) return say("earlier-held", cluster, latest.id);
    if (this.#currentStep(cluster)) return null;
    const holder = this.#options.runner.lockHolder({ clusters: [cluster], nodes: [] });
    return rotationRefusal(cluster, hostsOf(this.#options, cluster), holder);
  }

  #currentStep(cluster: string): RotationStep | null {
    const job = this.#options.runner.get(this.#latest.get(cluster)?.id ?? "");
    const step =
      job?.row.state === "running" ? job.row.steps.find(({ state }) => state !== "done") : undefined;
    return job && step && isUnfinished(step) ? this.#stepOf(job, step) : null;
  }

  #stepOf(job: Job, row: JobStepRow): RotationStep {
    const step = this.#steps.get(row) ?? new RotationStep(this.#options, job, row);
    this.#steps.set(row, step);
    return step;
  }
}
