/**
 * A seeded faulty network: loss, delay, reordering (through delay), duplicates and cut links. It also records which
 * links went silent, so that a checker can distinguish a partition from a bug.
 */
import type { FakeClock } from "./fake-clock.ts";
import type { Random } from "./random.ts";
import type { Cut } from "./shapes.ts";

export interface NetworkConditions {
  /** The probability that a message is lost on one link. */
  loss: number;
  duplicate: number;
  delayMsMin: number;
  delayMsMax: number;
}

export const HEALTHY: NetworkConditions = { loss: 0, duplicate: 0, delayMsMin: 0.2, delayMsMax: 1 };

/** No faults and a constant delay. */
export const STEADY: NetworkConditions = { loss: 0, duplicate: 0, delayMsMin: 0.5, delayMsMax: 0.5 };

/** The receiving end of a link. */
export interface Receiver {
  isThere(): boolean;
  arrive(): void;
}

interface Link {
  cut: boolean;
  /** The last time at which the link was cut. */
  cutUntil: number;
  /** When a message last arrived. */
  arrivedAt: number;
  /** The send times of the newest message that arrived, and of the newest message overall. */
  arrivedSentAt: number;
  sentAt: number;
  /** The send time of the newest message that arrived while the receiver was listening. */
  heardSentAt: number;
  /** The send time of the oldest message that is newer than all arrivals; null if none is missing. */
  missingSince: number | null;
  /** When the last gaps in arrivals of at least `shortMs` and `longMs` ended. */
  shortUntil: number;
  longUntil: number;
  missedAt: number;
}

/** How long a gap in arrivals must be to count as a silent link. */
export interface Deafness {
  /** After this, the receiver stops waiting for the sender. */
  shortMs: number;
  /** After this, the receiver declares the sender lost. */
  longMs: number;
}

export class SimNetwork {
  conditions: NetworkConditions = HEALTHY;
  /** Update this when the heartbeat timing changes. */
  deafness: Deafness;
  readonly #links = new Map<string, Link>();
  readonly #clock: FakeClock;
  readonly #random: Random;

  constructor(options: { clock: FakeClock; random: Random; deafness: Deafness }) {
    this.#clock = options.clock;
    this.#random = options.random;
    this.deafness = options.deafness;
  }

  #link(from: string, to: string): Link {
    const key = `${from}>${to}`;
    let link = this.#links.get(key);
    if (!link) {
      const never = Number.NEGATIVE_INFINITY;
      link = {
        cut: false,
        cutUntil: never,
        arrivedAt: never,
        arrivedSentAt: never,
        heardSentAt: never,
        sentAt: never,
        missingSince: null,
        shortUntil: never,
        longUntil: never,
        missedAt: never,
      };
      this.#links.set(key, link);
    }
    return link;
  }

  /** Cuts or heals one direction. */
  setCut(from: string, to: string, cut: boolean): void {
    const link = this.#link(from, to);
    if (link.cut) link.cutUntil = this.#clock.now();
    link.cut = cut;
  }

  /** Cuts exactly these links and heals all others. */
  setCuts(cuts: readonly Cut[]): void {
    const wanted = new Set(cuts.map(([from, to]) => `${from}>${to}`));
    for (const [from, to] of cuts) this.setCut(from, to, true);
    for (const [key, link] of this.#links) {
      if (wanted.has(key) || !link.cut) continue;
      const [from = "", to = ""] = key.split(">");
      this.setCut(from, to, false);
    }
  }

  isCut(from: string, to: string): boolean {
    return this.#link(from, to).cut;
  }

  /** Delivers a message zero, one or two times. `isThere` reports whether the receiver is listening on arrival. */
  carry(from: string, to: string, { isThere, arrive }: Receiver): void {
    const link = this.#link(from, to);
    const { conditions } = this;
    const sentAt = this.#clock.now();
    link.sentAt = sentAt;
    link.missingSince ??= sentAt;
    if (link.cut || this.#random.chance(conditions.loss)) return;
    const copies = this.#random.chance(conditions.duplicate) ? 2 : 1;
    for (let copy = 0; copy < copies; copy += 1) {
      const spread = conditions.delayMsMax - conditions.delayMsMin;
      this.#clock.after(conditions.delayMsMin + this.#random.next() * spread, () => {
        this.#noteArrival(link, sentAt);
        if (isThere()) link.heardSentAt = Math.max(link.heardSentAt, sentAt);
        arrive();
      });
    }
  }

  /** A request and its answer, which the checkers don't count as messages. */
  roundTrip(from: string, to: string, answer: () => void): void {
    const { loss, delayMsMin, delayMsMax } = this.conditions;
    const isLost = this.isCut(from, to) || this.isCut(to, from) || this.#random.chance(1 - (1 - loss) ** 2);
    const delayMs = 2 * (delayMsMin + this.#random.next() * (delayMsMax - delayMsMin));
    if (isLost || delayMs >= this.deafness.shortMs / 4) this.#link(from, to).missedAt = this.#clock.now();
    if (!isLost) this.#clock.after(delayMs, answer);
  }

  /** When a round trip was last lost or late. */
  missedAt(from: string, to: string): number {
    return this.#link(from, to).missedAt;
  }

  /** A message that arrives after a newer one gives the receiver no new information. */
  #noteArrival(link: Link, sentAt: number): void {
    const now = this.#clock.now();
    link.arrivedAt = now;
    if (sentAt < link.arrivedSentAt) return;
    const missing = link.missingSince === null ? 0 : now - link.missingSince;
    if (missing >= this.deafness.shortMs) link.shortUntil = now;
    if (missing >= this.deafness.longMs) link.longUntil = now;
    link.arrivedSentAt = sentAt;
    link.missingSince = link.sentAt > sentAt ? sentAt : null;
  }

  /**
   * Whether two hosts were partitioned within the last `recentMs`. That means either a cut in at least one direction (a
   * host that receives nothing gets no clients either, so no peer yields to it), or enough random loss in both directions
   * that one host declares the other lost while the other has stopped waiting for it.
   */
  werePartitioned(a: string, b: string, recentMs: number): boolean {
    const [there, back] = [this.#link(a, b), this.#link(b, a)];
    if (this.#wasCut(there, recentMs) || this.#wasCut(back, recentMs)) return true;
    const [one, other] = [this.#wasDeaf(there, recentMs), this.#wasDeaf(back, recentMs)];
    return (one.long && other.short) || (one.short && other.long);
  }

  /** Whether any message has arrived on this link since the given time. */
  hasArrived(from: string, to: string, since: number): boolean {
    return this.#link(from, to).arrivedAt >= since;
  }

  /** Whether the receiver has heard any message sent since the given time. */
  hasHeardSentAfter(from: string, to: string, since: number): boolean {
    return this.#link(from, to).heardSentAt >= since;
  }

  #wasCut(link: Link, recentMs: number): boolean {
    return link.cut || link.cutUntil >= this.#clock.now() - recentMs;
  }

  #wasDeaf(link: Link, recentMs: number): { short: boolean; long: boolean } {
    const now = this.#clock.now();
    const missing = link.missingSince === null ? 0 : now - link.missingSince;
    const { shortMs, longMs } = this.deafness;
    return {
      short: missing >= shortMs || link.shortUntil >= now - recentMs,
      long: missing >= longMs || link.longUntil >= now - recentMs,
    };
  }
}
