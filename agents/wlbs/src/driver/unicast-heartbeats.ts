/**
 * Unicast copies of heartbeats. With `heartbeatTransport: unicast`, every peer gets them. Otherwise they are the fallback
 * for a firewall or switch that drops multicast: a host that misses a peer sends it a request, and then gets copies for
 * a while. Without them, the host would assume that it is the only one left and serve every other host's clients too.
 * Most firewalls admit replies, and our rules route them around the rest (`packages/nft/src/ruleset/heartbeats.ts`).
 *
 * Requests are sent under both transports, so hosts keep hearing each other while a policy changes the transport.
 */

import { errorText } from "@bulkhead/core/fleet";
import {
  type ClusterHost,
  hasUnicastHeartbeats,
  loopbackEndpoint,
  rollCall,
  type WlbsPolicy,
} from "@bulkhead/core/wlbs";
import type { OpenUnicast, UnicastTransport } from "@bulkhead/net";
import type { Clock, Logger } from "@bulkhead/runtime";
import { EchoExchange } from "./echoes.ts";

/** Unauthenticated, because it only gets a cluster host copies of what is multicast anyway. */
const copyRequest = Buffer.from("bulkhead: I miss your heartbeats");
const [rollCallRequest, rollCallAnswer] = [
  Buffer.from(rollCall.request, "latin1"),
  Buffer.from(rollCall.answer, "latin1"),
];
/** How long a requester receives copies, and how often it repeats the request. */
const minCopyWindowMs = 3_000;
const requestIntervalMs = 1_000;
/**
 * Request copies after this many periods without a heartbeat. A lease can expire less than three periods after the
 * last heartbeat, and the copies must renew it before then.
 */
const missedPeriods = 1.2;
/** Multicast silence shorter than this is treated as ordinary packet loss. */
export const blockedMs = (periodMs: number): number => Math.max(5_000, 3 * periodMs);

/** Room for a full cluster, and as many hosts again that the policy does not list. */
const maxPeers = 64;

const never = Number.NEGATIVE_INFINITY;

export interface UnicastHeartbeatsOptions {
  open: OpenUnicast;
  clock: Clock;
  log: Logger;
  onDatagram(bytes: Uint8Array, from: string): void;
  onComplaint?: (() => void) | undefined;
  onPresent?: ((address: string) => void) | undefined;
}

/** Monotonic timestamps in ms. */
interface Peer {
  /** False for a host that only an older or newer policy lists. It is a peer for as long as we hear it. */
  isListed: boolean;
  /** Since when its multicast heartbeats should have arrived. */
  expectedSince: number;
  lastMulticastAt: number;
  lastUnicastAt: number;
  lastEchoAt: number;
  /** When we last asked the peer for copies, when it last asked us, and when we last sent it one. */
  requestSentAt: number;
  requestReceivedAt: number;
  copiedAt: number;
}

export class UnicastHeartbeats {
  readonly echoes: EchoExchange;
  readonly #options: UnicastHeartbeatsOptions;
  /** Keyed by dedicated IP. */
  #peers = new Map<string, Peer>();
  /** Whether the policy's transport is unicast. */
  #isOnlyPath = false;
  #periodMs = 0;
  #detectMs = 0;
  #endpoint = "";
  #transport: UnicastTransport | null = null;
  #last: { datagram: Uint8Array; at: number } | null = null;
  #cancelRecheck = (): void => undefined;

  constructor(options: UnicastHeartbeatsOptions) {
    this.#options = options;
    this.echoes = new EchoExchange({
      clock: options.clock,
      send: (bytes, address) => this.#transport?.send(bytes, address),
      onComplaint: () => options.onComplaint?.(),
    });
  }

