/**
 * Learns each sender's clock, so that a datagram's age can be judged although the hosts' clocks differ. A datagram that seems too old
 * or too new draws a challenge with a random number. Only a running agent can sign a response with that number, so the time in that
 * response is the sender's current time.
 */
import { randomBytes } from "node:crypto";
import type { Sender } from "./wire-format.ts";

/** A response counts for this long, which limits how far a delayed one can shift the sender's clock. */
const RESPONSE_MS = 2_000;
/** Replayed datagrams draw at most one challenge and one response per host in this time. */
const PAUSE_MS = 40;

/** By host ID, which the header check limits to 32. Times are on our clock, which can jump. */
export class SenderClocks {
  readonly #offsets = new Map<number, { incarnation: number; aheadMs: number }>();
  readonly #challenges = new Map<number, { nonce: string; madeAt: number; sentAt: number }>();
  readonly #respondedAt = new Map<number, number>();

  /** How far this agent's clock is ahead of ours. Null unless it has responded to a challenge. */
  aheadMs({ hostId, incarnation }: Sender): number | null {
    const known = this.#offsets.get(hostId);
    return known?.incarnation === incarnation ? known.aheadMs : null;
  }

  /** Returns the number to send, as 16 hex digits, or null if one has just been sent. */
  challenge(hostId: number, nowMs: number): string | null {
    const open = this.#openChallenge(hostId, nowMs);
    if (open && Math.abs(nowMs - open.sentAt) < PAUSE_MS) return null;
    const { nonce = randomBytes(8).toString("hex"), madeAt = nowMs } = open ?? {};
    this.#challenges.set(hostId, { nonce, madeAt, sentAt: nowMs });
    return nonce;
  }

  mayRespond(hostId: number, nowMs: number): boolean {
    if (Math.abs(nowMs - (this.#respondedAt.get(hostId) ?? Number.NEGATIVE_INFINITY)) < PAUSE_MS)
      return false;
    this.#respondedAt.set(hostId, nowMs);
    return true;
  }

  /** Call this only for an authentic response. */
  recordResponse(
    { hostId, incarnation, sentAtMs }: Sender & { sentAtMs: number },
    nonce: string,
    nowMs: number,
  ): void {
    if (this.#openChallenge(hostId, nowMs)?.nonce !== nonce) return;
    this.#challenges.delete(hostId);
    this.#offsets.set(hostId, { incarnation, aheadMs: sentAtMs - nowMs });
  }

  #openChallenge(hostId: number, nowMs: number): { nonce: string; madeAt: number; sentAt: number } | null {
    const open = this.#challenges.get(hostId);
    return open && Math.abs(nowMs - open.madeAt) < RESPONSE_MS ? open : null;
  }
}
