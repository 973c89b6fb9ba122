/**
 * A Merkle tree over the hashes of all events. With its root, a partial export can prove that it belongs to the full log, because a
 * few subtree hashes cover all the events that it omits.
 */
import { genesisHash, type Sha256 } from "./chain.ts";

/** The events `index * 2^level + 1` to `(index + 1) * 2^level`. Level 0 is one event. */
export interface Subtree {
  level: number;
  index: number;
}

/** The fewest subtrees that cover exactly the events `from` to `to`, in order. */
export function coveringSubtrees(from: number, to: number): Subtree[] {
  const cover: Subtree[] = [];
  for (let at = from - 1; at < to;) {
    let level = 0;
    // Avoid bitwise operators: sequence numbers can exceed 32 bits.
    while (at % 2 ** (level + 1) === 0 && at + 2 ** (level + 1) <= to) level++;
    cover.push({ level, index: at / 2 ** level });
    at += 2 ** level;
  }
  return cover;
}

/** The hash of two sibling nodes, the earlier one first. */
export function parentHash([left, right]: readonly [string, string], sha256: Sha256): string {
  return sha256(`${left}\n${right}`);
}

/** Built incrementally from the first event, in memory proportional to the tree's height. */
export class HashTree {
  readonly #sha256: Sha256;
  /** The complete subtrees, in order of decreasing height. */
  readonly #peaks: { level: number; hash: string }[] = [];

  constructor(sha256: Sha256) {
    this.#sha256 = sha256;
  }

  /** Adds the next event, or the root of the next subtree from `coveringSubtrees`. */
  add(hash: string, level = 0): void {
    let joined = { level, hash };
    for (let last = this.#peaks.at(-1); last?.level === joined.level; last = this.#peaks.at(-1)) {
      this.#peaks.pop();
      joined = { level: joined.level + 1, hash: parentHash([last.hash, joined.hash], this.#sha256) };
    }
    this.#peaks.push(joined);
  }

  /** The remaining subtrees are joined from right to left. */
  root(): string {
    const hashes = this.#peaks.map(({ hash }) => hash);
    if (hashes.length === 0) return genesisHash;
    return hashes.reduceRight((right, left) => parentHash([left, right], this.#sha256));
  }
}
