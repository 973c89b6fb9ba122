/**
 * Executes the state machine's kernel effects strictly in order and reports the results. Heartbeats bypass this
 * queue, because an install takes tens of milliseconds.
 */

import { errorText } from "@bulkhead/core/fleet";
import {
  type DataPlane,
  type DataPlaneBackend,
  hangMessage,
  MARK,
  type WlbsEffect,
} from "@bulkhead/core/wlbs";
import { createSerialQueue, type Logger } from "@bulkhead/runtime";

/** TCP retries a connection attempt after one second, so a shorter gap costs a client only that second. */
const synRetryMs = 1_000;
/** Kernel operations take tens of milliseconds, and nft times out after a few seconds. Slow heartbeats raise this. */
const minHangMs = 2_000;
/** nft errors that mean our tables, chains or sets are missing or were replaced. */
const tamperedPattern = /No such file or directory|File exists|Invalid argument|mismatch|resource busy/i;

export type KernelEffect = Extract<WlbsEffect, { kind: "install" | "remove" | "renewLease" }>;

export interface KernelQueueOptions {
  backend: DataPlaneBackend;
  log: Logger;
  /** The state machine's clock, in ms. */
  now(): number;
  onInstalled(generation: number, error: string | null): void;
  /** Called when the lease is renewed `gapMs` after it expired. */
  onLeaseGap(gapMs: number): void;
  /** Called before the tables, and with them the counters, are removed. */
  beforeRemoval(): Promise<void>;
}

export const restoredMessage =
  "restored the data plane after another program changed it; check for software that flushes nftables or addresses";

export class KernelQueue {
  readonly #options: KernelQueueOptions;
  readonly #queue = createSerialQueue();
  #plane: DataPlane | null = null;
  #leaseUntil = 0;
  /** The expiry time of the last lease that the kernel confirmed. */
  #confirmedUntil = 0;
  /** When the host asked to serve buckets. Null while it has none. */
  #servingSince: number | null = null;
  #pending = 0;
  /** The generation of the most recent install or removal that was requested. */
  #requestedGeneration = 0;
  /** When the current operation started; null if there is none or it was already reported as hung. */
  #busySince: number | null = null;
  #lastError: string | null = null;
  /** A repair that is queued and has not started. */
  #queuedRepair: Promise<void> | null = null;

  constructor(options: KernelQueueOptions) {
    this.#options = options;
  }

  /** The data plane that the kernel has confirmed, or null. */
  get plane(): DataPlane | null {
    return this.#plane;
  }

  /** False once the lease has been expired, or the first one overdue, for a second. Shorter gaps are reported through `onLeaseGap`. */
  get isLeaseAlive(): boolean {
    const dueAt = this.#confirmedUntil > 0 ? this.#confirmedUntil : this.#servingSince;
    return dueAt !== null && this.#options.now() < dueAt + synRetryMs;
  }

  /**
   * The kernel's last error, retained until it serves owned buckets again. The state machine clears its copy
   * sooner, because giving up the buckets is also an install and usually succeeds.
   */
  get lastError(): string | null {
    return this.#lastError;
  }

  /** True while any requested operation is still pending. */
  get isBusy(): boolean {
    return this.#pending > 0;
  }

  execute(effect: KernelEffect): void {
    this.#pending += 1;
    if (effect.kind !== "renewLease") {
      this.#requestedGeneration = generationOf(effect);
      const isServing = effect.kind === "install" && isServingPlane(effect.plane);
      this.#servingSince = isServing ? (this.#servingSince ?? this.#options.now()) : null;
    }
    void this.#queue
      .run(() => this.#timed(() => this.#runEffect(effect)).finally(() => void (this.#pending -= 1)))
      .catch((error: unknown) => {
        this.#options.log.error(
          { effect: effect.kind, problem: errorText(error) },
          "kernel operation failed",
        );
      });
  }

