/** Answers an admin's requests about a database's copy. The backup machine is the only one that knows of a copy. */
import type { CopyView, RunningCopy } from "@bulkhead/api";
import { present, type Refusal } from "@bulkhead/core/fleet";
import { utcSecond } from "@bulkhead/core/format";
import { type Database, type DatabaseCopy, databaseObjection, type Recovery } from "@bulkhead/core/mscs";
import { copyObjection, copyUri, refuseCopyJob, refuseRecovery } from "@bulkhead/core/mscs/database-agent";
import type { FindingMessage } from "@bulkhead/core/problems";
import type { JobRow } from "@bulkhead/db";
import { askDatabase } from "../../nodes/ask-database.ts";
import { stanzaFor } from "../backups/backup-job.ts";
import { namedJob, type PostgresqlContext, situationOf } from "../context.ts";
import type { JobRequest, JobStarter, Started } from "../jobs/job-starter.ts";
import { backupMachineOf, hasWork, type JobInput } from "../jobs/stored-job.ts";

type Context = PostgresqlContext & { starter: JobStarter };
type Refused = { refusals: Refusal[] };

async function askForCopy(
  context: PostgresqlContext,
  database: Database,
  hasPassword = false,
): Promise<{ copy: DatabaseCopy | null } | FindingMessage> {
  const machine = database.group.backup?.machine;
  if (!machine) return databaseObjection("no-backups", database);
  const request = { ask: "copy", stanza: stanzaFor(database), hasPassword } as const;
  const answer = await askDatabase(context, { node: machine, timeoutMs: 10_000 }, request);
  return answer.ok ? answer.value : copyObjection("unanswered", answer.message);
}

async function findCopy(
  context: PostgresqlContext,
  database: Database,
  hasPassword = false,
): Promise<{ copy: DatabaseCopy } | FindingMessage> {
  const answer = await askForCopy(context, database, hasPassword);
  if (!("copy" in answer)) return answer;
  return answer.copy ? { copy: answer.copy } : copyObjection("none", database.id);
}

function jobOn({ runner }: PostgresqlContext, { id }: Database, work: JobInput["work"]): JobRow | undefined {
  return runner.running("database").find(({ row }) => row.subject === id && hasWork(row, work))?.row;
}

function viewOf(copy: DatabaseCopy): RunningCopy {
  const { at, lastCommitAt, expiresAt, major } = copy;
  return { at, lastCommitAt, expiresAt, version: Number(major), uri: copyUri(copy) };
}

export async function copyView(context: PostgresqlContext, database: Database): Promise<CopyView> {
  const answer = await askForCopy(context, database);
  const copy = "copy" in answer ? answer.copy : null;
  return {
    copy: copy && viewOf(copy),
    isKnown: "copy" in answer,
    runningJob: jobOn(context, database, "copy")?.id ?? null,
  };
}

export async function copyLogin(context: Context, request: JobRequest): Promise<RunningCopy | Refused> {
  const answer = await findCopy(context, request.database, true);
  if (!("copy" in answer)) return await context.starter.refuse(request, answer);
  await context.starter.record(request);
  return viewOf(answer.copy);
}

export async function removeCopy(context: Context, request: JobRequest): Promise<null | Refused> {
  const { database } = request;
  const user = jobOn(context, database, "recover") ?? jobOn(context, database, "copy");
  const found = user ? databaseObjection("busy", namedJob(user)) : await findCopy(context, database);
  if (!("copy" in found)) return await context.starter.refuse(request, found);
  const machine = { node: backupMachineOf(database.group), timeoutMs: 120_000 };
  const answer = await askDatabase(context, machine, { ask: "removeCopy", stanza: stanzaFor(database) });
  if (!answer.ok) return await context.starter.refuse(request, copyObjection("unanswered", answer.message));
  await context.starter.record(request);
  return null;
}

export async function startCopy(
  context: Context,
  request: JobRequest,
  { at, hours }: { at: number | null; hours: number },
): Promise<Started> {
  const { database } = request;
  const { id, group } = database;
  const found =
    refuseCopyJob(situationOf(context, database), { at, now: context.clock.nowMs() }) ??
    (await askForCopy(context, database));
  return await context.starter.start(request, () => {
    if (!("copy" in found)) return found;
    if (found.copy) return copyObjection("exists", id);
    const running = jobOn(context, database, "copy");
    if (running) return databaseObjection("busy", namedJob(running));
    const machine = backupMachineOf(group);
    return {
      work: "copy",
      title: `Copy of ${id}${at === null ? "" : ` as of ${utcSecond(at)}`}`,
      at,
      hours,
      steps: [["archive"], ["install", machine], ["copy", machine], ["serve", machine]],
    };
  });
}

export async function recover(context: Context, request: JobRequest, wanted: Recovery): Promise<Started> {
  const { database } = request;
  const found = await findCopy(context, database);
  return await context.starter.start(request, () => {
    const situation = situationOf(context, database);
    const { database: from, table, as } = wanted;
    return (
      ("copy" in found ? refuseRecovery(situation) : found) ?? {
        work: "recover",
        title: `Recovery of ${table ?? from} as ${as} in ${database.id}`,
        recovery: { database: from, table, as },
        steps: [["recover", present(situation.live?.primary, "the primary")]],
      }
    );
  });
}