  /** Rejects only if the transport is unicast, because multicast heartbeats work without copies. */
  async moveTo(policy: WlbsPolicy, me: ClusterHost): Promise<void> {
    const { heartbeat, heartbeatPort: port } = policy;
    const now = this.#options.clock.monotonicMs();
    this.#listPeers(policy, me, now);
    // Multicast was not expected until now, so its absence so far is no fault.
    if (this.#isOnlyPath && !hasUnicastHeartbeats(policy))
      for (const peer of this.#peers.values()) peer.expectedSince = now;
    this.#isOnlyPath = hasUnicastHeartbeats(policy);
    this.#periodMs = heartbeat.periodMs;
    this.#detectMs = heartbeat.periodMs * heartbeat.tolerance;
    const endpoint = `${me.dedicatedIp}:${port}`;
    if (endpoint === this.#endpoint) return;
    this.close();
    const { open, log } = this.#options;
    try {
      this.#transport = await open({
        address: me.dedicatedIp,
        port,
        inlet: loopbackEndpoint(port),
        onDatagram: (bytes, from) => this.#receive(bytes, from),
      });
      this.#endpoint = endpoint;
      // A host that starts behind a firewall must never assume, even briefly, that it is the first.
      for (const [address, peer] of this.#peers) this.#requestCopies(address, peer, now);
    } catch (error) {
      if (this.#isOnlyPath) throw new Error(`Cannot start heartbeats on ${endpoint}: ${errorText(error)}.`);
      log.warn(
        { problem: errorText(error) },
        "cannot send unicast heartbeats to hosts whose firewall drops multicast",
      );
    }
  }

  #listPeers({ hosts }: WlbsPolicy, me: ClusterHost, now: number): void {
    for (const peer of this.#peers.values()) peer.isListed = false;
    for (const { dedicatedIp } of hosts)
      this.#peers.set(dedicatedIp, { ...(this.#peers.get(dedicatedIp) ?? newPeer(now)), isListed: true });
    this.#peers.delete(me.dedicatedIp);
  }

  /**
   * Call for each copy with a valid signature. A host that was added before we got the policy that lists it must hear us, or it
   * would form a cluster of its own.
   */
  noteAuthentic(from: string): void {
    if (this.#peers.has(from) || this.#peers.size >= maxPeers) return;
    const now = this.#options.clock.monotonicMs();
    const peer = { ...newPeer(now), lastUnicastAt: now, requestReceivedAt: now };
    this.#peers.set(from, peer);
    this.#copyTo(from, peer, now);
  }

  /** Sends a datagram to another port of every peer. */
  signal(bytes: Uint8Array, port: number): void {
    for (const address of this.#peers.keys()) this.#transport?.send(bytes, address, port);
  }

  reply(datagram: Uint8Array, address: string): void {
    if (this.#peers.has(address) || this.#isOnlyPath) this.#transport?.send(datagram, address);
  }

  callRoll(address: string): void {
    this.#transport?.send(rollCallRequest, address);
  }

  noteMulticast(from: string): void {
    const peer = this.#peers.get(from);
    if (peer) peer.lastMulticastAt = this.#options.clock.monotonicMs();
  }

  /** Call with each datagram that this host sends. */
  sent(datagram: Uint8Array): void {
    const { clock } = this.#options;
    const now = clock.monotonicMs();
    this.#last = { datagram, at: now };
    for (const [address, peer] of this.#peers) {
      if (!peer.isListed && now - lastHeardAt(peer) > this.#copyWindowMs + this.#detectMs)
        this.#peers.delete(address);
      else if (this.#isOnlyPath || now - peer.requestReceivedAt < this.#copyWindowMs)
        this.#copyTo(address, peer, now);
    }
    this.#requestMissing();
    // If a peer will count as missing within half a period, check again then.
    const isAnyLate = [...this.#peers.values()].some(
      (peer) =>
        now - (this.#isOnlyPath ? lastHeardAt(peer) : peer.lastMulticastAt) >=
        (missedPeriods - 0.5) * this.#periodMs,
    );
    this.#cancelRecheck();
    if (isAnyLate) this.#cancelRecheck = clock.after(this.#periodMs / 2, () => this.#requestMissing());
  }

  /** Requests are repeated at the heartbeat rate, so slow heartbeats need a longer window. */
  get #copyWindowMs(): number {
    return Math.max(minCopyWindowMs, 3 * this.#periodMs);
  }

  #requestMissing(): void {
    const now = this.#options.clock.monotonicMs();
    for (const [address, peer] of this.#peers) {
      const missedMs = now - peer.lastMulticastAt;
      const pauseMs = missedMs < this.#detectMs ? 0 : requestIntervalMs;
      if (missedMs < missedPeriods * this.#periodMs || now - peer.requestSentAt < pauseMs) continue;
      this.#requestCopies(address, peer, now);
    }
  }

  /** Whether this peer's heartbeats may arrive twice, by multicast and by unicast. */
  mayDuplicate(from: string): boolean {
    const peer = this.#peers.get(from);
    const lastCopyAt = peer ? Math.max(peer.requestSentAt, peer.lastUnicastAt) : never;
    return this.#options.clock.monotonicMs() - lastCopyAt < 2 * this.#copyWindowMs;
  }

  /** Dedicated IPs of the peers that are heard only by unicast, although the transport is multicast. */
  blocked(): string[] {
    if (this.#isOnlyPath) return [];
    const now = this.#options.clock.monotonicMs();
    return [...this.#peers]
      .filter(
        ([, peer]) =>
          peer.lastUnicastAt - Math.max(peer.lastMulticastAt, peer.expectedSince) >
            blockedMs(this.#periodMs) && now - peer.lastUnicastAt < this.#copyWindowMs,
      )
      .map(([address]) => address);
  }

  /** When each peer was last heard, by dedicated IP. Initially, the time when we started listening for it. */
  heardAt(): ReadonlyMap<string, number> {
    return new Map([...this.#peers].map(([address, peer]) => [address, lastHeardAt(peer)]));
  }

  close(): void {
    this.#cancelRecheck();
    this.#transport?.close();
    this.#transport = null;
    this.#endpoint = "";
  }

  #receive(bytes: Uint8Array, from: string): void {
    if (rollCallAnswer.equals(bytes)) return this.#options.onPresent?.(from);
    const peer = this.#peers.get(from);
    const now = this.#options.clock.monotonicMs();
    if (peer && this.echoes.receive(bytes, from)) {
      peer.lastEchoAt = now;
      return;
    }
    if (rollCallRequest.equals(bytes)) return;
    if (!copyRequest.equals(bytes)) {
      if (peer) peer.lastUnicastAt = now;
      return this.#options.onDatagram(bytes, from);
    }
    if (!peer) return;
    peer.requestReceivedAt = now;
    // Reply at once, because the peer is about to declare this host dead, but rate-limit the replies.
    if (!this.#isOnlyPath && now - peer.copiedAt >= this.#periodMs / 2) this.#copyTo(from, peer, now);
  }

  #requestCopies(address: string, peer: Peer, now: number): void {
    peer.requestSentAt = now;
    this.#transport?.send(copyRequest, address);
  }

  #copyTo(address: string, peer: Peer, now: number): void {
    // A stopped host sends nothing. Copies of its farewell would look like heartbeats that a switch drops.
    if (this.#last === null || now - this.#last.at > 2 * this.#periodMs) return;
    peer.copiedAt = now;
    this.#transport?.send(this.#last.datagram, address);
  }
}

/** Requests and echoes count too: the NIC's record of heartbeats cannot tell them apart. */
function lastHeardAt({ lastMulticastAt, lastUnicastAt, requestReceivedAt, lastEchoAt }: Peer): number {
  return Math.max(lastMulticastAt, lastUnicastAt, requestReceivedAt, lastEchoAt);
}

function newPeer(now: number): Peer {
  return {
    isListed: false,
    expectedSince: now,
    lastMulticastAt: now,
    lastUnicastAt: never,
    lastEchoAt: never,
    requestSentAt: never,
    requestReceivedAt: never,
    copiedAt: never,
  };
}
