/**
 * Updates agents to the release that this controller serves, in waves that core chooses. The job stops at the first failure. A node
 * that is offline keeps the job running, and is updated when it connects.
 */

import type { Actor, AgentUpdateStatus } from "@bulkhead/api";
import type { AuditEvent } from "@bulkhead/core/audit";
import { type Message, paragraph, render, verbatim } from "@bulkhead/core/fleet";
import { type AgentUpdate, type NodePolicy, nextUpdates } from "@bulkhead/core/plan";
import type { JobRow, JobStepRow, NodeRow } from "@bulkhead/db";
import { type AgentRelease, releaseName } from "@bulkhead/protocol";
import { createSerialQueue } from "@bulkhead/runtime";
import { eventBy, systemEvent } from "../../base/audit-events.ts";
import type { ChangeFeed } from "../../base/change-feed.ts";
import {
  type Conclusion,
  type FinalState,
  hasFailed,
  inState,
  isUnfinished,
  type Job,
  type JobKind,
  type LockHolder,
  namesOf,
  type StepStatus,
  type StepWork,
} from "../jobs/job-kind.ts";
import type { JobRunner } from "../jobs/job-runner.ts";
import { jobMessage } from "../jobs/messages.ts";
import type { SafetyCheck } from "../nodes/safety-check.ts";
import { say } from "./messages.ts";
import { updateJob, updateStep } from "./update-job.ts";
import { inventoryOf, isHealthy, type NodeUpdateOptions, updateNode } from "./update-node.ts";

/** A cluster converges after each wave, so a node counts as held only after this long. */
const heldAfterMs = 30_000;

export interface AgentUpdatesOptions extends NodeUpdateOptions {
  runner: JobRunner;
  feed: ChangeFeed;
  safety: Pick<SafetyCheck, "refusal">;
  /** The release served at `/agent/agent.tgz`, or null if the agent has not been built. */
  readRelease(): AgentRelease | null;
}

type Status = Omit<AgentUpdateStatus, "text"> & { text: Message };

export class AgentUpdates implements JobKind {
  readonly name = "agent-update";
  /** An agent does not restart during a rollout to its cluster, and a queued rollout goes before the next node. */
  readonly locking = "per-step";
  readonly cancelEffect =
    "No more nodes are updated. Updates that have already started run to completion, and updated agents keep the new release.";
  readonly #options: AgentUpdatesOptions;
  #release: AgentRelease | null;
  #latest: JobRow | null = null;
  /** By node: the steps of the newest job, and those that an older job was still running when it started. */
  #steps = new Map<string, JobStepRow>();
  /** Nodes that must wait because they are the last to serve their cluster. */
  #held = new Map<string, { why: string; since: number }>();
  readonly #requests = createSerialQueue();

  constructor(options: AgentUpdatesOptions, latest: JobRow | null) {
    this.#options = options;
    this.#release = options.readRelease();
    if (latest) this.#track(latest);
  }

