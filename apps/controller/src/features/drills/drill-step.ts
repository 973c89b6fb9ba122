/** One step of a drill: a patch run's step with the drill's decisions, its commands and a measurement. */
import {
  advanceDrill,
  type DrillProgress,
  fencingFingerprint,
  serviceFingerprints,
} from "@bulkhead/core/drills";
import { type FenceReport, peerOf } from "@bulkhead/core/mscs";
import type { NodePolicy } from "@bulkhead/core/plan";
import type { Proofs } from "../cluster-events/proofs.ts";
import type { StepResult } from "../jobs/job-kind.ts";
import {
  type MachineStep,
  type MachineStepOptions,
  type MachineWork,
  runMachine,
} from "../patching/machine-step.ts";
import { say } from "../patching/messages.ts";
import { sendAction } from "../patching/node-commands.ts";
import { ClientSampler, type SamplerOptions } from "./client-sampler.ts";
import { askAboutFencing, checkWiring } from "./fence-commands.ts";
import { type DrillStepData, drillDataOf } from "./stored-drill.ts";

export interface DrillStepOptions extends MachineStepOptions, SamplerOptions {
  proofs: Proofs;
}

export async function runDrillStep(options: DrillStepOptions, machineStep: MachineStep): Promise<StepResult> {
  const { step } = machineStep;
  const { progress, measurements = [] } = drillDataOf(step);
  const sampler = new ClientSampler(options, step.name, measurements);
  if (progress) sampler.start(progress.served);
  const work = drillWork(options, machineStep, sampler);
  let result: StepResult;
  try {
    result = await runMachine(options, machineStep, work);
  } finally {
    await sampler.stop();
  }
  return {
    ...result,
    data: { ...((result.data ?? step.data) as object), measurements: sampler.measurements },
  };
}

function drillWork(
  options: DrillStepOptions,
  { job, step }: MachineStep,
  sampler: ClientSampler,
): MachineWork {
  const { fleetCache, snapshots, proofs, clock } = options;
  const { name: node } = step;
  const policy = fleetCache.policyOf(node);
  const { isHard, isCrashed = false, machineId = "" } = drillDataOf(step);
  const tested = drillDataOf(step).tested ?? configurationOf(policy, machineId);
  const pair = policy?.service === "mscs" ? policy.mscs : null;
  const peer = (pair && peerOf(pair, node)) ?? "";
  const id = `${job.row.id}.${step.position}`;
  let fence: FenceReport | null = null;
  return {
    async prepare() {
      const { progress } = drillDataOf(step);
      const isFencing = pair && !isCrashed && progress?.phase === "reboot" && !progress.isFenced;
      fence = isFencing ? await askAboutFencing(options, peer, id) : null;
    },
    decide(progress, input) {
      const operations = snapshots.now().mscs.find(({ name }) => name === pair?.cluster)?.acts ?? [];
      const drill = { isHard, isCrashed, fence, operations, measurements: sampler.measurements };
      return advanceDrill(progress as DrillProgress | null, input, drill);
    },
    async send(action, target) {
      // Again, because the preview of a scheduled drill may be weeks old.
      const refusal = action === "patch.check" && pair && (await checkWiring(options, pair)).refusal;
      return refusal
        ? { outcome: "refused", message: say("refused", refusal) }
        : await sendAction(options, action, { ...target, jobId: id, isHard });
    },
    async beforeStore(progress) {
      sampler.start(progress.served);
      const { fenceTest } = progress as DrillProgress;
      if (pair && fenceTest && !drillDataOf(step).progress?.fenceTest) {
        const test = { pair: pair.cluster, node, at: clock.nowMs(), fingerprint: tested.fencing };
        await proofs.add({ fencing: [{ ...test, ...fenceTest }] });
      }
      return { tested, measurements: sampler.measurements };
    },
  };
}

function configurationOf(own: NodePolicy | null, machineId: string): NonNullable<DrillStepData["tested"]> {
  if (own?.service !== "wlbs" && own?.service !== "mscs") return { fencing: 0, services: {}, members: [] };
  const [policy, members] = own.service === "wlbs" ? [own.wlbs, own.wlbs.hosts] : [own.mscs, own.mscs.nodes];
  return {
    fencing: own.service === "mscs" ? fencingFingerprint(own.mscs, machineId) : 0,
    services: serviceFingerprints(policy),
    members: members.map(({ node }) => node),
  };
}
