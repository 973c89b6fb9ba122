/**
 * The way around a firewall or a switch that drops the heartbeats of the group. Who misses a peer asks it directly, and for a
 * while gets a copy of every beat by unicast. Most firewalls let answers in, and the rules of this host pass them in below the others
 * (`packages/nft/src/ruleset/beats.ts`). Without it such a host would take itself for the only one left, and serve the clients of all
 * others as well.
 */

import { errorText } from "@bulkhead/core/fleet";
import { type ClusterHost, inletOf, type WlbsPolicy } from "@bulkhead/core/wlbs";
import type { DirectTransport, OpenDirect } from "@bulkhead/net";
import type { Clock, Logger } from "@bulkhead/runtime";

/** Authenticates nobody: it brings a host of the cluster nothing but copies of what all may hear. */
const question = Buffer.from("bulkhead: I miss your heartbeats");
/** How long an asker gets copies, and how often it asks. */
const shortestCopiesMs = 3_000;
const askEveryMs = 1_000;
/**
 * So many periods without a beat, and it is asked for. A lease may last for less than three after the last beat that came, and copies of
 * beats have to renew it before.
 */
const missedPeriods = 1.2;
/** As long as that, a host that heard nothing from the group has had bad luck. */
export const blockedMs = (periodMs: number): number => Math.max(5_000, 3 * periodMs);

const never = Number.NEGATIVE_INFINITY;

export interface DirectBeatsOptions {
  open: OpenDirect;
  clock: Clock;
  log: Logger;
  onDatagram(bytes: Uint8Array, from: string): void;
}

/** Clock readings in ms. */
interface Peer {
  heardByGroupAt: number;
  heardDirectlyAt: number;
  /** When this host asked it last, when it asked this host, and when it was sent a copy. */
  hasAskedAt: number;
  askedAt: number;
  copiedAt: number;
}

export class DirectBeats {
  readonly #options: DirectBeatsOptions;
  /** By dedicated IP. */
  #peers = new Map<string, Peer>();
  #periodMs = 0;
  #detectMs = 0;
  #place = "";
  #transport: DirectTransport | null = null;
  #last: { datagram: Uint8Array; at: number } | null = null;
  #cancelLook = (): void => undefined;

  constructor(options: DirectBeatsOptions) {
    this.#options = options;
  }

  /** Never rejects: without it there are still the beats of the group. */
  async moveTo({ hosts, heartbeat, heartbeatPort: port }: WlbsPolicy, me: ClusterHost): Promise<void> {
    const now = this.#options.clock.monotonicMs();
    const others = hosts.filter(({ hostId }) => hostId !== me.hostId);
    this.#peers = new Map(
      others.map(({ dedicatedIp }) => [dedicatedIp, this.#peers.get(dedicatedIp) ?? newPeer(now)]),
    );
    this.#periodMs = heartbeat.periodMs;
    this.#detectMs = heartbeat.periodMs * heartbeat.tolerance;
    const place = `${me.dedicatedIp}:${port}`;
    if (place === this.#place) return;
    this.close();
    const { open, log } = this.#options;
    try {
      this.#transport = await open({
        address: me.dedicatedIp,
        port,
        inlet: inletOf(port),
        onDatagram: (bytes, from) => this.#arrive(bytes, from),
      });
      this.#place = place;
      // A host that starts behind a firewall must not believe for a moment that it is the first.
      for (const [address, peer] of this.#peers) this.#ask(address, peer, now);
    } catch (error) {
      log.warn(
        { problem: errorText(error) },
        "hosts whose firewall drops heartbeats cannot be answered directly",
      );
    }
  }

  heardByGroup(from: string): void {
    const peer = this.#peers.get(from);
    if (peer) peer.heardByGroupAt = this.#options.clock.monotonicMs();
  }

  /** A datagram that has just been sent to the group. */
  sent(datagram: Uint8Array): void {
    const { clock } = this.#options;
    const now = clock.monotonicMs();
    this.#last = { datagram, at: now };
    for (const [address, peer] of this.#peers)
      if (now - peer.askedAt < this.#copiesMs) this.#copyTo(address, peer, now);
    this.#askMissed();
    // Half a period more, and another one may be missed.
    const isOneLate = [...this.#peers.values()].some(
      ({ heardByGroupAt }) => now - heardByGroupAt >= (missedPeriods - 0.5) * this.#periodMs,
    );
    this.#cancelLook();
    if (isOneLate) this.#cancelLook = clock.after(this.#periodMs / 2, () => this.#askMissed());
  }

  /** An asker repeats its question with its own beats, so slow heartbeats need a longer time. */
  get #copiesMs(): number {
    return Math.max(shortestCopiesMs, 3 * this.#periodMs);
  }

  #askMissed(): void {
    const now = this.#options.clock.monotonicMs();
    for (const [address, peer] of this.#peers) {
      const missedMs = now - peer.heardByGroupAt;
      const pauseMs = missedMs < this.#detectMs ? 0 : askEveryMs;
      if (missedMs < missedPeriods * this.#periodMs || now - peer.hasAskedAt < pauseMs) continue;
      this.#ask(address, peer, now);
    }
  }

  /** May what comes from there come twice, by both ways? */
  isDoubled(from: string): boolean {
    const peer = this.#peers.get(from);
    return peer !== undefined && this.#options.clock.monotonicMs() - peer.hasAskedAt < 2 * this.#copiesMs;
  }

  /** Dedicated IPs of those who are heard only because this host asks them. */
  blocked(): string[] {
    const now = this.#options.clock.monotonicMs();
    return [...this.#peers]
      .filter(
        ([, peer]) =>
          peer.heardDirectlyAt - peer.heardByGroupAt > blockedMs(this.#periodMs) &&
          now - peer.heardDirectlyAt < this.#copiesMs,
      )
      .map(([address]) => address);
  }

  /** When anything came from the other hosts last, by dedicated IP; at first since when it could have. */
  heardAt(): ReadonlyMap<string, number> {
    const times = [...this.#peers].map(
      ([address, peer]) => [address, Math.max(peer.heardByGroupAt, peer.heardDirectlyAt)] as const,
    );
    return new Map(times);
  }

  close(): void {
    this.#cancelLook();
    this.#transport?.close();
    this.#transport = null;
    this.#place = "";
  }

  #arrive(bytes: Uint8Array, from: string): void {
    const peer = this.#peers.get(from);
    if (!peer) return;
    const now = this.#options.clock.monotonicMs();
    if (!question.equals(bytes)) {
      peer.heardDirectlyAt = now;
      return this.#options.onDatagram(bytes, from);
    }
    peer.askedAt = now;
    // At once, since the asker is about to give this host up; but a flood of questions brings no flood of answers.
    if (now - peer.copiedAt >= this.#periodMs / 2) this.#copyTo(from, peer, now);
  }

  #ask(address: string, peer: Peer, now: number): void {
    peer.hasAskedAt = now;
    this.#transport?.send(question, address);
  }

  #copyTo(address: string, peer: Peer, now: number): void {
    // A stopped host sends nothing to the group. Copies of its farewell would look like heartbeats that a switch drops.
    if (this.#last === null || now - this.#last.at > 2 * this.#periodMs) return;
    peer.copiedAt = now;
    this.#transport?.send(this.#last.datagram, address);
  }
}

function newPeer(now: number): Peer {
  return { heardByGroupAt: now, heardDirectlyAt: never, hasAskedAt: never, askedAt: never, copiedAt: never };
}
