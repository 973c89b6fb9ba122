/** An in-memory kernel for unit tests. It stores data planes and tracks a lease on the given clock. */
import {
  type Connection,
  type DataPlane,
  type DataPlaneBackend,
  type LeaseLeft,
  MARK,
  noTraffic,
  type Observation,
  type ObservedHeartbeat,
} from "@bulkhead/core/wlbs";

export class FakeBackend implements DataPlaneBackend {
  current: DataPlane | null = null;
  /** How many times a data plane was set or removed. */
  sets = 0;
  removals = 0;
  renewals = 0;
  /** Set this to make the next install fail with this message. */
  failNext: string | null = null;
  /** Set this to simulate another program flushing our tables. */
  isDamaged = false;
  isClosed = false;
  /** The least time that was left on the lease at any renewal since this was last reset, in ms. */
  leastLeftMs = Number.POSITIVE_INFINITY;
  open: Connection[] = [];
  /** Returns the heartbeats that reached the NIC. */
  beats: () => ObservedHeartbeat[] = () => [];
  seen: Omit<Observation, "traffic" | "hasDnat"> = {
    clients: {},
    probesHeardFrom: [],
    claims: [],
    sticky: [],
  };
  traffic = noTraffic;
  #leaseEndsAt = 0;
  readonly #monotonicMs: () => number;

  constructor(monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs;
  }

  get leaseAlive(): boolean {
    return this.#monotonicMs() < this.#leaseEndsAt;
  }

  /** The first rule's buckets that this kernel owns. */
  get owned(): number[] {
    const marks = this.current?.tables[0]?.marks ?? new Uint8Array();
    return [...marks.keys()].filter((bucket) => marks[bucket] === MARK.owned);
  }

  async set(plane: DataPlane | null, leaseLeft: LeaseLeft): Promise<boolean> {
    if (plane === null) return this.#remove();
    const failure = this.failNext;
    this.failNext = null;
    if (failure !== null) throw new Error(failure);
    if (this.current && plane.generation < this.current.generation) throw new Error("older generation");
    const isNew = plane !== this.current || this.isDamaged;
    this.current = plane;
    this.isDamaged = false;
    this.sets += 1;
    await this.renew(leaseLeft);
    return isNew;
  }

  async renew(leaseLeft: LeaseLeft): Promise<boolean> {
    if (!this.current || this.isDamaged) return false;
    this.renewals += 1;
    this.leastLeftMs = Math.min(this.leastLeftMs, this.#leaseEndsAt - this.#monotonicMs());
    this.#leaseEndsAt = this.#monotonicMs() + leaseLeft();
    return leaseLeft() >= 1;
  }

  async counters(): Promise<Observation> {
    const traffic = { ...this.traffic, leaseRenewals: this.renewals };
    return { ...this.seen, traffic, hasDnat: false };
  }

  async beatsSeen(): Promise<ObservedHeartbeat[]> {
    return this.beats();
  }

  async connections(): Promise<Connection[]> {
    return this.open;
  }

  close(): void {
    this.isClosed = true;
  }

  #remove(): boolean {
    this.removals += 1;
    this.current = null;
    this.open = [];
    this.#leaseEndsAt = 0;
    return true;
  }
}
