/** The snapshot that open consoles hold, and its recent changes. Each change is computed once and shared by all subscribers. */
import type { FleetSnapshot, FleetUpdate } from "@bulkhead/api";
import { applyChange, diffJson, type IsMinor, zeroRecentTimes } from "@bulkhead/api/changes";
import { getOwn } from "@bulkhead/core/fleet";

/** A subscriber that falls further behind gets the whole snapshot again. */
const changesMax = 30;
/** Changes of these fields up to this size are not worth sending. */
const noise: Readonly<Record<string, number>> = { lastHeardMsAgo: 1_000, jitterMs: 2 };

export class ChangeLog {
  readonly #isWatched: (cluster: string) => boolean;
  #snapshot: FleetSnapshot | null = null;
  /** The unmodified snapshot from the last update. */
  #source: FleetSnapshot | null = null;
  #changes: FleetUpdate[] = [];
  /** The current snapshot as JSON, computed on demand. */
  #text: string | null = null;
  /** The sequence number of the last change. */
  #count = 0;

  constructor(isWatched: (cluster: string) => boolean) {
    this.#isWatched = isWatched;
  }

  get at(): number {
    return this.#snapshot?.at ?? 0;
  }

  /** Call it with every snapshot that should reach subscribers. */
  update(source: FleetSnapshot): void {
    const before = this.#snapshot;
    const present = zeroRecentTimes(source);
    const previousSource = this.#source;
    this.#source = source;
    if (!before) {
      this.#snapshot = present;
      return;
    }
    const wlbs = present.wlbs.map((cluster, index) => {
      const known = before.wlbs[index];
      if (!known || known.name !== cluster.name || this.#isWatched(cluster.name)) return cluster;
      // While the hosts report nothing new, only the ages in `why` change.
      if (source.wlbs[index]?.hosts === previousSource?.wlbs[index]?.hosts)
        return { ...known, why: cluster.why };
      return applyChange(known, diffJson(known, cluster, isHiddenOrNoise));
    });
    const change = diffJson(before, { ...present, wlbs }, isNoise);
    if (change === null) return;
    this.#snapshot = applyChange(before, change);
    this.#text = null;
    this.#count += 1;
    this.#changes = [...this.#changes, { at: source.at, change: JSON.stringify(change) }].slice(-changesMax);
  }

  /** Returns the messages for a subscriber that has read up to change `from`, or that is new if `from` is null. */
  since(from: number | null): { news: FleetUpdate[]; count: number } {
    const missing = from === null ? Number.POSITIVE_INFINITY : this.#count - from;
    if (missing > this.#changes.length) return { news: this.#whole(), count: this.#count };
    return { news: missing === 0 ? [] : this.#changes.slice(-missing), count: this.#count };
  }

  #whole(): FleetUpdate[] {
    const picture = this.#snapshot;
    if (!picture) return [];
    this.#text ??= JSON.stringify(picture);
    return [{ at: picture.at, picture: this.#text }];
  }
}

const isNoise: IsMinor = (field, before, after) =>
  typeof before === "number" &&
  typeof after === "number" &&
  Math.abs(after - before) <= (getOwn(noise, field) ?? -1);

/** Traffic counters are only shown on a cluster's own page, so they are not sent for other clusters. */
const isHiddenOrNoise: IsMinor = (field, before, after) =>
  field === "traffic" || isNoise(field, before, after);
