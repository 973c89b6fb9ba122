/** Maintenance windows: those that users schedule, and automatic ones for planned reboots and jobs. */
import type { MaintenanceWindow } from "@bulkhead/core/incidents";
import type { Base, Feature } from "../../base/feature.ts";
import type { NodesFeature } from "../nodes/feature.ts";
import { MaintenanceWindows } from "./maintenance-windows.ts";
import { PlannedReboots } from "./planned-reboots.ts";
import { maintenanceService } from "./service.ts";

export interface MaintenanceFeature extends Feature {
  /** At most one per name. */
  windows(): readonly MaintenanceWindow[];
  /** For a later feature whose jobs take machines out of service. `source` is called for every snapshot. */
  addWindows(source: () => MaintenanceWindow[]): void;
}

export async function startMaintenance(
  base: Base,
  { nodes }: { nodes: NodesFeature },
): Promise<MaintenanceFeature> {
  const scheduled = new MaintenanceWindows(base);
  const reboots = new PlannedReboots(base);
  await Promise.all([scheduled.open(), base.failures.load("the planned reboots", reboots.open())]);
  nodes.hub.onStatus.add((node) => reboots.seen(node));
  const sources: (() => MaintenanceWindow[])[] = [];
  const jobWindows = () => sources.flatMap((source) => source());
  const services = { work: maintenanceService({ ...base, windows: scheduled, reboots, jobWindows }) };
  return {
    windows() {
      const all = [...scheduled.active, ...jobWindows(), ...reboots.windows()];
      return all.filter(({ name }, index) => all.findIndex((first) => first.name === name) === index);
    },
    addWindows: (source) => void sources.push(source),
    services: () => services,
    tick() {
      scheduled.check();
      reboots.check();
    },
    flush: () => reboots.save(),
  };
}
