/** Sends the checks that measure one step of a drill, four times a second. */

import { ClientMeter, type Measurement, sampleEveryMs, unmeasured } from "@bulkhead/core/drills";
import { createSerialQueue } from "@bulkhead/runtime";
import type { Base } from "../../base/feature.ts";
import type { ServicesFeature } from "../services/feature.ts";

export type SamplerOptions = Pick<Base, "clock"> & Pick<ServicesFeature, "outside" | "observers">;

export class ClientSampler {
  readonly #options: SamplerOptions;
  readonly #machine: string;
  readonly #meters = new Map<string, ClientMeter>();
  /** By service. An entry without a meter has missed part of the step. */
  readonly #measurements: Map<string, Measurement>;
  readonly #rounds = createSerialQueue();
  #cancel: (() => void) | null = null;

  /** `earlier` is what a former controller has measured. */
  constructor(options: SamplerOptions, machine: string, earlier: readonly Measurement[]) {
    this.#options = options;
    this.#machine = machine;
    this.#measurements = new Map(earlier.map((one) => [one.service, { ...one, hasGaps: true }]));
  }

  get measurements(): Measurement[] {
    return structuredClone([...this.#measurements.values()]);
  }

  /** Does nothing after the first call. */
  start(services: readonly string[]): void {
    if (this.#cancel === null) this.#sample(services);
  }

  /** Resolves when the checks in progress are counted. */
  async stop(): Promise<void> {
    this.#cancel?.();
    await this.#rounds.idle();
  }

  #sample(services: readonly string[]): void {
    const { clock, observers } = this.#options;
    this.#cancel = clock.after(sampleEveryMs, () => this.#sample(services));
    const at = clock.monotonicMs();
    for (const meter of services.flatMap((service) => this.#meterOf(service) ?? [])) {
      const round = meter
        .nextProbes()
        .map(async ({ observer, check }) => (await observers.check(observer, [check]))?.[0]);
      void this.#rounds.run(async () => meter.add(at, await Promise.all(round)));
    }
  }

  /** Null until the service's outside checks pass. */
  #meterOf(service: string): ClientMeter | null {
    const known = this.#meters.get(service);
    if (known) return known;
    const paths = this.#options.outside.passingPaths(service);
    const earlier = this.#measurements.get(service);
    const meter = paths && new ClientMeter(paths, this.#machine, earlier);
    if (meter) this.#meters.set(service, meter);
    this.#measurements.set(service, meter?.measurement ?? earlier ?? unmeasured(service));
    return meter;
  }
}
