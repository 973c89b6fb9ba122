/** The steps that a restore, a copy and an upgrade have in common. */
import { type DatabaseTask, holdDataChange, judgeArchiving, judgeProtected } from "@bulkhead/core/mscs";
import { ask, type DatabaseStep, type Progress, runTask } from "./step-runner.ts";

export async function archive(step: DatabaseStep): Promise<Progress> {
  const { context, database, live } = step;
  // The archive of another database takes no WAL.
  if (context.backups.reportOf(database.id)?.result === "foreign")
    return judgeArchiving(step, { isArchived: false });
  const answer = live?.primary ? await ask(step, live.primary, { ask: "mark", ...database.target }) : null;
  const mark = answer?.ok ? answer.value : null;
  return { ...judgeArchiving(step, mark), ...(mark && { data: { mark } }) };
}

export async function changeData(step: DatabaseStep, task: DatabaseTask): Promise<Progress> {
  const hold = holdDataChange(step);
  // The task may still be running.
  return hold ? { ...hold, data: { hasGivenUp: true } } : await runTask(step, task);
}

export function protect(step: DatabaseStep): Progress {
  const { context, database } = step;
  return judgeProtected(
    step,
    () => context.snapshots.now().mscs.find(({ name }) => name === database.pair.cluster)?.protection,
  );
}
