/** Chooses the source ports with which an observer reaches each host of a port rule. */
import { type Affinity, type BucketTable, bucketOf, checkPorts } from "../wlbs/index.ts";

/** One observer's address, as the hosts of one rule hash it. */
export class SourcePorts {
  readonly #bucketOf: (port: number) => number;
  readonly #affinity: Affinity;
  /** By port, from the first check port. -1 until it is needed. */
  readonly #buckets = new Int16Array(checkPorts.count).fill(-1);

  constructor(address: string, { affinity, seed }: { affinity: Affinity; seed: number }) {
    this.#bucketOf = (port) => bucketOf(affinity, { address, port }, seed);
    this.#affinity = affinity;
  }

  /** The ID of the host that gets a connection from this port. */
  hostOf(table: BucketTable, port: number): number {
    const index = port - checkPorts.first;
    let bucket = this.#buckets[index] ?? -1;
    if (bucket < 0) {
      bucket = this.#bucketOf(port);
      this.#buckets[index] = bucket;
    }
    return table[bucket] ?? 0;
  }

  /** One port for each of the hosts that this address can reach. */
  choose(table: BucketTable, hostIds: ReadonlySet<number>, round: number): number[] {
    const ports = new Map<number, number>();
    const tries = this.#affinity === "none" ? checkPorts.count : 1;
    for (let step = 0; step < tries && ports.size < hostIds.size; step++) {
      const port = checkPort(round, step);
      const hostId = this.hostOf(table, port);
      if (hostIds.has(hostId) && !ports.has(hostId)) ports.set(hostId, port);
    }
    return [...ports.values()];
  }
}

/** Each round starts elsewhere, because a firewall may drop a connection that reuses the ports of a recent one. */
export function checkPort(round: number, step = 0): number {
  return checkPorts.first + ((round * 37 + step) % checkPorts.count);
}
