/** The agent's part of Bulkhead's backups: it sets pgBackRest up, and answers the controller's requests. */
import type { BackupRequest, DatabaseAnswer } from "@bulkhead/core/mscs";
import type { NodePolicy } from "@bulkhead/core/plan";
import type { BundleSecrets } from "@bulkhead/protocol";
import { type BackupContext, hostOf, installationOf, repositoryOfGroup } from "./context.ts";
import { writeMark } from "./mark.ts";
import { planRestore } from "./restore-plan.ts";
import { schedule, setUp } from "./setup.ts";
import { stopTask, superviseTask } from "./task-units.ts";

export type { BackupContext } from "./context.ts";

export type { BackupRequest };

let changes: Promise<unknown> = Promise.resolve();

/** Files and units change one request at a time. */
function inTurn<Result>(change: () => Promise<Result>): Promise<Result> {
  const result = changes.then(change);
  changes = result.catch(() => {});
  return result;
}

/** Without repositories in the policy, it removes the configuration and the units. It never removes a backup. */
export function applyRepositories(
  context: BackupContext,
  policy: NodePolicy,
  secrets: BundleSecrets,
): Promise<void> {
  return inTurn(() => setUp(hostOf({ ...context, policy }), secrets));
}

/** Rejects with a message for the admin. */
export async function answerBackupRequest(
  context: BackupContext,
  request: BackupRequest,
): Promise<DatabaseAnswer<BackupRequest["ask"]>> {
  const host = hostOf(context);
  switch (request.ask) {
    case "mark":
      return writeMark(host, repositoryOfGroup(host, request.group), await installationOf(host, request));
    case "planRestore": {
      const { stanza } = repositoryOfGroup(host, request.group);
      const installation = await installationOf(host, request);
      const { backup } = await planRestore({ ...host, stanza }, installation, request.at);
      const { label, finishedAt, bytes } = backup;
      return { backup: label, backupAt: finishedAt, bytes, dataDir: installation.data };
    }
    case "schedule":
      await inTurn(() => schedule(host, request));
      return {};
    case "task":
      return inTurn(() => superviseTask(host, request));
    case "stopTask":
      await inTurn(() => stopTask(host, request.id));
      return {};
  }
}
