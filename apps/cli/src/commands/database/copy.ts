/** `bulkhead database copy`: starts, shows or removes a database's copy. */
import { shellWord } from "@bulkhead/core/fleet";
import { Failure } from "../../failure.ts";
import { print, timeText } from "../../output.ts";
import type { Session } from "../../session.ts";
import { writeLine } from "../../terminal.ts";
import { findGroup, idOf } from "./find.ts";
import { confirmLoss, watchJob } from "./job.ts";

export interface CopyOptions {
  to?: number | "latest";
  hours?: number;
  remove?: true;
  yes: boolean;
}

export async function copy(
  session: Session,
  service: string,
  { to, hours, remove, yes }: CopyOptions,
): Promise<void> {
  if (hours !== undefined && to === undefined)
    throw new Failure("--hours is for a new copy, so it needs --to.", { exitCode: 2, wantsHint: false });
  const { databases } = session.api();
  const target = await findGroup(session, service);
  if (remove) {
    await confirmLoss(yes, [
      `This removes the copy of ${idOf(target)}, with every change that was made in it.`,
    ]);
    await databases.removeCopy.mutate(target);
    return print(session.json(), { isRemoved: true }, () => "Removed the copy.");
  }
  const request = { ...target, at: to === "latest" ? null : to, hours };
  const job = to === undefined ? null : await watchJob(session, await databases.copy.mutate(request));
  const running = job === null || job.state === "done" ? await databases.copyLogin.mutate(target) : null;
  if (session.json()) return print(true, { copy: running, job }, String);
  if (running === null) return;
  const point = running.at === null ? "the end of the archive" : timeText(running.at);
  if (job === null)
    writeLine(`The copy has the data of ${point}, and runs until ${timeText(running.expiresAt)}.`, "stderr");
  writeLine(running.uri);
  writeLine(`To bring data back: bulkhead database recover ${shellWord(service)} DATABASE [TABLE]`, "stderr");
}
