/** The first step of a release: decides what it installs, checks all hosts again, and runs the migration. */
import { type Message, paragraph, pollPauseMs } from "@bulkhead/core/fleet";
import { reconnectMs } from "@bulkhead/core/patching";
import { advanceMigration, isCatchUp, sayRelease, workersToWatch } from "@bulkhead/core/releases";
import type { JobStepRow } from "@bulkhead/db";
import type { Job, StepResult } from "../jobs/job-kind.ts";
import type { PollCheck } from "../jobs/poll.ts";
import { machineOf, patchFleet } from "../patching/live-state.ts";
import { type MachineStepOptions, refuseActor } from "../patching/machine-step.ts";
import { say } from "../patching/messages.ts";
import { LockWatch, type LockWatchOptions } from "./lock-watch.ts";
import { ScriptCall } from "./script-calls.ts";
import { planNow, type ReleaseOptions } from "./service.ts";
import { migrationDataOf, requestOf } from "./stored-release.ts";

type Options = MachineStepOptions & ReleaseOptions & LockWatchOptions;

export async function runMigration(options: Options, job: Job, step: JobStepRow): Promise<StepResult> {
  const { row } = job;
  const refusal = migrationDataOf(row).target ? null : await prepare(options, job, step);
  if (refusal) return { state: "refused", message: refusal };
  const { target, node = "", dueAt = 0 } = migrationDataOf(row);
  if (!target || isCatchUp(target)) return { state: "skipped", message: sayRelease("no-migration") };
  const request = requestOf(row);
  const call = new ScriptCall(options, step, node);
  const locks = new LockWatch(options, request.cluster);
  const limitMs = request.updateTimeoutS * 1000;
  const watchedSince = options.clock.nowMs();
  // After a restart of the controller, the node needs time to reconnect.
  let hasAnswered = false;
  const check: PollCheck<StepResult> = async (sender) => {
    const report = await call.read();
    if (report?.state === "running" || (report === null && migrationDataOf(row).hasBegun)) locks.checkIfDue();
    const lockWait = report?.state === "failed" ? await locks.canceled() : locks.current();
    const now = options.clock.nowMs();
    const { hasBegun = false } = migrationDataOf(row);
    hasAnswered ||= report !== null;
    const isInformed = hasAnswered || now >= watchedSince + reconnectMs;
    const decision = advanceMigration({
      node,
      report,
      hasBegun,
      refusal: sender.error,
      limitMs,
      lockWait,
      isCanceled: isInformed && row.canceledBy !== null,
      isOverdue: isInformed && now >= dueAt + limitMs,
    });
    if (decision.kind === "end") {
      const hasEnded = report !== null && report.state !== "running" && report.state !== "absent";
      const data = { ...migrationDataOf(row), hasEnded };
      return { result: { state: decision.state, message: decision.message, data } };
    }
    if (report?.state === "running" && !hasBegun)
      await job.updateStep(step, { data: { ...migrationDataOf(row), hasBegun: true } });
    const pauseMs = pollPauseMs(now - watchedSince);
    if (decision.kind !== "send") return { status: decision, pauseMs };
    const previous = target.current ?? machineOf(options, node)?.installed?.version ?? target.from;
    await sender.send(async () => {
      const answer = await call.start({ ...request, phase: "migrate", version: target.version, previous });
      return { error: answer.outcome === "refused" ? answer.message : sender.error };
    });
    return { pauseMs };
  };
  return await job.poll(check, { step, ignoresCancel: true });
}

/** Stores the target, or returns why the release cannot begin. A refusal gets time to pass, because the agents may be reconnecting. */
async function prepare(options: Options, job: Job, step: JobStepRow): Promise<Message | null> {
  const { clock } = options;
  const request = requestOf(job.row);
  const notAllowed = await refuseActor(options, { job, step }, request.cluster);
  if (notAllowed) return notAllowed;
  const check: PollCheck<Message | null> = async () => {
    const { version, current, migrationHost, refusals } = await planNow(options, request, null);
    if (version !== null && refusals.length === 0) {
      const target = { version, current, from: request.from };
      const host = migrationHost !== null && {
        node: migrationHost,
        machineId: options.fleetCache.node(migrationHost)?.machineId,
        dueAt: clock.nowMs(),
      };
      const { cluster } = request;
      const workers = isCatchUp(target) ? [] : workersToWatch(patchFleet(options, [cluster]), cluster);
      await job.updateStep(step, { data: { ...migrationDataOf(job.row), target, workers, ...host } });
      return { result: null };
    }
    const text = paragraph(...refusals.map((each) => say("refused", each)));
    return version === null ? { result: text } : { status: { text, isBlocked: true }, ifOverdue: text };
  };
  return await job.poll(check, { step, patienceMs: reconnectMs });
}
