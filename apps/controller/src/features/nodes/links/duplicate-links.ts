/**
 * Arbitrates between two links that authenticate as the same node. Usually the first is a stale connection after a network outage. If
 * both keep sending, the machine was cloned: one keeps the link, and the other is asked to enroll under its own name.
 */
import type { Clock } from "@bulkhead/runtime";
import type { LinkSession, NodeFrame } from "./link-session.ts";

/** Agents report every second, so a link that is silent for this long is dead. */
const listenMs = 3_000;
/** Frames still in transit on a dead link arrive within this time. */
const lateMs = 1_000;
/** Buffers a few seconds of the new link's frames while it waits. */
const framesMax = 100;

export interface DuplicateLinkHandlers {
  /** The node's current link. */
  holder(node: string): LinkSession | null;
  /** The new link takes over, with the frames that it sent while waiting. */
  onSuccessor(session: LinkSession, frames: readonly NodeFrame[]): void;
  /** Both links are alive. */
  onClones(holder: LinkSession, newcomer: LinkSession, frames: readonly NodeFrame[]): void;
}

interface WaitingLink {
  node: string;
  sinceMs: number;
  frames: NodeFrame[];
  cancel(): void;
}

export class DuplicateLinks {
  readonly #clock: Clock;
  readonly #handlers: DuplicateLinkHandlers;
  readonly #newcomers = new Map<LinkSession, WaitingLink>();

  constructor(clock: Clock, handlers: DuplicateLinkHandlers) {
    this.#clock = clock;
    this.#handlers = handlers;
  }

  /** Call this when a node that already has a link connects again. */
  add(session: LinkSession, node: string): void {
    const cancel = this.#clock.after(listenMs, () => this.#decide(session));
    this.#newcomers.set(session, { node, sinceMs: this.#clock.monotonicMs(), frames: [], cancel });
    // A rebooted machine resets its old link. Otherwise the next command would find that out, and fail.
    void this.#handlers.holder(node)?.ping();
  }

  /** Closes all waiting links of this node. */
  drop(node: string, reason: string): void {
    for (const [session, newcomer] of this.#newcomers) {
      if (newcomer.node !== node) continue;
      newcomer.cancel();
      this.#newcomers.delete(session);
      session.close(reason);
    }
  }

  /** Buffers the frame and returns true if its link is still waiting. */
  takes(session: LinkSession, frame: NodeFrame): boolean {
    const newcomer = this.#newcomers.get(session);
    if (newcomer && newcomer.frames.length < framesMax) newcomer.frames.push(frame);
    return newcomer !== undefined;
  }

  /** Handles a closed link. If it was the current one, a waiting link takes over immediately. */
  ended(session: LinkSession, node: string): void {
    this.#newcomers.get(session)?.cancel();
    this.#newcomers.delete(session);
    if (this.#handlers.holder(node) !== null) return;
    for (const [other, newcomer] of this.#newcomers) if (newcomer.node === node) return this.#decide(other);
  }

  #decide(session: LinkSession): void {
    const newcomer = this.#newcomers.get(session);
    if (!newcomer) return;
    newcomer.cancel();
    this.#newcomers.delete(session);
    const holder = this.#handlers.holder(newcomer.node);
    const isAlive = holder !== null && holder.lastFrameMs > newcomer.sinceMs + lateMs;
    if (isAlive) this.#handlers.onClones(holder, session, newcomer.frames);
    else this.#handlers.onSuccessor(session, newcomer.frames);
  }
}
