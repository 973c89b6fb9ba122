/** The hash tree over the whole log, read where it is asked for. Of what is inside a block only the last blocks are kept. */
import { coverOf, joinedHash, type Subtree, skippedText } from "@bulkhead/core/audit";
import type pg from "pg";
import { sha256 } from "./append.ts";
import { blockHashes, blockLength, blockLevel } from "./blocks.ts";

const blocksKept = 2;

export class LogTree {
  readonly #pool: pg.Pool;
  /** By `level index`, from the roots of the blocks upwards. */
  readonly #upper: Map<string, string>;
  /** Level by level, the events' own hashes first. */
  readonly #blocks = new Map<number, string[][]>();

  constructor(pool: pg.Pool, roots: readonly string[]) {
    this.#pool = pool;
    this.#upper = new Map(roots.map((root, index) => [`${blockLevel} ${index}`, root]));
  }

  /** What stands for these events in an export, as core writes it; empty if there are none. */
  async skipped(from: number, to: number): Promise<string> {
    if (from > to) return "";
    const hashes = [];
    for (const subtree of coverOf(from, to)) hashes.push(await this.#hashOf(subtree));
    return skippedText({ from, to }, hashes, sha256);
  }

  async #hashOf({ level, index }: Subtree): Promise<string> {
    const key = `${level} ${index}`;
    const known = this.#upper.get(key);
    if (known !== undefined) return known;
    if (level <= blockLevel) return await this.#insideBlock({ level, index });
    const left = await this.#hashOf({ level: level - 1, index: 2 * index });
    const right = await this.#hashOf({ level: level - 1, index: 2 * index + 1 });
    const hash = joinedHash([left, right], sha256);
    this.#upper.set(key, hash);
    return hash;
  }

  async #insideBlock({ level, index }: Subtree): Promise<string> {
    const perBlock = blockLength / 2 ** level;
    const block = Math.floor(index / perBlock);
    const levels = this.#blocks.get(block) ?? (await this.#readBlock(block));
    const hash = levels[level]?.[index % perBlock];
    if (hash === undefined)
      throw new Error(`Events are missing from the audit log near number ${block * blockLength + 1}.`);
    return hash;
  }

  async #readBlock(block: number): Promise<string[][]> {
    const levels = [await blockHashes(this.#pool, block)];
    for (let below = levels[0] ?? []; below.length > 1; below = levels.at(-1) ?? [])
      levels.push(
        Array.from({ length: below.length >> 1 }, (_, index) =>
          joinedHash([below[2 * index] ?? "", below[2 * index + 1] ?? ""], sha256),
        ),
      );
    for (const old of [...this.#blocks.keys()].slice(0, -(blocksKept - 1))) this.#blocks.delete(old);
    this.#blocks.set(block, levels);
    return levels;
  }
}
