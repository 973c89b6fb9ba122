/** Answers an admin's requests to plan and to start a restore. */
import type { RestorePlan } from "@bulkhead/api";
import type { Refusal } from "@bulkhead/core/fleet";
import { utcSecond } from "@bulkhead/core/format";
import type { RestoreRequest } from "@bulkhead/core/mscs";
import { type Database, observe, type Sources } from "../database.ts";
import type { JobStarter, Request, Started } from "../jobs/job-starter.ts";
import { checkLock, objection, refusalOf } from "../jobs/refusals.ts";
import { restoreSteps } from "../jobs/stored-job.ts";
import { planRestore } from "./restore-plan.ts";

export async function showRestore(
  sources: Sources,
  database: Database,
  request: RestoreRequest,
): Promise<RestorePlan | { refusals: Refusal[] }> {
  const planned = await planRestore(sources, database, request);
  return "plan" in planned ? planned.plan : { refusals: [refusalOf(database.id, "restored", planned)] };
}

export async function restore(
  options: Sources & { starter: JobStarter },
  request: Request,
  { at, backup, confirm }: RestoreRequest & { confirm: string },
): Promise<Started> {
  const { database } = request;
  const { id } = database;
  if (confirm.trim().toLowerCase() !== id.toLowerCase())
    return await options.starter.refuse(request, objection("unconfirmed", id));
  const planned = checkLock(options, database) ?? (await planRestore(options, database, { at, backup }));
  if (!("plan" in planned)) return await options.starter.refuse(request, planned);
  return await options.starter.start(
    request,
    () =>
      checkLock(options, database) ?? {
        work: "restore",
        title: `Restore of ${id}${at === null ? "" : ` to ${utcSecond(at)}`}`,
        at,
        backup,
        wasOffline: observe(options, database)?.group.isOrderedOffline === true,
        steps: restoreSteps(database, planned.node),
      },
  );
}
