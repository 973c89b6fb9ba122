/** Says what a finished job has left behind, and which step the admin takes next. */
import { defineMessages, type Message, paragraph, render, shellWord, verbatim } from "@bulkhead/core/fleet";
import { utcSecond } from "@bulkhead/core/format";
import { describeAction } from "@bulkhead/core/problems";
import type { JobRow } from "@bulkhead/db";
import { systemEvent } from "../../../base/audit-events.ts";
import { jobDetail } from "../../jobs/job-events.ts";
import { type Conclusion, type FinalState, hasFailed } from "../../jobs/job-kind.ts";
import { jobMessage } from "../../jobs/messages.ts";
import { dataOf, hasBegun, inputOf, type JobInput, stepOf, suffixOf } from "./stored-job.ts";

const again = ({ work, at, backup }: JobInput, id: string): string =>
  `bulkhead database ${shellWord(work)} ${shellWord(id)}${work === "restore" ? ` --to ${shellWord(at ? new Date(at).toISOString() : "latest")}` : ""}${backup ? ` --backup ${shellWord(backup)}` : ""}`;

const say = defineMessages({
  halted: (step: string) => `Halted at the step "${step}".`,
  restored: (id: string, at: number | null) =>
    `${id} is restored to ${at === null ? "the end of its archive" : utcSecond(at)}.`,
  "last-commit": (at: number | null) =>
    at === null ? "It has no commit from after its backup." : `Its last commit is from ${utcSecond(at)}.`,
  follows: (id: string) => `${id} follows its source with a new copy.`,
  "cut-over": (id: string) =>
    `${id} takes writes, and no longer follows its source. Point its clients at it, and keep the source from starting again.`,
  kept: (suffix: string) =>
    `Each node keeps its previous data beside its data directory, as DATA.old-${suffix}, until you remove it.`,
  unchanged: (id: string, input: JobInput) =>
    `The data of ${id} is unchanged. To try again, run ${again(input, id)}.`,
  "still-offline": ({ cluster, group }: JobInput) =>
    `It is offline. To start it with that data, run ${describeAction({ kind: "group", verb: "online", cluster, group }).command}.`,
  "half-replaced": (
    id: string,
    input: JobInput,
    { suffix, isOffline }: { suffix: string; isOffline: boolean },
  ) =>
    `No data was deleted: each node has its previous data in its data directory, or beside it as DATA.old-${suffix}. ${isOffline ? `Keep ${id} offline. ` : ""}Once both nodes are up, run ${again(input, id)} again.`,
  "not-started": (id: string, { cluster, group }: JobInput) =>
    `The data of ${id} is replaced, but it is not running as planned. Fix the cause, and run ${describeAction({ kind: "group", verb: "online", cluster, group }).command}.`,
  "not-promoted": (id: string, input: JobInput) =>
    `To see whether ${id} has become writable, run bulkhead status. If it still follows the source, run ${again(input, id)} again.`,
  unprotected: () => "The pair is not protected yet. For the cause and its fix, run bulkhead problems.",
});

/** Why the job has not finished its steps. */
export function haltOf({ steps, canceledBy }: JobRow): Message {
  const failed = steps.find(hasFailed);
  return failed
    ? paragraph(say("halted", failed.name), verbatim(failed.message))
    : jobMessage("canceled", canceledBy);
}

/** `isOffline`: the group is known to be offline, or the job may have left it so. */
export function replacementResult(row: JobRow, state: FinalState, isOffline: boolean): Message {
  const [id, input, suffix] = [row.subject, inputOf(row), suffixOf(row)];
  const finish = stepOf(row, "finish");
  const restored = finish && dataOf(finish).restored;
  const successes: Partial<Record<JobInput["work"], Message>> = {
    restore: paragraph(
      say("restored", id, input.at ?? null),
      restored !== undefined && say("last-commit", restored.lastCommitAt),
      say("kept", suffix),
    ),
    follow: paragraph(say("follows", id), say("kept", suffix)),
    cutover: say("cut-over", id),
  };
  const success = successes[input.work] ?? null;
  if (state === "done") return paragraph(success);
  const halt = haltOf(row);
  if (stepOf(row, "online", "promote")?.state === "done") return paragraph(halt, success, say("unprotected"));
  if (hasBegun(row, "promote")) return paragraph(halt, say("not-promoted", id, input));
  if (hasBegun(row, "online", "follow"))
    return paragraph(halt, say("not-started", id, input), say("kept", suffix));
  if (hasBegun(row, "set-aside"))
    return paragraph(halt, say("half-replaced", id, input, { suffix, isOffline }));
  return paragraph(halt, say("unchanged", id, input), isOffline && say("still-offline", input));
}

export function conclusion(
  row: JobRow,
  state: FinalState,
  { message, at }: { message: Message; at: number },
): Conclusion {
  const event = systemEvent({
    at,
    action: "database.finish",
    object: { kind: "job", name: row.id },
    // As for a deployment, a canceled job has not done its work. `state` tells the two apart.
    outcome: state === "done" ? "done" : "failed",
    detail: { ...jobDetail(row), state, message: render(message) },
  });
  return { message, record: { event } };
}
