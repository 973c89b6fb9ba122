/** The events between explored states, by their target. There are tens of millions, so they are kept outside the heap. */
import { type EventKind, eventKinds } from "./events.ts";

export interface Target {
  /** Where the newest edge to this state is stored, or -1. */
  lastEdge: number;
}

export class Edges {
  /** For each edge: its source's index, its kind, and the place of the previous edge to the same target. */
  #cells = new Int32Array(3 * 1024);
  #used = 0;

  add(source: number, kind: EventKind, target: Target): void {
    if (this.#used === this.#cells.length) {
      const larger = new Int32Array(2 * this.#used);
      larger.set(this.#cells);
      this.#cells = larger;
    }
    this.#cells[this.#used] = source;
    this.#cells[this.#used + 1] = eventKinds.indexOf(kind);
    this.#cells[this.#used + 2] = target.lastEdge;
    target.lastEdge = this.#used;
    this.#used += 3;
  }

  /** The indexes of the states that lead to `target` through an event of these kinds. */
  sourcesOf(target: Target, kinds: readonly EventKind[]): number[] {
    const sources: number[] = [];
    for (let at = target.lastEdge; at !== -1; at = this.#cells[at + 2] ?? -1)
      if (kinds.includes(eventKinds[this.#cells[at + 1] ?? 0] ?? "fault")) sources.push(this.#cells[at] ?? 0);
    return sources;
  }
}
