/** Patch runs, and maintenance of one machine. Core decides every step; see docs/guides/patching.md. */

import { refuseTaking } from "@bulkhead/core/patching";
import { createSerialQueue } from "@bulkhead/runtime";
import type { Base, Feature } from "../../base/feature.ts";
import type { CommandsFeature } from "../commands/feature.ts";
import type { JobsFeature } from "../jobs/feature.ts";
import type { MaintenanceFeature } from "../maintenance/feature.ts";
import type { NodesFeature } from "../nodes/feature.ts";
import type { SecretsFeature } from "../secrets/feature.ts";
import type { ServiceHistoryFeature } from "../service-history/feature.ts";
import type { ServicesFeature } from "../services/feature.ts";
import type { StatusFeature } from "../status/feature.ts";
import { Halts } from "./halts.ts";
import { patchFleet } from "./live-state.ts";
import type { MachineStepOptions } from "./machine-step.ts";
import type { NewRunOptions } from "./new-run.ts";
import { PatchJob } from "./patch-job.ts";
import { patchService } from "./service.ts";
import { patchKinds } from "./stored-run.ts";
import { jobWindows } from "./windows.ts";

export interface PatchingFeature extends Feature {
  /** For drills and releases, which take machines in the same way. */
  runs: MachineStepOptions & NewRunOptions & { halts: Halts };
}

interface Uses {
  secrets: SecretsFeature;
  nodes: NodesFeature;
  services: ServicesFeature;
  serviceHistory: ServiceHistoryFeature;
  jobs: JobsFeature;
  maintenance: MaintenanceFeature;
  status: StatusFeature;
  commands: CommandsFeature;
}

export async function startPatching(
  base: Base,
  {
    secrets,
    nodes: { hub, confirmations, safety, readLogs },
    services: { monitor },
    serviceHistory: { periods },
    jobs: { runner },
    maintenance,
    status: { snapshots },
    commands,
  }: Uses,
): Promise<PatchingFeature> {
  const secretsOn = (node: string) => secrets.namedSecrets.valuesOn(node);
  const options = {
    ...base,
    hub,
    confirmations,
    monitor,
    periods,
    runner,
    snapshots,
    commands,
    secretsOn,
    readLogs,
  };
  safety.answerWith((node, disruption) => {
    const fleet = patchFleet(options, null);
    const machine = fleet.machine(node);
    return machine && refuseTaking(fleet, machine, disruption);
  });
  const halts = new Halts(options);
  await base.failures.load("the halted patch runs", halts.open());
  // Two requests for the same machine must not both pass the plan.
  const runs = { ...options, halts, starts: createSerialQueue() };
  for (const kind of patchKinds) runner.register(new PatchJob(kind, runs));
  maintenance.addWindows(() => jobWindows(runner, base.clock.nowMs()));
  const services = { patch: patchService(runs) };
  return {
    runs,
    services: () => services,
    tick: () => halts.check(),
    problems: () => halts.problems(),
  };
}
