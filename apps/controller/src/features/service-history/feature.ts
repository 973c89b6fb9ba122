/** Stores the states and metrics of services over time. */
import type { Base, Feature } from "../../base/feature.ts";
import type { ServicesFeature } from "../services/feature.ts";
import { PeriodLog } from "./period-log.ts";
import { Sampler } from "./sampler.ts";
import { historyService } from "./service.ts";

export interface ServiceHistoryFeature extends Feature {
  periods: PeriodLog;
}

export function startServiceHistory(
  base: Base,
  { services: { monitor, outside } }: { services: ServicesFeature },
): ServiceHistoryFeature {
  const periods = new PeriodLog(base);
  const sampler = new Sampler(base);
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
    },
    async stop() {
      await Promise.all([periods.close(), sampler.close()]);
    },
  };
}
