/** One agent's link. Like TCP, it keeps the order in each direction, but can be late, and loses what is in flight when it drops. */
import type { World } from "./world.ts";

type Direction = "up" | "down";

export class Channel {
  /** Whether the controller believes so. */
  isConnected = false;
  onConnect: () => void = () => {};
  onClose: () => void = () => {};
  readonly #world: World;
  readonly #node: string;
  #queues: Record<Direction, { at: number; deliver(): void }[]> = { up: [], down: [] };
  #stalledUntil = 0;

  constructor(world: World, node: string) {
    this.#world = world;
    this.#node = node;
  }

  send(direction: Direction, deliver: () => void): void {
    const { clock, random } = this.#world;
    if (!this.isConnected) return;
    const queue = this.#queues[direction];
    const now = clock.nowMs();
    const at = Math.max(now + random.between(0, 120), this.#stalledUntil, queue.at(-1)?.at ?? 0);
    queue.push({ at, deliver });
    clock.after(at - now, () => queue === this.#queues[direction] && queue.shift()?.deliver());
  }

  /** Everything that is sent during this time arrives at its end. */
  stall(ms: number): void {
    this.#world.log(`the link of ${this.#node} stalls for ${ms} ms`);
    this.#stalledUntil = Math.max(this.#stalledUntil, this.#world.clock.nowMs() + ms);
  }

  drop(): void {
    if (!this.isConnected) return;
    this.#world.log(`the link of ${this.#node} drops`);
    this.#queues = { up: [], down: [] };
    this.#stalledUntil = 0;
    this.isConnected = false;
    this.onClose();
  }

  connect(): void {
    this.drop();
    this.#world.log(`${this.#node} connects`);
    this.isConnected = true;
    this.onConnect();
  }
}
