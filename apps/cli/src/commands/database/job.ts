/** Confirms a database's job, and follows it to its end. */

import type { JobView } from "@bulkhead/api";
import { shellWord } from "@bulkhead/core/fleet";
import { shortHash } from "@bulkhead/core/format";
import { needsYes } from "../../confirm-outage.ts";
import { Failure } from "../../failure.ts";
import { print } from "../../output.ts";
import { confirmYes, isInteractive } from "../../prompt.ts";
import type { Session } from "../../session.ts";
import { fitted, writeLine } from "../../terminal.ts";
import { followJob } from "../patch/follow.ts";

/** For a change that ends nothing. A script continues, as it does for such a deployment. */
export async function askUnless(yes: boolean): Promise<void> {
  if (yes || !isInteractive() || (await confirmYes('Continue? Type "yes":'))) return;
  throw new Failure("Nothing was changed.", { wantsHint: false });
}

/** For what can lose data, or ends a service or a protection. A script needs --yes. */
export async function confirmLoss(yes: boolean, consequences: readonly string[]): Promise<void> {
  for (const line of consequences) writeLine(line, "stderr");
  if (!yes && !isInteractive()) throw needsYes();
  await askUnless(yes);
}

/** Prints its progress and result, except with --json, and sets the exit code. */
export async function watchJob(session: Session, started: JobView): Promise<JobView> {
  const id = shortHash(started.id);
  if (!session.json()) writeLine(`${started.title}. Job ${id} continues if you press Ctrl-C.`, "stderr");
  const job = await followJob(session, started);
  if (!session.json()) writeLine(fitted(job.message ?? `${job.title}: ${job.isHeld ? "held" : job.state}`));
  if (job.state === "done") return job;
  process.exitCode = 1;
  if (!session.json()) writeLine(`Details: bulkhead jobs show ${shellWord(id)}`, "stderr");
  return job;
}

export async function reportJob(session: Session, started: JobView): Promise<void> {
  const job = await watchJob(session, started);
  if (session.json()) print(true, job, String);
}
