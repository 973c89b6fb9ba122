/**
 * Sends and receives heartbeats on the policy's address, and reopens the socket when it fails or the address changes.
 * After a change the old socket stays in use for a while, because peers may not have switched yet. With the unicast
 * transport, the multicast socket only listens and sends test frames.
 */

import { errorText } from "@bulkhead/core/fleet";
import {
  type ClusterHost,
  type Echoes,
  type HeartbeatSignal,
  hasUnicastHeartbeats,
  type Link,
  type MemberId,
  probePort,
  type ReceivedMessage,
  signalPort,
  type WlbsMessage,
  type WlbsPolicy,
} from "@bulkhead/core/wlbs";
import type { MulticastTransport, OpenMulticast, OpenUnicast } from "@bulkhead/net";
import { claimedCluster, HeartbeatCodec, type HeartbeatKey, type HeartbeatVerdict } from "@bulkhead/protocol";
import type { Clock, Logger } from "@bulkhead/runtime";
import { ClockSkews } from "./clock-skews.ts";
import { DeferredHeartbeats, type ReceivedDatagram } from "./deferred-heartbeats.ts";
import { RejectionCounter } from "./rejections.ts";
import { UnicastHeartbeats } from "./unicast-heartbeats.ts";

const reopenDelayMs = 1_000;
/** Long enough for a policy to reach every reachable host. */
const previousSocketMs = 60_000;
/** Payload of probe frames and unsigned signals. Only their arrival matters. */
const probePayload = Buffer.from("bulkhead probe");

export interface HeartbeatChannelOptions {
  openMulticast: OpenMulticast;
  /** If omitted, heartbeats go only to the multicast group. */
  openUnicast?: OpenUnicast;
  clock: Clock;
  log: Logger;
  machine: HeartbeatConsumer;
  /** Receives all pending messages in arrival order, starting with any deferred ones. */
  onMessages(messages: ReceivedMessage[]): void;
  /** Called when every new datagram repeated an earlier heartbeat and was deferred. */
  onDeferred(): void;
  /** A peer has measured a loss of packets to or from this host. */
  onComplaint?: () => void;
  /** The kernel with this dedicated IP has answered a roll call. */
  onPresent?: (address: string) => void;
}

/** The parts of the state machine that the heartbeat channel uses. */
interface HeartbeatConsumer {
  /** The state machine's clock, in ms. */
  now(): number;
  /** Whether unchanged heartbeats from current members may be deferred. */
  mayBuffer(): boolean;
  isInOurEpoch(sender: MemberId): boolean;
  /** Records that heartbeats from these senders were read at `readAt` and deferred. */
  keep(senders: readonly MemberId[], readAt: number): void;
}

/** The heartbeat endpoint. A change to any field requires a new socket. */
interface SocketAddress {
  group: string;
  port: number;
  address: string;
  cluster: string;
}

export class HeartbeatChannel {
  readonly #options: HeartbeatChannelOptions;
  #clockOffsetMs: number | undefined;
  readonly #skews: ClockSkews;
  readonly #unicast: UnicastHeartbeats | null;
  #codec: HeartbeatCodec | null = null;
  #endpoint: SocketAddress | null = null;
  #transport: MulticastTransport | null = null;
  #previous: MulticastTransport | null = null;
  #cancelTimer: () => void = () => undefined;
  #pending: Omit<ReceivedDatagram, "readAt">[] = [];
  readonly #deferred = new DeferredHeartbeats();
  #closed = false;
  #isUnicast = false;
  /** Index of the interface on which the socket joined the group. */
  #interfaceIndex: number | undefined;
  /** This host's ID; 0 until it is known. */
  #hostId = 0;
  /** Counts of dropped datagrams, by reason. */
  readonly rejections: RejectionCounter;

  constructor(options: HeartbeatChannelOptions) {
    this.#options = options;
    this.#skews = new ClockSkews(options.clock);
    this.rejections = new RejectionCounter(options.clock, options.log);
    const { openUnicast: open, clock, log, onComplaint, onPresent } = options;
    const onDatagram = (bytes: Uint8Array, from: string): void =>
      this.#enqueue({ bytes, from, isCopy: true });
    this.#unicast = open
      ? new UnicastHeartbeats({ open, clock, log, onDatagram, onComplaint, onPresent })
      : null;
  }

