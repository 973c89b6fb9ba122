/** The restart that enables data checksums. `packages/core/src/mscs/databases/checksums.ts` explains and decides each step. */
import { isDeepStrictEqual } from "node:util";
import { type Message, paragraph, type Refusal, verbatim } from "@bulkhead/core/fleet";
import {
  advanceChecksums,
  type ChecksumFacts,
  type ChecksumProgress,
  type Database,
  type DatabaseOutcome,
  nextChecksumStep,
  refuseChecksums,
} from "@bulkhead/core/mscs";
import type { JobRow, JobStepRow } from "@bulkhead/db";
import type { DatabaseWork } from "../../deployments/lane-databases.ts";
import type { PollCheck } from "../../jobs/poll.ts";
import { askDatabase } from "../../nodes/ask-database.ts";
import { observe } from "../catalog.ts";
import { type PostgresqlContext, situationOf } from "../context.ts";
import { type JobRequest, refusalOf } from "../jobs/job-starter.ts";
import { say } from "../messages.ts";
import { decideRestart, RestartJob } from "./restart-job.ts";
import { moveRefusal, RollingRestart } from "./rolling-restart.ts";

/** Enough for a machine to reboot. */
const patienceMs = 600_000;
const resendMs = 15_000;

export function decideChecksums(context: PostgresqlContext, request: JobRequest): JobRow | Refusal {
  const { database } = request;
  const why = refuseChecksums(situationOf(context, database));
  if (why) return refusalOf(request, why);
  const kind = { title: "Data checksums for", step: "Enable checksums", input: { enablesChecksums: true } };
  return decideRestart(context, request, kind);
}

export class ChecksumJob extends RestartJob {
  override readonly cancelEffect: string =
    "The database is not moved, unless its move has begun. A replica that is getting its checksums finishes, and starts again.";

  override owns({ input }: JobRow): boolean {
    return (input as { enablesChecksums?: boolean } | null)?.enablesChecksums === true;
  }

  protected override carryOut(
    database: Database,
    work: DatabaseWork,
    row: JobStepRow,
  ): Promise<DatabaseOutcome> {
    const { context } = this;
    const { job } = work;
    const restart = new RollingRestart(context, database, work);
    const stored = (): { checksums?: ChecksumProgress } => (row.data as object | null) ?? {};
    const store = (checksums: ChecksumProgress): Promise<void> =>
      job.updateStep(row, { data: { ...stored(), checksums } });
    let lastLag = 0;
    let shown: Message | null = null;
    const check: PollCheck<DatabaseOutcome> = async (sender) => {
      // Throws if the job was canceled before the controller restarted.
      await job.until(() => true);
      const facts = await readFacts(context, database, restart);
      const progress = stored().checksums ?? { attempts: {}, hasMoved: false };
      const step = nextChecksumStep(facts, progress);
      const checksums = advanceChecksums(progress, facts, step);
      const isNew = !isDeepStrictEqual(checksums, progress);
      if (isNew) await store(checksums);
      if (step.kind === "finish") return { result: step.outcome };
      if (step.kind === "move") {
        const halt = await restart.move(step.to);
        if (halt) return { result: halt };
        await store({ ...checksums, hasMoved: true });
        return { isBusy: true, pauseMs: 0 };
      }
      if (!isDeepStrictEqual(step.activity, shown)) await work.save({ activity: step.activity });
      shown = step.activity;
      if (step.kind === "enable" && (isNew || !sender.hasSentWithin(resendMs)))
        await sender.send(async () => {
          const answer = await askDatabase(context, step.node, {
            ask: "enableChecksums",
            ...database.target,
          });
          return { error: answer.ok ? null : verbatim(answer.message) };
        });
      const lag = facts.replica?.status?.lagBytes ?? 0;
      const isCatchingUp = lag > 0 && lag < lastLag && !facts.isReplicaReady;
      lastLag = lag;
      const message = paragraph(step.activity, sender.error, say("checksums-stalled", patienceMs));
      return { isBusy: step.kind === "busy" || isCatchingUp, ifOverdue: { result: "blocked", message } };
    };
    return job.poll(check, { patienceMs });
  }
}

async function readFacts(
  context: PostgresqlContext,
  database: Database,
  restart: RollingRestart,
): Promise<ChecksumFacts> {
  const servers = await context.readings.read(database);
  const live = restart.isSteady() ? observe(context, database) : null;
  const primary = servers.find(({ node }) => node === live?.primary);
  const replica = primary && servers.find((server) => server !== primary);
  const instance = live?.instances.find(({ node }) => node === replica?.node);
  const work =
    replica && (await askDatabase(context, replica.node, { ask: "checksums", ...database.target }));
  return {
    id: database.id,
    primary,
    replica,
    work: work?.ok ? work.value : null,
    startError: instance?.startError ?? null,
    obstacle: replica ? moveRefusal(context, database, replica.node) : null,
    isReplicaReady: instance?.canBePromoted === true,
  };
}
