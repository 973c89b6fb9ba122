/** Applies the declarations of a node's databases, and dispatches the requests of `node.database`. */

import { publishFinding } from "@bulkhead/core/finding";
import { errorText } from "@bulkhead/core/fleet";
import type { DatabaseRequest, MscsPolicy } from "@bulkhead/core/mscs";
import { resolveSecrets } from "@bulkhead/core/secrets";
import { parseDatabaseRequest } from "@bulkhead/protocol";
import { type AppliedPolicy, createSerialQueue, type DatabaseModule } from "@bulkhead/runtime";
import { readChecksumWork } from "./activity/checksums.ts";
import { limitLockWaits } from "./activity/lock-waits.ts";
import { readServerLog } from "./activity/server-log.ts";
import { readActivity, signalSession } from "./activity/sessions.ts";
import { readSessionState, StatusReader } from "./activity/status.ts";
import { answerBackupRequest, applyRepositories } from "./backup-requests.ts";
import type { BackupContext } from "./backups/context.ts";
import { removeUnusedPasswords, writeDeclaredFiles } from "./declared/files.ts";
import { Requests } from "./declared/requests.ts";
import { readTunable } from "./declared/tunable.ts";
import { checkOwnCopy } from "./move-in/check-copy.ts";
import { readSourceFacts } from "./move-in/source-facts.ts";
import { SourceWatch } from "./move-in/source-watch.ts";
import { checkForCopying, checkPlanned } from "./plan-check.ts";
import { writeCertificate } from "./server/certificate.ts";
import { createUser } from "./server/create-user.ts";
import {
  type DatabaseNames,
  databasesOf,
  findDatabase,
  locate,
  type PairDatabase,
  pairOf,
  requireDatabase,
  requireSource,
} from "./server/database.ts";
import { stateDirectoryOf } from "./server/layout.ts";
import type { Machine } from "./server/machine.ts";
import { retirePassword, setPassword } from "./server/passwords.ts";

type CheckRequest = Extract<DatabaseRequest, { ask: "check" }>;

const resolvedPair = ({ policy, secrets }: AppliedPolicy): MscsPolicy | null =>
  resolveSecrets(pairOf(policy), secrets.named ?? {});

export function createDatabaseModule(machine: Machine): DatabaseModule {
  const requests = new Requests(machine);
  const watch = new SourceWatch(machine);
  const readers = new Map<string, StatusReader>();
  /** Each check starts a server, so only one runs at a time. */
  const checks = createSerialQueue();

  const backupsOf = ({ policy }: AppliedPolicy): BackupContext => ({
    ...machine,
    policy,
    locate: async (names) => await locate(machine, requireDatabase(machine.node, pairOf(policy), names)),
  });

  function readerOf(target: PairDatabase | undefined): StatusReader {
    const reader = (target && readers.get(target.id)) ?? new StatusReader();
    if (target) readers.set(target.id, reader);
    return reader;
  }

  async function check(
    current: AppliedPolicy,
    request: CheckRequest,
    sent: string | undefined,
  ): Promise<unknown> {
    const planned = findDatabase(request.policy, request);
    if (planned === undefined)
      throw new Error(`The plan has no database ${request.group}/${request.resource}.`);
    const applied = findDatabase(pairOf(current.policy), request);
    const password = sent ?? null;
    const reader = readerOf(applied);
    const findings = await checks.run(() => checkPlanned(machine, { planned, applied, password, reader }));
    return { findings: findings.map(publishFinding) };
  }

  async function dispatch(
    applied: AppliedPolicy,
    request: DatabaseRequest,
    password?: string,
  ): Promise<unknown> {
    const targetOf = (names: DatabaseNames): PairDatabase =>
      requireDatabase(machine.node, resolvedPair(applied), names);
    switch (request.ask) {
      case "status": {
        const target = targetOf(request);
        return readerOf(target).read(machine, target);
      }
      case "check":
        return check(applied, request, password);
      case "compare": {
        // The declared settings keep their references to secrets, as in a plan.
        const target = requireDatabase(machine.node, pairOf(applied.policy), request);
        if (request.before === "cutover") {
          const { findings, ...carried } = await checkOwnCopy(machine, target, watch);
          return { findings: findings.map(publishFinding), ...carried };
        }
        const follow = requireSource(targetOf(request));
        const findings = await checks.run(() => checkForCopying(machine, target, follow));
        return { findings: findings.map(publishFinding), settings: {}, clients: null };
      }
      case "restartReplica":
        return requests.restartReplica(targetOf(request)).then(() => ({}));
      case "enableChecksums":
        return requests.restartReplica(targetOf(request), "checksums").then(() => ({}));
      case "checksums":
        return readChecksumWork(stateDirectoryOf(targetOf(request).id));
      case "cutOver":
        return requests.cutOver(targetOf(request)).then(() => ({}));
      case "sessionState":
        return readSessionState(machine, targetOf(request));
      case "limitLockWaits":
        return limitLockWaits(machine, targetOf(request), request);
      case "activity":
        return readActivity(machine, targetOf(request), request.hasText);
      case "signal":
        return signalSession(machine, targetOf(request), request);
      case "tunable":
        return readTunable(machine, targetOf(request));
      case "source":
        return readSourceFacts(machine, targetOf(request));
      case "create":
        if (!password) throw new Error("The request has no password.");
        return createUser(machine, targetOf(request), { ...request, password });
      case "setPassword":
        if (!password) throw new Error("The request has no password.");
        return setPassword(machine, targetOf(request), { ...request, password });
      case "retirePassword":
        return retirePassword(machine, targetOf(request), request).then(() => ({}));
      default:
        return answerBackupRequest(backupsOf(applied), request, password);
    }
  }

  return {
    async apply(applied) {
      const targets = databasesOf(resolvedPair(applied));
      // `archive_command` must find pgBackRest and its settings.
      await applyRepositories(backupsOf(applied), applied.secrets);
      await removeUnusedPasswords(machine, targets);
      for (const target of targets) {
        const isRenewed = await writeCertificate(machine, target, applied.secrets.databaseTls);
        if ((await writeDeclaredFiles(machine, target)) || isRenewed) await requests.announceFiles(target);
      }
      await watch.watch(targets);
    },

    async answer(applied, args) {
      const request = parseDatabaseRequest(args["request"] ?? "");
      if (!request.ok) return { code: "bad-params", message: request.problem };
      try {
        return { code: "ok", message: "", data: await dispatch(applied, request.value, args["password"]) };
      } catch (error) {
        return { code: "failed", message: errorText(error) };
      }
    },

    async readLog(policy, names, query) {
      const pair = pairOf(policy);
      return pair === null ? [] : readServerLog(machine, { ...names, policy: pair }, query);
    },
  };
}