  get #releaseName(): string | null {
    return this.#release && releaseName(this.#release);
  }

  /** The agent can be rebuilt while a controller runs from a checkout. */
  refreshRelease(): void {
    const release = this.#options.readRelease();
    if (release === null || releaseName(release) === this.#releaseName) return;
    this.#release = release;
    this.#options.feed.notify();
  }

  /** Adds the nodes to the running update, or starts a new one. Resolves once that is stored. */
  begin(actor: Actor, nodes: readonly string[]): Promise<void> {
    const { runner, fleetCache, clock } = this.#options;
    return this.#requests.run(async () => {
      const [release, at] = [this.#releaseName, clock.nowMs()];
      if (release === null) return;
      const object = { kind: "fleet", name: "fleet" };
      const detail = { release, nodes: [...nodes] };
      const event = eventBy(actor, { at, action: "nodes.update", object, outcome: "done", detail });
      const updating = this.changing;
      const steps = nodes.filter((node) => !updating.has(node)).map((node) => updateStep(node, fleetCache));
      const job = runner.running(this.name).find(({ row, isHeld }) => !isHeld && this.#isActive(row));
      const queued = new Set(job?.row.steps.filter(isUnfinished).map(({ name }) => name));
      this.#held.clear();
      const added = steps.filter(({ name }) => !queued.has(name));
      if (job && (await job.addSteps(added, event))) this.#track(job.row);
      else await runner.create(updateJob(release, { by: actor.name, startedAt: at, steps }), event);
    });
  }

  /** Null if the node runs this controller's release, or if its release is unknown. */
  view(row: NodeRow): AgentUpdateStatus | null {
    const status = this.#statusOf(row);
    return status && { ...status, text: render(status.text) };
  }

  #statusOf({ name, lastSeenAt }: NodeRow): Status | null {
    const { hub, runner } = this.#options;
    const target = this.#releaseName;
    const step = this.#steps.get(name);
    const isHeld = step && isUnfinished(step) && runner.get(step.jobId)?.isHeld;
    if (step?.state === "running" && !isHeld) return { state: "updating", text: say("updating", target) };
    const inventory = inventoryOf(this.#options, name);
    if (!inventory || !target || inventory.release === target) return null;
    if (isHeld) return { state: "outdated", text: jobMessage("held", step.jobId) };
    const latest = this.#latest?.subject === target ? this.#latest : null;
    if (latest && step?.state === "failed") return { state: "failed", text: verbatim(step.message ?? "") };
    // A machine that is still enrolling has sent its inventory, but its agent has not run yet.
    if (inventory.release === undefined && lastSeenAt === null && !hub.isOnline(name)) return null;
    if (inventory.release === undefined) return { state: "manual", text: say("manual") };
    if (latest && step?.state === "pending" && this.#isActive(latest)) return this.#waitingReason(name);
    return { state: "outdated", text: say("outdated", inventory.release, target) };
  }

  /** Nodes whose agents are restarting for an update, with their unchanged policy. */
  get changing(): ReadonlyMap<string, NodePolicy | null> {
    return new Map(this.#runningSteps().map(({ name }) => [name, this.#options.fleetCache.policyOf(name)]));
  }

  async run(job: Job): Promise<void> {
    const { row } = job;
    this.#track(row);
    const work: StepWork = async (step, isResumed) => {
      // The step may have waited for its lock since its wave was chosen.
      const obstacle = isResumed ? null : this.#obstacle(step.name);
      if (obstacle !== null) return { state: "pending", message: say("postponed", obstacle) };
      return await updateNode(this.#options, { job, step, release: isResumed ? null : this.#release });
    };
    const isOver = () => !this.#isActive(row) || inState(row, "pending").length === 0;
    await job.runSteps(inState(row, "running"), work);
    while (!isOver()) {
      const isReady = async () => {
        await this.#skipObsolete(job, inState(row, "pending"));
        return isOver() || this.#nextWave(row).length > 0;
      };
      await job.until(isReady, { everyMs: 1_000 });
      if (isOver()) return;
      const wave = this.#nextWave(row);
      // A node may have joined another cluster while it was waiting.
      for (const step of wave) step.clusters = updateStep(step.name, this.#options.fleetCache).clusters;
      await job.runSteps(wave, work);
    }
  }

  status({ row }: Job, step: JobStepRow): StepStatus | null {
    if (step.state === "running") return { text: say("checking") };
    if (!this.#isActive(row)) return null;
    const { state, text } = this.#waitingReason(step.name);
    return { text, isBlocked: state !== "waiting" };
  }

  stepEvent({ row: { subject: release } }: Job, step: JobStepRow): AuditEvent {
    const code = step.state === "running" ? "started" : step.state === "done" ? "done" : null;
    return systemEvent({
      at: this.#options.clock.nowMs(),
      action: "node.update",
      object: { kind: "node", name: step.name },
      outcome: step.state === "failed" ? "failed" : "done",
      detail: { release, message: code ? render(say(code, release)) : step.message },
    });
  }

  async conclude({ row }: Job, state: FinalState): Promise<Conclusion> {
    // A job that is canceled while held has never run, so only its stored copy is tracked.
    if (this.#latest?.id === row.id) this.#track(row);
    if (state === "done") return { message: null };
    const lists = (["failed", "done", "pending"] as const).map((stepState) => {
      const nodes = namesOf(inState(row, stepState));
      return nodes.length > 0 && say(`${stepState}-nodes`, nodes);
    });
    const canceled = state === "canceled" && jobMessage("canceled", row.canceledBy);
    const gone = row.subject !== this.#releaseName && say("release-gone", row.subject);
    return { message: paragraph(canceled, gone, ...lists, say("start-again")) };
  }

  /** The job may still start updates on more nodes. */
  #isActive({ state, canceledBy, subject, steps }: JobRow): boolean {
    return (
      state === "running" && canceledBy === null && subject === this.#releaseName && !steps.some(hasFailed)
    );
  }

  #track(row: JobRow): void {
    this.#latest = row;
    this.#steps = new Map([...this.#runningSteps(), ...row.steps].map((step) => [step.name, step]));
  }

  #runningSteps(): JobStepRow[] {
    const jobs = this.#options.runner.running(this.name).filter(({ isHeld }) => !isHeld);
    return jobs.flatMap(({ row }) => inState(row, "running"));
  }

  /** Skips nodes that were removed or updated manually while they were waiting. */
  async #skipObsolete(job: Job, pending: readonly JobStepRow[]): Promise<void> {
    const skip = (step: JobStepRow, message: Message) => job.updateStep(step, { state: "skipped", message });
    for (const step of pending)
      if (!this.#options.fleetCache.node(step.name)) await skip(step, say("removed"));
      else if (inventoryOf(this.#options, step.name)?.release === job.row.subject)
        await skip(step, say("current"));
  }

  #nextWave({ steps }: JobRow): JobStepRow[] {
    const { hub, fleetCache, live, clock } = this.#options;
    const updates = steps.flatMap(({ name, state }): AgentUpdate[] =>
      state === "pending" || state === "done"
        ? [{ node: name, state: state === "done" ? "done" : "open" }]
        : [],
    );
    // A stopped WLBS host is healthy, but takes no clients.
    const isStopped = (node: string) => {
      const status = live.get(node)?.status;
      return status?.service === "wlbs" && status.wlbs.state !== "converged";
    };
    const { begin, held } = nextUpdates(updates, {
      policies: fleetCache.applied?.plan.policies ?? {},
      isOnline: (node) => hub.isOnline(node),
      serves: (node) => isHealthy(this.#options, node) && !isStopped(node),
      isLocked: (node) => this.#lockHolder(node) !== null,
      obstacle: (node) => this.#obstacle(node),
    });
    const since = (node: string) => this.#held.get(node)?.since ?? clock.monotonicMs();
    this.#held = new Map(held.map(({ node, why }) => [node, { why, since: since(node) }]));
    return steps.filter(({ name, state }) => state === "pending" && begin.includes(name));
  }

  #waitingReason(node: string): Status {
    const { hub, clock } = this.#options;
    if (!hub.isOnline(node)) return { state: "away", text: say("offline") };
    const holder = this.#lockHolder(node);
    // Waiting for the cluster's other agents is the normal course of an update.
    if (holder && (holder.kind !== this.name || holder.isHeld))
      return { state: "waiting", text: jobMessage("queued", holder), queuedBehind: holder.id };
    const held = this.#held.get(node);
    return held && clock.monotonicMs() - held.since >= heldAfterMs
      ? { state: "held", text: say("postponed", held.why) }
      : { state: "waiting", text: say("waiting") };
  }

  #obstacle(node: string): string | null {
    return this.#options.safety.refusal(node, "agent")?.message ?? null;
  }

  #lockHolder(node: string): LockHolder | null {
    return this.#options.runner.lockHolder(updateStep(node, this.#options.fleetCache));
  }
}
