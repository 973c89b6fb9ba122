/** `bulkhead database upgrade`, which says what clients will notice before it starts. */
import type { Session } from "../../session.ts";
import { findGroup, idOf } from "./find.ts";
import { confirmLoss, reportJob } from "./job.ts";

export async function upgrade(
  session: Session,
  service: string,
  { version, yes }: { version: number; yes: boolean },
): Promise<void> {
  const { databases } = session.api();
  const request = { ...(await findGroup(session, service)), version };
  const { from, consequences } = await databases.planUpgrade.mutate(request);
  await confirmLoss(yes, [
    `This upgrades ${idOf(request)} from PostgreSQL ${from} to ${version}.`,
    ...consequences.map((line) => `- ${line}`),
  ]);
  await reportJob(session, await databases.upgrade.mutate(request));
}
