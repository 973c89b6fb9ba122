/** Stores the states and metrics of services, and the usage of machines, over time. */

import type { Base, Feature } from "../../base/feature.ts";
import { type NodesFeature } from "../nodes/feature.ts";
import { usageReader } from "../nodes/node-usage.ts";
import type { ServicesFeature } from "../services/feature.ts";
import { MachineSampler } from "./machine-sampler.ts";
import { PeriodLog } from "./period-log.ts";
import { Sampler } from "./sampler.ts";
import { historyService } from "./service.ts";

export interface ServiceHistoryFeature extends Feature {
  periods: PeriodLog;
}

export function startServiceHistory(
  base: Base,
  { nodes: { hub }, services: { monitor, outside } }: { nodes: NodesFeature; services: ServicesFeature },
): ServiceHistoryFeature {
  const periods = new PeriodLog(base);
  const sampler = new Sampler(base);
  const machines = new MachineSampler({
    ...base,
    readUsage: usageReader({ ...base, hub }, { updates: "skip" }),
  });
  outside.onRound.add((service, attempts) => sampler.responseTimes.add(service, attempts));
  monitor.onChange.add((change) => periods.changed(change));
  const history = historyService({
    ...base,
    periods,
    list: () => monitor.list(),
    attempts: (id) => outside.attempts(id),
  });
  return {
    periods,
    services: () => ({ history }),
    tick() {
      periods.check();
      sampler.check();
      machines.check();
    },
    async stop() {
      await Promise.all([periods.close(), sampler.close(), machines.close()]);
    },
  };
}
