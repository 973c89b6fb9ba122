/** Buffers heartbeats that repeat their sender's previous one, unverified, until the state machine next runs. */

/** A datagram, its source address, and when it was read on the state machine's clock. */
export interface ReceivedDatagram {
  bytes: Uint8Array;
  from: string;
  /** It arrived by unicast. */
  isCopy: boolean;
  readAt: number;
}

/** A full cluster sends 31 per period. The limit keeps a flood from exhausting memory. */
const capacity = 128;

export class DeferredHeartbeats {
  #arrivals: ReceivedDatagram[] = [];

  get isEmpty(): boolean {
    return this.#arrivals.length === 0;
  }

  hasRoomFor(count: number): boolean {
    return this.#arrivals.length + count <= capacity;
  }

  add(arrivals: readonly ReceivedDatagram[]): void {
    this.#arrivals.push(...arrivals);
  }

  /** Returns the arrivals in order and clears the buffer. */
  take(): ReceivedDatagram[] {
    const arrivals = this.#arrivals;
    this.#arrivals = [];
    return arrivals;
  }
}
