/** The agent's part of Bulkhead's backups: it sets pgBackRest up, and answers the controller's requests. */
import { dirname } from "node:path";
import { present } from "@bulkhead/core/fleet";
import { type BackupRequest, type DatabaseAnswer, rangesOf, spansOf } from "@bulkhead/core/mscs";
import { majorAt } from "@bulkhead/core/mscs/database-agent";
import type { BundleSecrets } from "@bulkhead/protocol";
import { Upkeep } from "./backup-upkeep.ts";
import { type BackupContext, repositoryOfGroup, repositoryOfStanza } from "./backups/context.ts";
import { writeMark } from "./backups/mark.ts";
import { Repository, readStanza, readStanzas } from "./backups/repository.ts";
import { repositoryDisk, shortageIn } from "./backups/room.ts";
import { schedule } from "./backups/setup.ts";
import { expectedVersion } from "./backups/software.ts";
import { planRestore } from "./restores/restore-plan.ts";
import { readCopy, removeCopy, serveCopy } from "./tasks/copy-unit.ts";
import { stopTask, superviseTask } from "./tasks/task-units.ts";
import { readUpgradeFacts } from "./upgrades/upgrade-place.ts";

/** The segments that were read before this limit stay cached for the next request. */
const rangesMs = 45_000;

/** By state directory, because a test runs several machines in one process. */
const upkeeps = new Map<string, Upkeep>();

function upkeepOf({ stateDir }: BackupContext): Upkeep {
  const upkeep = upkeeps.get(stateDir) ?? new Upkeep();
  upkeeps.set(stateDir, upkeep);
  return upkeep;
}

/** Without repositories in the policy, it removes the configuration and the units. It never removes a backup. */
export function applyRepositories(context: BackupContext, secrets: BundleSecrets): Promise<void> {
  return upkeepOf(context).apply(context, secrets);
}

/** Rejects with a message for the admin. */
export async function answerBackupRequest(
  host: BackupContext,
  request: BackupRequest,
  password?: string,
): Promise<DatabaseAnswer<BackupRequest["ask"]>> {
  const upkeep = upkeepOf(host);
  const { changes, cache } = upkeep;
  switch (request.ask) {
    case "mark":
      return writeMark(host, repositoryOfGroup(host, request.group), await host.locate(request));
    case "planRestore": {
      const { at, backup = null, isTrial = false } = request;
      const [place, installation] = [repositoryOfGroup(host, request.group), await host.locate(request)];
      return planRestore(host, { place, installation, cache }, { at, backup, isTrial });
    }
    case "room":
      return {
        shortage: await shortageIn(dirname((await host.locate(request)).data), request.bytes),
      };
    case "restorable": {
      const repository = new Repository(
        { ...host, stanza: repositoryOfGroup(host, request.group).stanza },
        cache,
      );
      const archives = await repository.archives((await host.locate(request)).major);
      return {
        ranges: rangesOf(await repository.read(spansOf(archives, request), AbortSignal.timeout(rangesMs))),
      };
    }
    case "backupCheck":
      return {
        version: await expectedVersion(host.run),
        disk: request.directory === null ? null : await repositoryDisk(host.run, request.directory),
      };
    case "backupStatus":
      return upkeep.status(host, request.stanza);
    case "stanzas": {
      const { stanza } = repositoryOfStanza(host, request.stanza);
      const isOthers = (name: string): boolean =>
        name !== stanza && (host.policy.repositories ?? []).some((one) => one.stanza === name);
      return { stanzas: (await readStanzas({ ...host, stanza })).filter(({ name }) => !isOthers(name)) };
    }
    case "schedule":
      await changes.run(async () => {
        if (upkeep.server === null) throw new Error(`${host.node} has not set up pgBackRest yet.`);
        await schedule(host, upkeep.server, request);
      });
      return {};
    case "planCopy": {
      const { stanza } = repositoryOfStanza(host, request.stanza);
      return {
        major: present(majorAt(await readStanza({ ...host, stanza }), request.at), "a backup's version"),
      };
    }
    case "serveCopy":
      await changes.run(() => serveCopy(host, repositoryOfStanza(host, request.stanza), request));
      return {};
    case "copy": {
      const copy = await readCopy(host, repositoryOfStanza(host, request.stanza));
      return { copy: copy && { ...copy, password: request.hasPassword ? copy.password : null } };
    }
    case "removeCopy":
      await changes.run(() => removeCopy(host, repositoryOfStanza(host, request.stanza)));
      return {};
    case "planUpgrade":
      return readUpgradeFacts(host, request);
    case "task":
      return changes.run(() => superviseTask(host, request, password));
    case "stopTask":
      await changes.run(() => stopTask(host, request.id));
      return {};
  }
}
