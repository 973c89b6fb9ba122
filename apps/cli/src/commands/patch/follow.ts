/** Prints the progress of a patch run, maintenance, drill or release, until it ends or waits for the admin. */

import { setTimeout as pause } from "node:timers/promises";
import type { JobView } from "@bulkhead/api";
import { pollPauseMs, shellWord } from "@bulkhead/core/fleet";
import { plural, shortHash } from "@bulkhead/core/format";
import type { Api } from "../../connect.ts";
import { Failure, httpStatusOf, toFailure } from "../../failure.ts";
import { print, timeText } from "../../output.ts";
import type { Session } from "../../session.ts";
import { writeLine } from "../../terminal.ts";

/** A restart or takeover of the controller takes less. */
const reconnectMs = 5 * 60_000;
const outputLines = 15;

export async function followRun(session: Session, started: JobView): Promise<void> {
  const job = await followJob(session, started);
  const output = session.json() ? [] : await failedOutput(session.api(), job);
  print(session.json(), job, () => ["", ...output, resultText(job)].join("\n"));
  if (job.state === "failed" || job.state === "canceled" || job.isHeld) process.exitCode = 1;
}

/** Returns its last view. */
export async function followJob(session: Session, started: JobView): Promise<JobView> {
  const printed = new Map<number | "", string>();
  // A job that has just made progress is likely to make more.
  let changedAt = Date.now();
  for (let job = started; ; job = await nextView(session, job.id, changedAt)) {
    for (const [position, { name, state, message }] of job.steps.entries()) {
      if (message === null || state === "pending") continue;
      // A changing count is not worth a line.
      const gist = message.replace(/(?<= )\d+ \S+/, "");
      if (printed.get(position) === gist) continue;
      printed.set(position, gist);
      changedAt = Date.now();
      if (!session.json()) writeLine(`${timeText(changedAt).slice(11)}  ${name}: ${message}`);
    }
    const note = job.patch?.pausedBy
      ? `Paused by ${job.patch.pausedBy}. A machine in progress is finished.`
      : "";
    if (note && note !== printed.get("") && !session.json()) writeLine(note);
    printed.set("", note);
    if (job.state !== "running" || job.isHeld || job.patch?.isWaitingForAdmin) return job;
  }
}

/** The job survives a restart of the controller, so the command does too. */
async function nextView(session: Session, id: string, changedAt: number): Promise<JobView> {
  const giveUpAt = Date.now() + reconnectMs;
  for (let attempt = 0; ; attempt += 1) {
    await pause(pollPauseMs(Date.now() - changedAt));
    try {
      return await session.api().jobs.get.query({ id });
    } catch (error) {
      if (httpStatusOf(error) < 500) throw error;
      const { message } = toFailure(error, session.contactedUrl());
      if (Date.now() >= giveUpAt)
        throw new Failure(`${message}\nJob ${shortHash(id)} continues when the controller is back.`);
      if (attempt === 0)
        writeLine("The controller is not responding. The job continues when it is back.", "stderr");
    }
  }
}

export async function failedOutput(api: Api, { id, steps }: JobView): Promise<string[]> {
  const node = steps.find(({ state }) => state === "failed")?.name;
  return node === undefined ? [] : lastOutput(id, node, (await api.patch.output.query({ id, node })).output);
}

/** The end of a machine's output, with the command that shows more. */
export function lastOutput(id: string, node: string, output: string): string[] {
  if (output.trim() === "") return [];
  const lines = output.trimEnd().split("\n").slice(-outputLines);
  return [
    `The last output of ${node} (bulkhead jobs output ${shellWord(shortHash(id))} ${shellWord(node)}):`,
    ...lines.map((line) => `  | ${line}`),
    "",
  ];
}

function resultText({ state, message, steps, kind, subject, isHeld }: JobView): string {
  if (state === "running" && !isHeld)
    return `${subject} is ready for your work. When you are done, run: bulkhead maintain ${shellWord(subject)} --done`;
  const done = steps.filter((step) => step.state === "done").length;
  return (
    message ??
    (kind === "maintenance" ? "The maintenance is finished." : `Patched ${plural(done, "machine")}.`)
  );
}
