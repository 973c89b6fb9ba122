/** Takes the started features through their lifecycle. An error in one of them never reaches the others. */
import type { Services } from "@bulkhead/api";
import type { Problem } from "@bulkhead/core/problems";
import type { FastifyInstance } from "fastify";
import type { Failures } from "./failures.ts";
import type { Base, Feature } from "./feature.ts";

const tickMs = 1_000;

interface Entry {
  name: string;
  feature: Feature;
  /** Kept while the feature cannot list them, so that their incidents do not count as resolved. */
  problems: readonly Problem[];
}

export class RunningFeatures {
  readonly #entries: Entry[] = [];
  readonly #failures: Failures;
  #cancelTick = (): void => {};

  constructor(failures: Failures) {
    this.#failures = failures;
  }

  add<F extends Feature>(feature: F, name: string = `${this.#entries.length + 1}`): F {
    this.#entries.push({ name, feature, problems: [] });
    return feature;
  }

  services(baseUrl: string): Services {
    const parts = this.#entries.map((entry) =>
      this.#failures.guard(taskOf(entry), () => entry.feature.services?.(baseUrl)),
    );
    return Object.assign({}, ...parts) as Services;
  }

  routes(app: FastifyInstance): void {
    for (const { feature } of this.#entries) feature.routes?.(app);
  }

  problems(): Problem[] {
    for (const entry of this.#entries)
      entry.problems =
        this.#failures.guard(taskOf(entry), () => entry.feature.problems?.()) ?? entry.problems;
    return [...this.#entries.flatMap(({ problems }) => problems), ...this.#failures.problems];
  }

  startTicking({ clock, feed }: Pick<Base, "clock" | "feed">): void {
    let seen = feed.version;
    const tick = () => {
      // Ages and "has not reported" messages change even when no node reports.
      if (feed.version === seen) feed.notify();
      for (const entry of this.#entries) void this.#call(entry, "tick");
      seen = feed.version;
      this.#cancelTick = clock.after(tickMs, tick);
    };
    this.#cancelTick = clock.after(tickMs, tick);
  }

  async stop(): Promise<void> {
    this.#cancelTick();
    for (const entry of this.#entries.toReversed()) await this.#call(entry, "stop");
    for (const entry of this.#entries) await this.#call(entry, "flush");
  }

  async #call(entry: Entry, member: "tick" | "stop" | "flush"): Promise<void> {
    try {
      await entry.feature[member]?.();
    } catch (error) {
      this.#failures.report(taskOf(entry), error);
    }
  }
}

const taskOf = ({ name }: Entry): string => `run the feature ${name}`;
