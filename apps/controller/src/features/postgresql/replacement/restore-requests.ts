/** Answers an admin's requests to plan and to start a restore. */

import assert from "node:assert/strict";
import type { RestorePlan } from "@bulkhead/api";
import type { Refusal } from "@bulkhead/core/fleet";
import { utcSecond } from "@bulkhead/core/format";
import {
  type Database,
  databaseObjection,
  type RestoreRequest,
  refuseLocked,
  refuseRestore,
  restoreConsequences,
} from "@bulkhead/core/mscs";
import type { FindingMessage } from "@bulkhead/core/problems";
import { askDatabase } from "../../nodes/ask-database.ts";
import { observe } from "../catalog.ts";
import { type PostgresqlContext, situationOf } from "../context.ts";
import { type JobRequest, type JobStarter, refusalsOf, type Started } from "../jobs/job-starter.ts";
import { restoreSteps } from "../jobs/stored-job.ts";

const timeoutMs = 120_000;

/** `node` restores the backup. It is the primary if there is one, so that the newest data is the last to be set aside. */
async function planRestore(
  context: PostgresqlContext,
  database: Database,
  request: RestoreRequest,
): Promise<{ node: string; plan: RestorePlan } | FindingMessage> {
  const { db, clock, backups } = context;
  const { id, nodes, target } = database;
  const { at } = request;
  const situation = situationOf(context, database);
  const why = refuseRestore(situation, { at, now: clock.nowMs(), otherStanza: backups.otherStanzaOf(id) });
  if (why) return why;
  const primary = situation.live?.primary;
  const node = primary ?? nodes[0];
  assert(node !== undefined, "A pair has nodes");
  const asked = await askDatabase(
    context,
    { node, timeoutMs },
    { ask: "planRestore", ...target, at, backup: request.backup },
  );
  if (!asked.ok) return databaseObjection("not-planned", asked.message);
  const answer = asked.value;
  for (const peer of nodes.filter((one) => one !== node)) {
    const room = await askDatabase(context, peer, { ask: "room", ...target, bytes: answer.expectedBytes });
    if (!room.ok) return databaseObjection("not-planned", room.message);
    if (room.value.shortage !== null) return databaseObjection("no-room", peer, room.value.shortage);
  }
  const releases = at === null ? [] : await db.jobs.list({ kind: "release", limit: 10, before: null });
  const status = context.live.get(node)?.status;
  const servers = status?.service === "mscs" ? (status.mscs.readiness?.postgres ?? []) : [];
  const unloggedIn = servers.flatMap((server) => (server.group === target.group ? server.unloggedIn : []));
  const consequences = restoreConsequences({
    id,
    at,
    node,
    answer,
    isServing: Boolean(primary),
    releases,
    unloggedIn,
  });
  const { backup, backupAt, bytes, dataDir, lastCommitAt, copyOptions } = answer;
  return { node, plan: { backup, backupAt, bytes, dataDir, lastCommitAt, copyOptions, consequences } };
}

export async function showRestore(
  context: PostgresqlContext,
  database: Database,
  request: RestoreRequest,
): Promise<RestorePlan | { refusals: Refusal[] }> {
  const planned = await planRestore(context, database, request);
  return "plan" in planned ? planned.plan : refusalsOf({ database, verb: "restore" }, planned);
}

export async function restore(
  context: PostgresqlContext & { starter: JobStarter },
  request: JobRequest,
  { at, backup, confirm }: RestoreRequest & { confirm: string },
): Promise<Started> {
  const { database } = request;
  const { id } = database;
  if (confirm.trim().toLowerCase() !== id.toLowerCase())
    return await context.starter.refuse(request, databaseObjection("unconfirmed", id));
  const planned =
    refuseLocked(situationOf(context, database)) ?? (await planRestore(context, database, { at, backup }));
  if (!("plan" in planned)) return await context.starter.refuse(request, planned);
  return await context.starter.start(
    request,
    () =>
      refuseLocked(situationOf(context, database)) ?? {
        work: "restore",
        title: `Restore of ${id}${at === null ? "" : ` to ${utcSecond(at)}`}`,
        at,
        backup,
        wasOffline: observe(context, database)?.group.isOrderedOffline === true,
        steps: restoreSteps(database, planned.node),
      },
  );
}
