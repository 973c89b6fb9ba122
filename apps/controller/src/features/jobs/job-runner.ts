/** Starts jobs, and resumes the unfinished ones when this controller starts or takes over. After a restore, it holds them instead. */

import { randomUUID } from "node:crypto";
import type { AuditEvent } from "@bulkhead/core/audit";
import type { Refusal } from "@bulkhead/core/fleet";
import type { Db, JobRow } from "@bulkhead/db";
import { createSerialQueue } from "@bulkhead/runtime";
import type { Base } from "../../base/feature.ts";
import { ClusterLocks, type LockTarget } from "./cluster-locks.ts";
import type { JobKind, LockHolder } from "./job-kind.ts";
import { jobWriter } from "./job-writer.ts";
import { noRestore, type Restore, restoreSetting } from "./restores.ts";
import { type JobServices, RunningJob } from "./running-job.ts";

export interface JobRunnerOptions extends Pick<Base, "feed" | "clock" | "log"> {
  db: Pick<Db, "change" | "jobs">;
}

export class JobRunner {
  /** Increases with every change to a job. */
  changes = 0;
  readonly #db: JobRunnerOptions["db"];
  readonly #services: JobServices;
  readonly #kinds: JobKind[] = [];
  readonly #stop = new AbortController();
  /** By ID, oldest first. */
  readonly #running = new Map<string, RunningJob>();
  readonly #runs = new Set<Promise<void>>();
  #restore = noRestore;
  /** Orders resuming and canceling. */
  readonly #decisions = createSerialQueue();

  constructor({ db, feed, clock, log }: JobRunnerOptions) {
    this.#db = db;
    const onChange = () => {
      this.changes += 1;
      feed.notify();
    };
    const locks = new ClusterLocks(feed);
    this.#services = { feed, clock, log, locks, stop: this.#stop.signal, write: jobWriter(db), onChange };
  }

  register(kind: JobKind): void {
    this.#kinds.push(kind);
  }

  kind(row: JobRow): JobKind {
    const named = this.#kinds.filter(({ name }) => name === row.kind);
    const kind = named.find((one) => one.owns?.(row)) ?? named.find((one) => !one.owns);
    if (!kind) throw new Error(`Unknown job kind: ${row.kind}`);
    return kind;
  }

  /** Call it once, after all kinds are registered. */
  async resume(restore: Restore = noRestore): Promise<void> {
    this.#restore = restore;
    this.#start(await this.#db.jobs.unfinished(), { isResumed: true });
  }

  /** 0 if the database was never restored. */
  get restoredAt(): number {
    return this.#restore.at;
  }

  /** The jobs that wait for an admin. A child job follows its parent. */
  held(): RunningJob[] {
    const waiting = this.#restore.held
      .flatMap((id) => this.get(id) ?? [])
      .filter(({ row }) => row.canceledBy === null);
    return waiting.filter((job) => !waiting.some(({ row }) => row.id === job.row.parentId));
  }

  /** Lets a held job continue. Resolves to false if it is not among `held`. */
  release(id: string, event: AuditEvent): Promise<boolean> {
    return this.#decisions.run(async () => {
      const job = this.held().find(({ row }) => row.id === id);
      if (!job) return false;
      const jobs = [job, ...this.#heldChildren(id)];
      const held = this.#restore.held.filter((each) => !jobs.some(({ row }) => row.id === each));
      const next = { ...this.#restore, held };
      await this.#services.write({
        event,
        write: (tx) => tx.settings.set(restoreSetting, JSON.stringify(next)),
      });
      this.#restore = next;
      for (const each of jobs) each.isHeld = false;
      this.#services.onChange();
      return true;
    });
  }

  /** Also cancels its held child jobs. */
  async cancel(job: RunningJob, event: AuditEvent, refusal: () => Refusal | null): Promise<Refusal | null> {
    if (!job.isHeld) return await job.cancel(event, refusal);
    return await this.#decisions.run(async () => {
      const refused = await job.cancel(event, refusal);
      for (const child of refused ? [] : this.#heldChildren(job.row.id))
        await child.cancel({ ...event, object: { kind: "job", name: child.row.id } }, () => null);
      return refused;
    });
  }

  /** Stores a new job and starts it. */
  async create(row: JobRow, event?: AuditEvent): Promise<void> {
    await this.#services.write({ job: row, steps: row.steps, ...(event ? { event } : {}) });
    this.start(row);
  }

  /** Starts a job that the caller has stored in its own transaction. */
  start(row: JobRow): void {
    this.#start([row], { isResumed: false });
  }

  /** Null if the job is not running. */
  get(id: string): RunningJob | null {
    return this.#running.get(id) ?? null;
  }

  /** A running or finished job. */
  async find(id: string): Promise<JobRow | null> {
    return this.get(id)?.row ?? (await this.#db.jobs.get(id));
  }

  /** Oldest first. */
  running(kind: JobRow["kind"]): RunningJob[] {
    return [...this.#running.values()].filter(({ row }) => row.kind === kind && row.state === "running");
  }

  /** The first job that holds or waits for a lock on any of these clusters and nodes. */
  lockHolder(target: LockTarget): LockHolder | null {
    return this.#services.locks.holder(target);
  }

  /** Runs a command at once, and makes jobs that ask for these locks in the meantime wait for it. */
  async withLock<T>(
    command: Pick<LockHolder, "kind" | "by">,
    target: LockTarget,
    work: () => Promise<T>,
  ): Promise<T> {
    const lock = this.#services.locks.request({ ...command, id: randomUUID(), parentId: null }, target);
    try {
      return await work();
    } finally {
      lock.release();
    }
  }

  /** Resolves when no job holds or waits for these locks. Rejects when the controller stops. */
  async untilUnlocked(target: LockTarget): Promise<void> {
    const { feed, stop } = this.#services;
    for await (const _ of feed.ticks(stop, 50)) if (this.lockHolder(target) === null) return;
    stop.throwIfAborted();
  }

  get isStopped(): boolean {
    return this.#stop.signal.aborted;
  }

  /** Leaves unfinished jobs to the next controller. */
  async stop(): Promise<void> {
    this.#stop.abort();
    await Promise.all(this.#runs);
  }

  #heldChildren(id: string): RunningJob[] {
    return [...this.#running.values()].filter(
      ({ row, isHeld }) => isHeld && row.parentId === id && row.canceledBy === null,
    );
  }

  #start(rows: readonly JobRow[], { isResumed }: { isResumed: boolean }): void {
    const jobs = rows.map((row) => new RunningJob(row, this.kind(row), this.#services));
    // Steps that were running get their locks back before any waiting step, even one of an older job.
    for (const job of jobs) job.requestLocks("running");
    for (const job of jobs) job.requestLocks("pending");
    for (const job of jobs) {
      job.isHeld = this.#restore.held.includes(job.row.id);
      this.#running.set(job.row.id, job);
      const run = job.run(isResumed).finally(() => {
        this.#running.delete(job.row.id);
        this.#runs.delete(run);
      });
      this.#runs.add(run);
    }
    this.#services.onChange();
  }
}
