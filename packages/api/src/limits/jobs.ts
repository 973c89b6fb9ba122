/** Jobs for a limited role. It sees the steps on its own clusters, and can cancel or pause a job only if it has no other steps. */
import { isSameName } from "@bulkhead/core/fleet";
import { coversCluster, outOfScope } from "@bulkhead/core/people";
import type { Services } from "../context.ts";
import type { JobStepView, JobView } from "../context-jobs.ts";
import { forbid } from "../refusal-error.ts";

export function ownJobs(
  { jobs, patch }: Pick<Services, "jobs" | "patch">,
  clusters: readonly string[],
): Pick<Services, "jobs" | "patch"> {
  const refusal = outOfScope({ clusters }, "This job also affects nodes outside your role");
  const isOwn = (step: JobStepView) =>
    step.clusters.length > 0 && step.clusters.every((name) => coversCluster({ clusters }, name));
  const ownPart = (job: JobView): JobView => {
    const steps = job.steps.filter(isOwn);
    if (steps.length === job.steps.length) return job;
    return {
      ...job,
      steps,
      message: job.message && `${refusal.message}. An admin of the whole fleet can see the details.`,
      cancel: job.cancel && { ...job.cancel, refusal },
    };
  };
  /** Null if the role cannot see the job. */
  const change = async <T>(id: string, apply: () => Promise<T>): Promise<T | null> => {
    const job = await jobs.get(id);
    if (!job?.steps.some(isOwn)) return null;
    return job.steps.every(isOwn) ? await apply() : forbid(refusal);
  };
  return {
    jobs: {
      list: async (query) => (await jobs.list({ ...query, within: clusters })).map(ownPart),
      async get(id) {
        const job = await jobs.get(id);
        return job?.steps.some(isOwn) ? ownPart(job) : null;
      },
      cancel: (actor, id) => change(id, () => jobs.cancel(actor, id)),
      resume: (actor, id) => change(id, () => jobs.resume(actor, id)),
    },
    patch: {
      ...patch,
      control: (actor, id, control) => change(id, () => patch.control(actor, id, control)),
      async output(id, node) {
        const step = (await jobs.get(id))?.steps.find(({ name }) => isSameName(name, node));
        return step && isOwn(step) ? await patch.output(id, node) : null;
      },
    },
  };
}
