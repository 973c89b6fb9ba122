/** `patch.*`: patch runs, and maintenance of one machine. Follow and cancel them with `jobs.*`. */
import {
  defaultSettings,
  rebootModes,
  scriptNameHint,
  scriptNamePattern,
  updateKinds,
} from "@bulkhead/core/patching/request";
import * as z from "zod";
import type { Services } from "../context.ts";
import type { JobView } from "../context-jobs.ts";
import type { PatchControl } from "../context-patch.ts";
import { idInput, labelInput, nameInput } from "../inputs.ts";
import { needs, notFound, router } from "../trpc.ts";
import { unwrap } from "./http-errors.ts";
import { unknownJob } from "./jobs.ts";

export const seconds = z.number().int().min(1).max(86_400);
const time = z.number().int().min(0).max(8e15).nullable().default(null);

const target = z
  .string()
  .min(1)
  .max(133)
  .regex(/^(node\/)?[^\p{C}\s:/]+$/u, "Enter the name of a cluster or node, or node/NAME.");

const reviewedMachine = z.strictObject({
  name: nameInput,
  machineId: z.string().max(1024),
  role: z.enum(["wlbs", "mscs", "witness"]).nullable(),
  clusters: z.array(z.string().max(1024)).max(4096),
});

export const patchRequest = z.strictObject({
  targets: z.array(target).max(4096).default([]),
  reviewed: z.array(reviewedMachine).max(4096).optional(),
  update: z.enum(updateKinds).default(defaultSettings.update),
  script: z.string().regex(scriptNamePattern, scriptNameHint).nullable().default(null),
  reboot: z.enum(rebootModes).default(defaultSettings.reboot),
  drainTimeoutS: seconds.default(defaultSettings.drainTimeoutS),
  updateTimeoutS: seconds.default(defaultSettings.updateTimeoutS),
  healthTimeoutS: seconds.default(defaultSettings.healthTimeoutS),
  reason: labelInput.nullable().default(null),
  startAt: time,
  endAt: time,
});

export async function jobOf({ jobs }: Pick<Services, "jobs">, { id }: { id: string }): Promise<JobView> {
  return (await jobs.get(id)) ?? unknownJob(id);
}

const control = (name: PatchControl) =>
  needs("operate", "filtered")
    .input(z.strictObject({ id: idInput }))
    .mutation(async ({ ctx, input: { id } }) =>
      jobOf(ctx, unwrap((await ctx.patch.control(ctx.actor, id, name)) ?? unknownJob(id))),
    );

export const patch = router({
  /** Changes nothing. It is a mutation only because the list of targets may not fit in a URL. */
  plan: needs("operate", "filtered")
    .input(patchRequest)
    .mutation(async ({ ctx, input }) => {
      const plan = await ctx.patch.plan(input, ctx.actor.clusters);
      // A plan with refusals is a normal result.
      return "missing" in plan ? notFound(plan.missing, plan.fix) : plan;
    }),

  /** Pass the plan's `request` to patch exactly the machines that it lists. 409 if the plan has errors now. */
  start: needs("operate", "filtered")
    .input(patchRequest)
    .mutation(async ({ ctx, input }) =>
      jobOf(ctx, unwrap(await ctx.patch.start(ctx.actor, input, ctx.actor.clusters))),
    ),

  /** The machine in progress is finished first. */
  pause: control("pause"),

  /** Continues a patch run that is paused, or held after a restore. */
  resume: control("resume"),

  /** Ends maintenance: the machine is returned once it is healthy. */
  finish: control("finish"),

  /** The end of a machine's output so far. */
  output: needs("operate", "filtered")
    .input(z.strictObject({ id: idInput, node: nameInput }))
    .query(async ({ ctx, input: { id, node } }) => {
      const output = await ctx.patch.output(id, node);
      if (output === null)
        notFound(`That machine of job ${id}`, "List the job's machines: bulkhead jobs show ID");
      return { node, output };
    }),
});