  /** Takes the keys newest first: the first one signs, and all are accepted. Throws if a key is too short. */
  useKeys(keys: readonly HeartbeatKey[]): void {
    if (this.#codec) this.#codec.setKeys(keys);
    else this.#codec = new HeartbeatCodec({ keys });
  }

  /** Rejects if the host's address is not configured, in which case the current socket stays in use. */
  async moveTo(policy: WlbsPolicy, me: ClusterHost): Promise<void> {
    const { cluster, heartbeatGroup: group, heartbeatPort: port } = policy;
    const endpoint = { group, port, address: me.dedicatedIp, cluster };
    this.#hostId = me.hostId;
    const isUnchanged = this.#transport && JSON.stringify(endpoint) === JSON.stringify(this.#endpoint);
    const transport = isUnchanged ? null : await this.#open(endpoint);
    await this.#unicast?.moveTo(policy, me).catch(async (error: unknown) => {
      await transport?.close();
      throw error;
    });
    this.#isUnicast = hasUnicastHeartbeats(policy);
    if (!transport) return;
    await this.#previous?.close();
    const previous = this.#transport;
    this.#previous = previous;
    this.#transport = transport;
    this.#endpoint = endpoint;
    if (previous) this.#options.clock.after(previousSocketMs, () => this.#closePrevious(previous));
  }

  /** A socket stays on the interface that had the address when it was opened, so a move needs a new one. */
  useLink({ up, index }: Link): void {
    if (this.#closed || (this.#endpoint && !up)) return;
    const isCurrent = this.#transport !== null && index === this.#interfaceIndex;
    this.#interfaceIndex = index;
    if (!this.#endpoint || isCurrent) return;
    this.#cancelTimer();
    void this.#transport?.close();
    this.#transport = null;
    // A new object, so that a socket that is still being opened is discarded.
    this.#endpoint = { ...this.#endpoint };
    this.#tryOpen(this.#endpoint);
  }

  send(message: WlbsMessage): void {
    if (!this.#codec) return;
    const datagram = this.#codec.encode(message, this.#wallMs());
    if (!this.#isUnicast) this.#transport?.send(datagram);
    if (!this.#isUnicast) this.#previous?.send(datagram);
    this.#unicast?.sent(datagram);
  }

  /** Dedicated IPs of the hosts whose multicast heartbeats are dropped before they reach this host. */
  blocked(): string[] {
    return this.#unicast?.blocked() ?? [];
  }

  /** When each peer was last heard, by dedicated IP. Empty if unicast heartbeats are disabled. */
  heardAt(): ReadonlyMap<string, number> {
    return this.#unicast?.heardAt() ?? new Map();
  }

  async testLink(addresses: readonly string[]): Promise<Echoes[]> {
    return (await this.#unicast?.echoes.test(addresses)) ?? [];
  }

  callRoll(address: string): void {
    this.#unicast?.callRoll(address);
  }

  /** Sends an unsigned signal for peers whose firewalls drop our heartbeats. */
  sendSignal(signal: HeartbeatSignal): void {
    if (!this.#endpoint) return;
    const port = signalPort(this.#endpoint.port, signal);
    if (this.#isUnicast) this.#unicast?.signal(probePayload, port);
    else this.#transport?.probe(probePayload, port);
  }

  /** Sends a frame that the data plane readdresses to the cluster MAC, so that peers can check that they get it. */
  probe(): void {
    if (this.#endpoint) this.#transport?.probe(probePayload, probePort(this.#endpoint.port));
  }

  /** True if there are deferred heartbeats that the state machine has not seen. */
  get hasDeferred(): boolean {
    return !this.#deferred.isEmpty;
  }

  /** Verifies and returns the deferred heartbeats, and clears the buffer. */
  takeDeferred(): ReceivedMessage[] {
    return this.#decodeAll(this.#deferred.take());
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.#cancelTimer();
    this.#unicast?.close();
    await this.#transport?.close();
    await this.#previous?.close();
    this.#transport = null;
    this.#previous = null;
  }

  #open(endpoint: SocketAddress): Promise<MulticastTransport> {
    return this.#options.openMulticast({
      ...endpoint,
      onDatagram: (bytes, from) => {
        this.#unicast?.noteMulticast(from);
        this.#enqueue({ bytes, from, isCopy: false });
      },
      onBroken: (reason) => this.#scheduleReopen(endpoint, reason),
    });
  }

  /** Batches datagrams: they are processed once the socket's queue has been emptied. */
  #enqueue(datagram: Omit<ReceivedDatagram, "readAt">): void {
    this.#pending.push(datagram);
    if (this.#pending.length === 1) setImmediate(() => this.#read());
  }

  #read(): void {
    const readAt = this.#options.machine.now();
    const arrivals = this.#pending.map(({ bytes, from, isCopy }) => ({ bytes, from, isCopy, readAt }));
    this.#pending = [];
    if (this.#closed) return;
    if (this.#tryDefer(arrivals, readAt)) return this.#options.onDeferred();
    const heard = [...this.takeDeferred(), ...this.#decodeAll(arrivals)];
    if (heard.length > 0) this.#options.onMessages(heard);
  }

  /** Defers all of them or none, to preserve their order. */
  #tryDefer(arrivals: readonly ReceivedDatagram[], readAt: number): boolean {
    const { machine } = this.#options;
    if (!machine.mayBuffer() || !this.#deferred.hasRoomFor(arrivals.length)) return false;
    const senders: MemberId[] = [];
    for (const { bytes } of arrivals) {
      const sender = this.#codec?.repeatedBy(bytes);
      if (!sender || !machine.isInOurEpoch(sender)) return false;
      senders.push(sender);
    }
    this.#deferred.add(arrivals);
    machine.keep(senders, readAt);
    return true;
  }

  #decodeAll(arrivals: readonly ReceivedDatagram[]): ReceivedMessage[] {
    const heard: ReceivedMessage[] = [];
    const wallMs = this.#wallMs();
    for (const arrival of arrivals) {
      const message = this.#decode(arrival, wallMs);
      if (!message) continue;
      if (arrival.isCopy) this.#unicast?.noteAuthentic(arrival.from);
      heard.push({ message, heardAt: arrival.readAt });
    }
    return heard;
  }

  /** Reads the wall clock only once, so that setting it later makes no heartbeat stale. The codec's handshake handles a wrong clock. */
  #wallMs(): number {
    const { clock } = this.#options;
    this.#clockOffsetMs ??= clock.nowMs() - clock.monotonicMs();
    return clock.monotonicMs() + this.#clockOffsetMs;
  }

  /** Returns null, and counts the rejection, if the datagram is invalid. */
  #decode(arrival: ReceivedDatagram, wallMs: number): WlbsMessage | null {
    const { bytes, from } = arrival;
    const verdict = this.#codec?.decode(bytes, wallMs, this.#hostId);
    if (!verdict) return null;
    if (!verdict.ok) {
      if (verdict.reply && !this.#isUnicast) this.#transport?.send(verdict.reply);
      if (verdict.reply) this.#unicast?.reply(verdict.reply, from);
      this.#recordRejection(verdict, arrival);
      return null;
    }
    const { cluster } = verdict.message;
    if (cluster === this.#endpoint?.cluster) return verdict.message;
    this.rejections.record("other-cluster", from, `cluster ${cluster}`);
    return null;
  }

  #recordRejection(
    { reason, skewMs }: HeartbeatVerdict & { ok: false },
    { bytes, from }: ReceivedDatagram,
  ): void {
    if (reason === "handshake") return;
    if (skewMs !== undefined) {
      const estimate = this.#skews.estimate(from, skewMs);
      // Until then, the sender may still respond to the challenge.
      if (this.#skews.hasLasted(from)) this.rejections.record(reason, from, describeSkew(estimate));
      return;
    }
    // Another cluster has its own keys.
    const cluster = reason === "bad-signature" || reason === "unknown-key" ? claimedCluster(bytes) : null;
    if (cluster !== null && cluster !== this.#endpoint?.cluster)
      return this.rejections.record("other-cluster", from, `cluster ${cluster}`);
    // Duplicates are expected while two sockets are in use or a peer also sends unicast copies, so don't report them.
    const hasTwoPaths = this.#previous !== null || this.#unicast?.mayDuplicate(from) === true;
    if (!hasTwoPaths || (reason !== "replayed" && reason !== "reordered"))
      this.rejections.record(reason, from, "");
  }

  #scheduleReopen(endpoint: SocketAddress, reason: string): void {
    if (this.#closed || endpoint !== this.#endpoint) return;
    this.#transport = null;
    this.#options.log.warn({ reason, address: endpoint.address }, "heartbeat socket failed; reopening it");
    this.#cancelTimer = this.#options.clock.after(reopenDelayMs, () => this.#tryOpen(endpoint));
  }

  #tryOpen(endpoint: SocketAddress): void {
    this.#open(endpoint).then(
      (transport) => this.#adopt(endpoint, transport),
      (error: unknown) => this.#scheduleReopen(endpoint, errorText(error)),
    );
  }

  /** The endpoint may have changed, or the channel closed, while the socket was being opened. */
  #adopt(endpoint: SocketAddress, transport: MulticastTransport): void {
    if (this.#closed || endpoint !== this.#endpoint) void transport.close();
    else this.#transport = transport;
  }

  #closePrevious(previous: MulticastTransport): void {
    if (previous === this.#previous) this.#previous = null;
    void previous.close();
  }
}

/** Describes the clock skew between us and the sender of a stale heartbeat. */
function describeSkew(skewMs: number): string {
  return `its clock is ${Math.abs(skewMs / 1000).toFixed(1)} s ${skewMs > 0 ? "ahead" : "behind"}`;
}