  /** Restores tables and addresses that another program has removed. If that fails, the host gives up its buckets. Never rejects. */
  repair(): Promise<void> {
    this.#queuedRepair ??= this.#queue.run(async () => {
      this.#queuedRepair = null;
      await this.#timed(() => this.#repair()).catch((error: unknown) => this.#fail(errorText(error)));
    });
    return this.#queuedRepair;
  }

  /** Resolves when all operations queued so far have finished. */
  idle(): Promise<void> {
    return this.#queue.idle();
  }

  /**
   * Call with every heartbeat. Any operation that hangs blocks the lease renewals behind it, so the host accepts no new clients
   * while its peers still hear it. Reporting a failure makes them take over.
   */
  checkForHang(): void {
    const since = this.#busySince;
    const hangMs = Math.max(minHangMs, 2 * (this.#plane?.longestLeaseMs ?? 0));
    const hasLostLease = this.#confirmedUntil > 0 && !this.isLeaseAlive;
    if (since === null || this.#options.now() - since < hangMs || !hasLostLease) return;
    this.#busySince = null;
    this.#lastError = hangMessage(hangMs);
    this.#options.onInstalled(this.#requestedGeneration, this.#lastError);
  }

  async #timed(operation: () => Promise<void>): Promise<void> {
    this.#busySince = this.#options.now();
    try {
      await operation();
    } finally {
      this.#busySince = null;
    }
  }

  /** Reports the installed data plane as unusable. */
  #fail(error: string): void {
    if (!this.#plane) return;
    this.#lastError = error;
    this.#options.onInstalled(this.#plane.generation, error);
  }

  async #runEffect(effect: KernelEffect): Promise<void> {
    if (effect.kind === "renewLease") {
      this.#leaseUntil = effect.leaseUntil;
      return this.#renew();
    }
    const error = await (effect.kind === "install" ? this.#install(effect) : this.#remove()).then(
      () => null,
      errorText,
    );
    const isServing = effect.kind === "remove" || isServingPlane(effect.plane);
    if (error !== null || isServing) this.#lastError = error;
    this.#options.onInstalled(generationOf(effect), error);
  }

  async #install(effect: Extract<KernelEffect, { kind: "install" }>): Promise<void> {
    this.#leaseUntil = effect.leaseUntil;
    await this.#setWithRetry(effect.plane);
    this.#plane = effect.plane;
    this.#confirm(this.#leaseUntil);
  }

  /** If another program just changed our tables, the update fails but restores them, so a second attempt succeeds. */
  async #setWithRetry(plane: DataPlane): Promise<void> {
    const { backend, log } = this.#options;
    try {
      await backend.set(plane, this.#leaseLeft);
    } catch (error) {
      if (this.#plane === null || !tamperedPattern.test(errorText(error))) throw error;
      await backend.set(plane, this.#leaseLeft);
      log.warn({ interface: plane.interface }, restoredMessage);
    }
  }

  /** Reports any gap between two leases, because clients that connected during it had to retry. */
  #confirm(until: number): void {
    const gapMs = this.#options.now() - this.#confirmedUntil;
    if (this.#confirmedUntil > 0 && gapMs > 0) this.#options.onLeaseGap(gapMs);
    this.#confirmedUntil = Math.max(0, until);
  }

  async #remove(): Promise<void> {
    await this.#options.beforeRemoval();
    await this.#options.backend.set(null, this.#leaseLeft);
    this.#plane = null;
    this.#leaseUntil = 0;
    this.#confirmedUntil = 0;
  }

  /**
   * A failed renewal means that the tables are missing or changed. Restore them at once, because nothing filters
   * packets without them. If that fails, the host must give up its buckets.
   */
  async #renew(): Promise<void> {
    const until = this.#leaseUntil;
    try {
      const isAlive = await this.#options.backend.renew(this.#leaseLeft);
      if (isAlive) this.#confirm(until);
      else if (this.#leaseLeft() >= 1) await this.#repair();
    } catch (error) {
      this.#fail(errorText(error));
    }
  }

  async #repair(): Promise<void> {
    const plane = this.#plane;
    if (!plane || !(await this.#options.backend.set(plane, this.#leaseLeft))) return;
    this.#options.log.warn({ interface: plane.interface }, restoredMessage);
  }

  readonly #leaseLeft = (): number => this.#leaseUntil - this.#options.now();
}

function generationOf(effect: Exclude<KernelEffect, { kind: "renewLease" }>): number {
  return effect.kind === "install" ? effect.plane.generation : effect.generation;
}

function isServingPlane(plane: DataPlane): boolean {
  return plane.unruled === "owned" || plane.tables.some(({ marks }) => marks.includes(MARK.owned));
}
