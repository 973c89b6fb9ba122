/** Starts the job that copies a database's source. */

import { setTimeout as pause } from "node:timers/promises";
import type { DatabaseTarget, JobView } from "@bulkhead/api";
import type { Api } from "../../connect.ts";
import { Failure, httpStatusOf } from "../../failure.ts";
import type { Session } from "../../session.ts";
import { writeLine } from "../../terminal.ts";
import { resultText, waitForOperation } from "../mscs/wait.ts";
import { type Database, targetOf } from "./find.ts";
import { watchJob } from "./job.ts";

export async function copySource(session: Session, target: DatabaseTarget): Promise<JobView> {
  return await watchJob(session, await session.api().databases.follow.mutate(targetOf(target)));
}

/** The controller never replaces a database that takes writes, so this takes it offline first. The admin must have confirmed that. */
export async function replaceWithSource(session: Session, target: Database): Promise<JobView> {
  const api = session.api();
  if (!(await canTakeWrites(api, target))) return await copySource(session, target);
  await api.databases.planFollow.mutate(targetOf(target));
  await command(session, target, "offline");
  // The pair's report can follow the command's result.
  for (let left = 20; left > 0 && (await canTakeWrites(api, target)); left -= 1) await pause(500);
  const started = await api.databases.follow.mutate(targetOf(target)).catch(async (error: unknown) => {
    // Only a refusal proves that no job has started.
    if (httpStatusOf(error) < 500) await command(session, target, "online");
    throw error;
  });
  return await watchJob(session, started);
}

async function canTakeWrites(api: Api, { cluster, group, resource }: Database): Promise<boolean> {
  const pair = (await api.fleet.snapshot.query()).mscs.find(({ name }) => name === cluster);
  const resources = pair?.view?.groups.find(({ name }) => name === group)?.resources ?? [];
  return resources
    .filter(({ name }) => name === resource)
    .flatMap(({ instances = [] }) => instances)
    .some(({ role, canBePromoted }) => role === "primary" || canBePromoted);
}

async function command(
  session: Session,
  { cluster, group }: DatabaseTarget,
  verb: "offline" | "online",
): Promise<void> {
  const api = session.api();
  const order = {
    verb,
    object: { kind: "group", name: group },
    to: null,
    mode: null,
    deadlineS: null,
  } as const;
  const started = await api.mscs.command.mutate({ cluster, order, confirm: true });
  const operation = await waitForOperation(api, { cluster, started }, () => {});
  const result = resultText(operation, cluster);
  if (operation.state !== "done") throw new Failure(result, { wantsHint: false });
  if (!session.json()) writeLine(result);
}
