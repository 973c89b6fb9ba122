/** Waits for what the controller does with a database after a deployment. */

import { setTimeout as pause } from "node:timers/promises";
import type { DatabaseTarget, JobView } from "@bulkhead/api";
import { shellWord } from "@bulkhead/core/fleet";
import { httpStatusOf } from "../../failure.ts";
import type { Session } from "../../session.ts";
import { writeLine } from "../../terminal.ts";
import { type Database, idOf, targetOf } from "./find.ts";
import { watchJob } from "./job.ts";

const pollMs = 1_000;
const patienceMs = 5 * 60_000;

/** Returns the first result of `pick` that is not null, or null if there is none in time. */
async function waitFor<T>(
  session: Session,
  target: DatabaseTarget,
  pick: (database: Database) => T | null,
): Promise<T | null> {
  for (const giveUpAt = Date.now() + patienceMs; Date.now() < giveUpAt; await pause(pollMs)) {
    const database = await session
      .api()
      .databases.get.query(targetOf(target))
      .catch((error: unknown) => {
        // The controller may be restarting.
        if (httpStatusOf(error) < 500) throw error;
        return null;
      });
    const found = database && pick(database);
    if (found !== null) return found;
  }
  return null;
}

export async function waitForPrimary(session: Session, target: DatabaseTarget): Promise<void> {
  await waitFor(session, target, ({ servers }) => servers.find(({ role }) => role === "primary") ?? null);
}

/** Follows the jobs of the first backup and its restore test. `since` is the deployment's start, on the controller's clock. */
export async function followFirstBackup(
  session: Session,
  target: DatabaseTarget,
  since: number,
): Promise<JobView[]> {
  const jobs: JobView[] = [];
  if (!session.json()) writeLine(`Waiting for the first backup of ${idOf(target)}.`, "stderr");
  for (;;) {
    const next = await waitFor(session, target, ({ backup }) => {
      const { runningJob, lastFailure, lastTest, obstacle } = backup ?? {};
      if (obstacle && !runningJob) return obstacle;
      const passed = lastTest && lastTest.passedAt >= since ? lastTest.job : null;
      const failed = lastFailure && lastFailure.at >= since ? lastFailure.job : null;
      const unseen = [runningJob, failed].find((id) => id && !jobs.some((job) => job.id === id));
      return passed ? { id: passed, isLast: true } : unseen ? { id: unseen, isLast: false } : null;
    });
    if (next === null) break;
    if (typeof next === "string") {
      process.exitCode = 1;
      writeLine(`Backups are set up, but none is taken. ${next}`, "stderr");
      return jobs;
    }
    const { id, isLast } = next;
    if (!jobs.some((job) => job.id === id))
      jobs.push(await watchJob(session, await session.api().jobs.get.query({ id })));
    if (isLast || jobs.at(-1)?.state !== "done") return jobs;
  }
  process.exitCode = 1;
  writeLine(
    `Backups are set up, but none is proven yet. The controller starts when the database is running. To see its state, run: bulkhead show ${shellWord(idOf(target))}`,
    "stderr",
  );
  return jobs;
}
