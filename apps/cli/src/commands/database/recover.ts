/** `bulkhead database restore` and `cutover`, which say what is at stake before they start. */

import { bytes, utcSecond } from "@bulkhead/core/format";
import { timeText } from "../../output.ts";
import type { Session } from "../../session.ts";
import { type Database, idOf, targetOf } from "./find.ts";
import { confirmLoss, reportJob } from "./job.ts";

export async function restore(
  session: Session,
  database: Database,
  { at, backup, yes }: { at: number | null; backup: string | null; yes: boolean },
): Promise<void> {
  const { databases } = session.api();
  const request = { ...targetOf(database), at, ...(backup !== null && { backup }) };
  const plan = await databases.planRestore.mutate(request);
  const inUtc = at === null || new Date(at).getTimezoneOffset() === 0 ? "" : ` (${utcSecond(at)})`;
  const point = at === null ? "the end of its archive" : `${timeText(at)} local time${inUtc}`;
  await confirmLoss(yes, [
    `This restores ${idOf(database)} to ${point}, from the backup of ${timeText(plan.backupAt)} (${bytes(plan.bytes)}).`,
    ...plan.consequences.map((line) => `- ${line}`),
    ...(plan.copyOptions
      ? [
          `To restore only a copy on another machine, decline, and give pgBackRest these options: ${plan.copyOptions}`,
        ]
      : []),
  ]);
  await reportJob(session, await databases.restore.mutate({ ...request, confirm: idOf(database) }));
}

export async function cutOver(
  session: Session,
  database: Database,
  { isSourceLost, yes }: { isSourceLost: boolean; yes: boolean },
): Promise<void> {
  // If it follows nothing, the controller refuses and says why.
  const source = database.following?.source ?? "its source";
  const effect = `${idOf(database)} stops following ${source} for good, and takes writes.`;
  if (isSourceLost)
    await confirmLoss(yes, [
      effect,
      "- Commits that have not arrived from the source are lost.",
      "- If the source is still running, or starts again, both take writes. Make sure that it cannot.",
    ]);
  else if (database.following) await confirmLoss(yes, [effect]);
  const request = { ...targetOf(database), isSourceLost };
  await reportJob(session, await session.api().databases.cutOver.mutate(request));
}
