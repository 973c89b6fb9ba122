/** Each agent's latest inventory, status and connection state. Kept in memory only: agents resend it when they reconnect. */
import { covers, type Stamp } from "@bulkhead/core/evidence";
import { currentAgentLevel } from "@bulkhead/core/fleet";
import { isSameConfigurationEpoch, type PairOperation } from "@bulkhead/core/mscs";
import type { InventoryReport, StatusReport } from "@bulkhead/protocol";
import type { Clock } from "@bulkhead/runtime";
import type { ChangeFeed } from "../change-feed.ts";
import { Hook } from "../hook.ts";
import { ClockSkew } from "./clock-skew.ts";
import { RateWindow } from "./rates.ts";

/** Three missed one-second reports, plus a margin. */
export const staleAfterMs = 4_000;

/** A node's result, as it arrived. `receipts.ts` compares it with later reports. */
export interface Receipt {
  node: string;
  /** Null if the result has none, as after a timeout. The other fields are then used instead. */
  stamp: Stamp | null;
  /** How many of the node's reports don't show it. */
  reports: number;
  /** The ID of the operation that has ended. */
  operation?: string;
}

export interface LiveNode {
  name: string;
  online: boolean;
  /** When `online` last changed. */
  onlineSince: number;
  lastSeenAt: number | null;
  /** From its latest hello. See `agent-level.ts` in core. */
  agentLevel: number;
  inventory: InventoryReport | null;
  status: StatusReport | null;
  /** The time of receipt, which does not depend on the node's clock. */
  statusAt: number | null;
  /** The send time by the node's clock, for comparison with other times in the report. */
  statusSentAt: number | null;
  /** The stamp of `status`, if that came over the current link. */
  stamp: Stamp | null;
  /** The number of reports so far. */
  reports: number;
  /** The node's response to its latest bundle, until a report has covered its stamp. */
  bundleReceipt: Receipt | null;
  /** The commands that were sent to the node, until its reports show them. Its peer may report their effect first. */
  sentOperations: Set<PairOperation>;
  clockSkew: ClockSkew;
  /** When the node began to report continuously that it is the converged default host (coordinator). */
  coordinatorSince: number | null;
  /** When the node of a pair first reported its present configuration of the CIB. */
  configurationSince: number;
  rates: RateWindow;
  /** The value of the fleet's change counter at this node's latest change. */
  changedAt: number;
  /** The latest report, if only its metrics differ from `status`. It is parsed on demand. */
  unread: { read(): StatusReport | null; atMs: number } | null;
}

export class LiveFleet {
  /** Fires after every report, including one in which only the metrics changed. */
  readonly onReport = new Hook<[node: string]>();
  readonly #nodes = new Map<string, LiveNode>();
  #changes = 0;
  #inventories = 0;
  readonly #clock: Clock;
  readonly #feed: ChangeFeed;

  constructor(clock: Clock, feed: ChangeFeed) {
    this.#clock = clock;
    this.#feed = feed;
  }

  get(name: string): LiveNode | null {
    return this.#nodes.get(name) ?? null;
  }

