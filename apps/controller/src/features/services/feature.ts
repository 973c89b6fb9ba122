/** The state of every service, decided by core from the nodes' reports and the outside checks. */

import type { Base, Feature } from "../../base/feature.ts";
import type { NodesFeature } from "../nodes/feature.ts";
import { CertificateWatch } from "./certificate-watch.ts";
import { KnownPaths } from "./known-paths.ts";
import { ServiceMonitor } from "./monitor.ts";
import { Observers } from "./observers.ts";
import { OutsideWatch } from "./outside-watch.ts";
import { UnitLogs } from "./unit-logs.ts";

export interface ServicesFeature extends Feature {
  monitor: ServiceMonitor;
  outside: OutsideWatch;
  observers: Observers;
  unitLogs: UnitLogs;
  verifier: ServiceVerifier;
}

/** For work that must not report success before the observers agree. */
export interface ServiceVerifier
  extends Pick<OutsideWatch, "hasWorked" | "recheck">,
    Pick<ServiceMonitor, "of"> {}

export async function startServices(
  base: Base,
  { nodes: { hub, readLogs } }: { nodes: NodesFeature },
): Promise<ServicesFeature> {
  const paths = new KnownPaths(base);
  await base.failures.load("the results of outside checks", paths.load());
  const observers = new Observers({ ...base, hub });
  const outside = new OutsideWatch({ ...base, observers, paths });
  const monitor = new ServiceMonitor({ ...base, outside }, await base.db.serviceHistory.newServices());
  const certificates = new CertificateWatch({ ...base, observers, targets: () => outside.targets() });
  const unitLogs = new UnitLogs({ ...base, readLogs });
  hub.onStatus.add((node) => monitor.reported(node));
  outside.onChange.add((service) => monitor.checked(service));
  return {
    monitor,
    outside,
    observers,
    unitLogs,
    verifier: {
      of: (cluster) => monitor.of(cluster),
      hasWorked: (service) => outside.hasWorked(service),
      recheck: (service) => outside.recheck(service),
    },
    tick() {
      monitor.tick();
      outside.tick();
      certificates.tick();
      unitLogs.tick(monitor.list());
      void paths.save();
    },
    problems: () => certificates.problems(),
    async stop() {
      monitor.stop();
      outside.stop();
    },
    flush: () => paths.save(),
  };
}
