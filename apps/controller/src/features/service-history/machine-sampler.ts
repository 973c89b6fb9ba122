/** Stores each machine's usage, and the lag of its replicas, once a minute. */
import type { NodeUsage } from "@bulkhead/api";
import { usageReading } from "@bulkhead/api/usage-text";
import type { MachineSample } from "@bulkhead/core/history";
import type { ClusterView } from "@bulkhead/core/mscs";
import { serviceId } from "@bulkhead/core/services";
import { type EveryMinute, everyMinute } from "../../base/every-minute.ts";
import type { Base } from "../../base/feature.ts";
import { mscsPairs } from "../../base/plan-clusters.ts";
import { mergedView, nodeReports } from "../../base/reports/pair-reports.ts";

interface Options extends Pick<Base, "db" | "fleetCache" | "live" | "clock" | "log"> {
  readUsage(names: readonly string[]): Promise<NodeUsage[]>;
}

export class MachineSampler {
  readonly #options: Options;
  readonly #minutes: EveryMinute;

  constructor(options: Options) {
    this.#options = options;
    this.#minutes = everyMinute(options, "could not store the machines' usage", (at) => this.#store(at));
  }

  /** Call this every second. A minute that cannot be stored becomes a gap in the charts. */
  check(): void {
    this.#minutes.check();
  }

  async close(): Promise<void> {
    await this.#minutes.finished();
  }

  async #store(at: number): Promise<void> {
    const { db, fleetCache, live, clock } = this.#options;
    const views = new Map(
      mscsPairs(fleetCache.applied?.plan).flatMap((pair) => {
        const merged = mergedView(nodeReports(pair, live, clock.nowMs()));
        return merged?.isFresh ? pair.nodes.map(({ node }) => [node, merged.view] as const) : [];
      }),
    );
    const answers = await this.#options.readUsage(fleetCache.nodes.map(({ name }) => name));
    const samples = answers
      .map((usage) => machineSample(at, usage, views.get(usage.name)))
      .filter(({ cpu, lagBytes }) => cpu !== null || Object.keys(lagBytes).length > 0);
    if (samples.length > 0) await db.serviceHistory.addMachineSamples(samples);
  }
}

function machineSample(at: number, usage: NodeUsage, view: ClusterView | undefined): MachineSample {
  const lags = (view?.engineBlind === null ? view.groups : []).flatMap(({ name, resources }) => {
    const known = resources
      .flatMap(({ instances = [] }) => instances)
      .filter(({ node, role, state }) => node === usage.name && role === "replica" && state === "online")
      // A replica that is not streaming can report no lag, although it is far behind.
      .filter(
        ({ replication, lagBytes }) =>
          lagBytes || replication === "synchronous" || replication === "asynchronous",
      )
      .flatMap(({ lagBytes }) => lagBytes ?? []);
    return view && known.length > 0 ? [[serviceId(view.cluster, name), Math.max(...known)] as const] : [];
  });
  return {
    node: usage.name,
    at,
    cpu: usageReading("CPU", usage).value,
    memory: usageReading("Memory", usage).value,
    disk: usageReading("Disk", usage).value,
    lagBytes: Object.fromEntries(lags),
  };
}