  all(): LiveNode[] {
    return [...this.#nodes.values()];
  }

  /** True while the last status of the node is recent enough to be shown as its state. */
  isFresh(node: LiveNode | null, now: number): node is LiveNode & { status: StatusReport; statusAt: number } {
    return node !== null && node.online && node.statusAt !== null && now - node.statusAt <= staleAfterMs;
  }

  online(name: string, agentLevel = currentAgentLevel): void {
    this.#entry(name).agentLevel = agentLevel;
    // So a stamp of another boot is always later than the results on this link.
    this.#entry(name).stamp = null;
    this.#presence(name, true);
  }

  offline(name: string): void {
    this.#presence(name, false);
  }

  /** Increases with every report, except for metrics that have not been parsed. */
  get changes(): number {
    return this.#changes;
  }

  /** Increases with every inventory. */
  get inventories(): number {
    return this.#inventories;
  }

  inventory(name: string, inventory: InventoryReport): void {
    const node = this.#entry(name);
    node.inventory = inventory;
    this.#inventories += 1;
    node.lastSeenAt = this.#clock.nowMs();
    this.#feed.notify();
  }

  status(name: string, status: StatusReport, { at, stamp }: { at?: number; stamp?: Stamp } = {}): void {
    const node = this.#entry(name);
    this.#heard(node, at ?? null);
    node.unread = null;
    node.stamp = stamp ?? null;
    const awaited = node.bundleReceipt?.stamp;
    if (awaited && covers(node.stamp, awaited)) node.bundleReceipt = null;
    this.#take(node, status, this.#clock.monotonicMs());
    this.#feed.notify();
    this.onReport.emit(name);
  }

  /** Records a report in which only the metrics changed. */
  metricsOnly(name: string, { sentAt, read }: { sentAt: number; read(): StatusReport | null }): void {
    const node = this.#entry(name);
    this.#heard(node, sentAt);
    node.unread = { read, atMs: this.#clock.monotonicMs() };
    this.#feed.notify();
    this.onReport.emit(name);
  }

  /** Call it as soon as a result has arrived. */
  receipt(node: string, { stamp }: { stamp?: Stamp } = {}): Receipt {
    return { node, stamp: stamp ?? null, reports: this.get(node)?.reports ?? 0 };
  }

  answeredBundle(name: string, result: { stamp?: Stamp } = {}): void {
    this.#entry(name).bundleReceipt = this.receipt(name, result);
  }

  /** Returns the function that takes it back. */
  expectOperation(name: string, operation: PairOperation): () => void {
    const node = this.#entry(name);
    node.sentOperations.add(operation);
    return () => {
      node.sentOperations.delete(operation);
      node.changedAt = ++this.#changes;
    };
  }

  /** Parses the pending metrics of these nodes. */
  parseMetrics(names: Iterable<string>): void {
    for (const name of names) {
      const node = this.get(name);
      const { read, atMs } = node?.unread ?? {};
      if (!node || !read || atMs === undefined) continue;
      node.unread = null;
      const status = read();
      if (status) this.#take(node, status, atMs);
    }
  }

  #heard(node: LiveNode, sentAt: number | null): void {
    const now = this.#clock.nowMs();
    node.statusAt = now;
    node.reports += 1;
    node.statusSentAt = sentAt;
    if (sentAt !== null) node.clockSkew.add(sentAt - now);
    node.lastSeenAt = now;
  }

  /** `atMs` is the time of receipt on the monotonic clock. */
  #take(node: LiveNode, status: StatusReport, atMs: number): void {
    const now = this.#clock.nowMs();
    const [before, after] = [node.status, status].map(
      (each) => each?.service === "mscs" && each.mscs.view.cibEpoch,
    );
    if (!before || !after || !isSameConfigurationEpoch(before, after)) node.configurationSince = now;
    node.status = status;
    node.changedAt = ++this.#changes;
    const isCoordinator =
      status.service === "wlbs" && status.wlbs.isDefaultHost && status.wlbs.state === "converged";
    node.coordinatorSince = isCoordinator ? (node.coordinatorSince ?? now) : null;
    if (status.service === "wlbs") {
      const { acceptedPackets, acceptedBytes } = status.wlbs.traffic;
      node.rates.add({ atMs, packets: acceptedPackets, bytes: acceptedBytes });
    }
  }

  /** Drops a revoked node's state. */
  forget(name: string): void {
    this.#nodes.delete(name);
    this.#inventories += 1;
    this.#feed.notify();
  }

  #presence(name: string, online: boolean): void {
    const node = this.#entry(name);
    const now = this.#clock.nowMs();
    if (online) node.lastSeenAt = now;
    if (node.online !== online) {
      node.onlineSince = now;
      node.clockSkew = new ClockSkew();
    }
    if (!online) node.coordinatorSince = null;
    node.online = online;
    node.changedAt = ++this.#changes;
    this.#feed.notify();
  }

  #entry(name: string): LiveNode {
    const known = this.#nodes.get(name);
    if (known) return known;
    const node: LiveNode = {
      name,
      online: false,
      onlineSince: this.#clock.nowMs(),
      lastSeenAt: null,
      agentLevel: currentAgentLevel,
      inventory: null,
      status: null,
      statusAt: null,
      statusSentAt: null,
      stamp: null,
      reports: 0,
      bundleReceipt: null,
      sentOperations: new Set(),
      clockSkew: new ClockSkew(),
      coordinatorSince: null,
      configurationSince: 0,
      rates: new RateWindow(),
      changedAt: ++this.#changes,
      unread: null,
    };
    this.#nodes.set(name, node);
    return node;
  }
}
