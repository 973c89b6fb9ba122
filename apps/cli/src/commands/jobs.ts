/** `bulkhead jobs`: lists, shows and cancels long-running work, and pauses patch runs. */

import { setTimeout as pause } from "node:timers/promises";
import type { JobView } from "@bulkhead/api";
import { patchRunCondition } from "@bulkhead/api/conditions";
import { isSameName, shellWord } from "@bulkhead/core/fleet";
import { shortHash } from "@bulkhead/core/format";
import { zonedTime } from "@bulkhead/core/patching/request";
import type { Command } from "commander";
import type { Api } from "../connect.ts";
import { Failure } from "../failure.ts";
import { findJob, idPrefix, listJobs } from "../ids.ts";
import { jobCommands } from "../job-commands.ts";
import { parseLimit } from "../option-values.ts";
import { printReport, table, timeText } from "../output.ts";
import type { Session } from "../session.ts";
import { writeLine } from "../terminal.ts";

const idHelp = "the job's ID, or its first characters";

export function addJobs(program: Command, session: Session): void {
  const jobs = program
    .command("jobs")
    .description(
      "list running and recent jobs, such as deployments, releases, agent updates, patch runs, drills and restores",
    )
    .option(
      "--limit <count>",
      "how many recent jobs to list, in addition to the running ones",
      parseLimit,
      20,
    )
    .action(async ({ limit }: { limit: number }) => {
      printReport(session.json(), await listJobs(session.api(), limit), listText);
    });
  jobs
    .command("show")
    .description("show a job's steps and result")
    .argument("<id>", idHelp, idPrefix)
    .action(async (id: string) => printReport(session.json(), await findJob(session.api(), id), jobText));
  jobs
    .command("cancel")
    .description("stop a job at the next safe point, and report the state that it leaves behind")
    .argument("<id>", idHelp, idPrefix)
    .option("--no-wait", "return without waiting for the job to stop")
    .action(async (prefix: string, { wait }: { wait: boolean }) => {
      const api = session.api();
      const { id } = await findJob(api, prefix);
      let job = await api.jobs.cancel.mutate({ id });
      if (wait && job.cancel) writeLine(`Canceling. ${job.cancel.effect}`, "stderr");
      // Work that cannot be interrupted has a timeout in the controller, so this loop ends.
      for (; wait && job.state === "running"; job = await api.jobs.get.query({ id })) await pause(300);
      printReport(session.json(), job, jobText);
    });
  const controls = {
    pause: "pause a patch run after its current machine",
    resume: "resume a paused patch run, or a job that is held after a restore",
  };
  for (const verb of ["pause", "resume"] as const)
    jobs
      .command(verb)
      .description(controls[verb])
      .argument("<id>", idHelp, idPrefix)
      .action(async (prefix: string) => {
        const api = session.api();
        const { id, isHeld } = await findJob(api, prefix);
        const call = isHeld && verb === "resume" ? api.jobs.resume : api.patch[verb];
        printReport(session.json(), await call.mutate({ id }), jobText);
      });
  jobs
    .command("output")
    .description("show the output of a machine's update in a patch run, or of its script in a release")
    .argument("<id>", idHelp, idPrefix)
    .argument("<node>")
    .action(async (prefix: string, node: string) => {
      const api = session.api();
      const job = await findJob(api, prefix);
      const answer =
        job.kind === "release"
          ? await releaseOutput(api, job, node)
          : await api.patch.output.query({ id: job.id, node });
      printReport(
        session.json(),
        answer,
        ({ output }) => output.trimEnd() || `${node} has no output in this job.`,
      );
    });
}

/** A host can have run the script in three steps: the migration, its installation and its undo. */
async function releaseOutput(
  api: Api,
  { id, steps }: JobView,
  node: string,
): Promise<{ node: string; output: string }> {
  if (!steps.some(({ name }) => isSameName(name, node)))
    throw new Failure(
      `${node} is not part of this release. To list its steps, run: bulkhead jobs show ${shellWord(shortHash(id))}`,
    );
  const own = (await api.releases.output.query({ id })).filter(
    (one) => isSameName(one.node, node) || isSameName(one.step, node),
  );
  return { node, output: own.map(({ step, output }) => `${step}:\n${output.trimEnd()}\n`).join("\n") };
}

function stateText(job: JobView): string {
  const { state, canceledBy, steps, patch } = job;
  if (patch) return patchRunCondition(job, Date.now()).word.toLowerCase();
  if (state !== "running") return state;
  if (canceledBy !== null) return "canceling";
  if (job.isHeld) return "held";
  if (job.release?.isUndone) return "undoing";
  const waiting = steps.find((step) => step.state === "blocked" || step.state === "queued");
  return steps.some((step) => step.state === "running") ? state : (waiting?.state ?? state);
}

function listText(jobs: readonly JobView[]): string {
  if (jobs.length === 0) return "No jobs have run yet.";
  const rows = jobs.map((job) => {
    const completed = job.steps.filter(({ state }) => state === "done" || state === "skipped").length;
    const progress = `${completed}/${job.steps.length}`;
    return [shortHash(job.id), stateText(job), progress, timeText(job.startedAt), job.by, job.title];
  });
  return table(["id", "state", "steps", "started", "by", "job"], rows);
}

function jobText(job: JobView): string {
  const steps = job.steps.map(({ name, state, message }) => [name, state, message ?? ""]);
  return [
    `${job.title}: ${stateText(job)}\nJob ${job.id}, started by ${job.by} at ${timeText(job.startedAt)}`,
    ...(job.patch
      ? [`${job.patch.work}\nFrom ${zonedTime(job.patch.startAt)} until ${zonedTime(job.patch.endAt)}.`]
      : []),
    ...(steps.length > 0 ? [table(["step", "state", "details"], steps)] : []),
    ...(job.message === null ? [] : [job.message]),
    ...jobCommands(job),
  ].join("\n\n");
}
