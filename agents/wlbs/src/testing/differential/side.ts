/** Records what the clients and hooks of one side, keepalived or Bulkhead, see during a step. */
import type { Network } from "./network.ts";
import {
  type Case,
  type Event,
  machineNames,
  type Name,
  type Observation,
  type Software,
  vip,
} from "./types.ts";

export interface Spread {
  /** Each machine's percentage of the connections. */
  shares: number[];
  /** Whether every client reaches the same machine twice. */
  isSticky: boolean;
}

export class Side {
  serves = "none";
  hooks: Observation["hooks"] = {};
  /** The machines that replied at any time. */
  repliers = new Set<string>();
  readonly #network: Network;
  readonly #case: Case;
  readonly #softwareOf: (name: Name) => Software;
  /** When each value of `serves` began, in seconds after the step's events. */
  #changes: { at: number; serves: string }[] = [];
  #startedAt = 0;
  #changedAt = 0;

  constructor(network: Network, testCase: Case, softwareOf: (name: Name) => Software) {
    this.#network = network;
    this.#case = testCase;
    this.#softwareOf = softwareOf;
  }

  get elapsedS(): number {
    return (performance.now() - this.#startedAt) / 1000;
  }

  /** For how long during the step the clients saw something else than they do now. */
  get afterS(): number {
    return this.#changes.reduce(
      (sum, { at, serves }, index) =>
        serves === this.serves ? sum : sum + (this.#changes[index + 1]?.at ?? at) - at,
      0,
    );
  }

  get quietS(): number {
    return (performance.now() - this.#changedAt) / 1000;
  }

  async begin(events: readonly Event[]): Promise<void> {
    this.#startedAt = Number.POSITIVE_INFINITY;
    for (const event of events)
      await this.#network.ask({ event, software: this.#softwareOf(event[0] as Name) });
    this.#startedAt = this.#changedAt = performance.now();
    this.#changes = [{ at: 0, serves: this.serves }];
    this.hooks = {};
    this.repliers = new Set(this.serves.split(/[ +]/));
  }

  async observe(): Promise<void> {
    const at = this.elapsedS;
    const isShared = this.#case.steps.some(([, serves]) => serves.includes("+"));
    const replies = await this.#call(isShared ? 40 : 1);
    const serves = replies.map((names) => [...new Set(names)].sort().join("+")).join(" ");
    for (const name of replies.flat()) this.repliers.add(name);
    if (serves === this.serves) return;
    this.serves = serves;
    this.#changes.push({ at, serves });
    this.#changedAt = performance.now();
  }

  async spread(): Promise<Spread> {
    // A prime number, or round robin would look sticky.
    const first = (await this.#call(239)).flat();
    const second = (await this.#call(239)).flat();
    const all = [...first, ...second];
    return {
      shares: machineNames.map((name) =>
        Math.round((100 * all.filter((each) => each === name).length) / all.length),
      ),
      isSticky: first.every((name, at) => name === second[at] || [name, second[at]].includes("none")),
    };
  }

  async #call(clients: number): Promise<string[][]> {
    const { vips = [vip], isUdp = false } = this.#case;
    const { replies, hooks } = await this.#network.ask({ vips, clients, isUdp });
    for (const name of machineNames)
      for (const hook of hooks[name] ?? []) {
        this.hooks[name] = [...(this.hooks[name] ?? []), hook];
        this.#changedAt = performance.now();
      }
    return replies;
  }
}
