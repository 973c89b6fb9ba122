/** Asks the owner of each database for its last backup. See docs/guides/postgresql-backups.md. */
import {
  backupProblems,
  backupRisks,
  type Risk,
  restoreTestProblem,
  unprovenRestoreRisk,
} from "@bulkhead/core/doctor";
import { backupChecks } from "@bulkhead/core/fields";
import { isSameJson } from "@bulkhead/core/fleet";
import {
  type BackupRecord,
  type BackupReport,
  type BackupState,
  backupState,
  type MscsGroup,
  needsBackup,
} from "@bulkhead/core/mscs";
import type { Plan } from "@bulkhead/core/plan";
import type { Problem } from "@bulkhead/core/problems";
import { placementsOf, type Service, serviceId } from "@bulkhead/core/services";
import { parseBackupReport } from "@bulkhead/protocol";
import type { Base, Feature } from "../../base/feature.ts";
import { mscsPairs } from "../../base/plan-clusters.ts";
import type { NodesFeature } from "../nodes/feature.ts";
import type { ServicesFeature } from "../services/feature.ts";
import { BackupRecords, repositoryIdOf } from "./records.ts";

export interface BackupsFeature extends Feature {
  /** The feature that runs the backup jobs opens and updates them. */
  records: BackupRecords;
  withBackups(services: readonly Service[]): Service[];
  /** Checks the pair's backups now, and returns the risks that are not problems. */
  inspect(pair: string): Promise<Risk[]>;
  /** The pair's backups that no restore test has proven. */
  proofRisks(pair: string): Risk[];
  /** By the service's ID. Null until a node has reported it. */
  stateOf(id: string): BackupState["state"] | null;
  /** Like `stateOf`, after a new check. */
  refresh(id: string): Promise<BackupState["state"] | null>;
  /** Drops the last report, which a backup or a restore has made obsolete. */
  forget(id: string): void;
  /** Call it repeatedly while the first backup is being set up. The problems that this backup resolves are then not reported. */
  expectFirstBackup(id: string): void;
  isExpected(problem: Problem): boolean;
}

interface Entry {
  pair: string;
  group: MscsGroup;
  /** The last answer, which keeps aging while no node gives another. */
  report: BackupReport | null;
  dueMs: number;
  /** Since when a running owner has given no report. */
  failingSinceMs?: number | undefined;
  /** When the first backup was last known to be under way. */
  expectedAtMs?: number;
}

const everyMs = 300_000;
/** A move or a deployment fails the check for a shorter time. */
const maxFailingMs = 900_000;
const retryMs = 10_000;
const timeoutMs = 70_000;
/** Long enough for the primary to archive again, and for its agent to report that. */
const expectedForMs = 180_000;
/** A repository reports these until its first backup. */
const beforeFirstBackup: readonly BackupState["state"][] = ["none", "wal-gap", "unreadable", "unconfigured"];

function hasSameRepository({ pair, group }: Entry, other: MscsGroup): boolean {
  return !other.backup?.machine || repositoryIdOf(pair, group) === repositoryIdOf(pair, other);
}

export function startBackups(
  { fleetCache, live, clock, feed, db }: Base,
  { nodes: { hub }, services: { monitor } }: { nodes: NodesFeature; services: ServicesFeature },
): BackupsFeature {
  const records = new BackupRecords({ db, feed });
  let known: { plan: Plan | undefined; entries: Map<string, Entry> } = {
    plan: undefined,
    entries: new Map(),
  };

  function entries(): Map<string, Entry> {
    const plan = fleetCache.applied?.plan;
    if (plan === known.plan) return known.entries;
    const next = mscsPairs(plan).flatMap(({ cluster: pair, groups }) =>
      groups.filter(needsBackup).map((group): [string, Entry] => {
        const id = serviceId(pair, group.name);
        const last = known.entries.get(id);
        return [
          id,
          last && isSameJson(last.group, group)
            ? last
            : { pair, group, report: last && hasSameRepository(last, group) ? last.report : null, dueMs: 0 },
        ];
      }),
    );
    known = { plan, entries: new Map(next) };
    return known.entries;
  }

  /** A string says why there is no report. */
  async function ask(entry: Entry): Promise<BackupReport | string> {
    const { pair, failingSinceMs = clock.monotonicMs() } = entry;
    const { name, backup } = entry.group;
    entry.failingSinceMs = undefined;
    const node = placementsOf(monitor.of(pair)).find(({ group }) => group === name)?.from;
    if (node === undefined) return `${name} is not running.`;
    if (!live.get(node)?.inventory?.understands?.includes(backupChecks))
      return `The agent on ${node} is offline or too old.`;
    const args = { group: name, source: backup?.command ?? backup?.stanza ?? "" };
    const { code, message, data } = await hub.command({ node, verb: "mscs.backup", args, timeoutMs });
    const report = parseBackupReport(data);
    if (code === "ok" && report.ok) return report.value;
    const text = code === "ok" && !report.ok ? report.problem : message.slice(0, 500);
    entry.failingSinceMs = failingSinceMs;
    const hasSource = Boolean(backup) || (entry.report?.result ?? "unconfigured") !== "unconfigured";
    return hasSource && clock.monotonicMs() - failingSinceMs >= maxFailingMs
      ? { result: "unreadable", at: entry.report?.at ?? null, text }
      : text;
  }

  async function check(entry: Entry): Promise<string | null> {
    entry.dueMs = clock.monotonicMs() + everyMs;
    const answer = await ask(entry);
    if (typeof answer === "string") {
      entry.dueMs = clock.monotonicMs() + retryMs;
      return answer;
    }
    entry.report = answer;
    feed.notify();
    return null;
  }

  const stateOf = (entry: Entry | undefined): BackupState | null =>
    entry?.report
      ? backupState(
          { ...entry.group, name: serviceId(entry.pair, entry.group.name) },
          entry.report,
          clock.nowMs(),
        )
      : null;

  /** Null unless Bulkhead takes the backups. */
  const recordOf = ({ pair, group }: Entry): BackupRecord | null =>
    group.backup?.machine ? records.get(serviceId(pair, group.name), repositoryIdOf(pair, group)) : null;

  const isSettingUp = (entry: Entry): boolean =>
    entry.expectedAtMs !== undefined &&
    clock.monotonicMs() - entry.expectedAtMs < expectedForMs &&
    recordOf(entry)?.lastFailure === null;

  /** Null also while the state only says that the first backup has not finished. */
  function shownState(entry: Entry | undefined): BackupState | null {
    const backup = stateOf(entry);
    if (!entry || !backup || !beforeFirstBackup.includes(backup.state)) return backup;
    return recordOf(entry)?.isBackupDue && isSettingUp(entry) ? null : backup;
  }

  const entriesOf = (pair: string): Entry[] => [...entries().values()].filter((entry) => entry.pair === pair);

  return {
    records,
    stateOf: (id) => stateOf(entries().get(id))?.state ?? null,
    async refresh(id) {
      const entry = entries().get(id);
      if (entry) await check(entry);
      return stateOf(entry)?.state ?? null;
    },
    forget(id) {
      const entry = entries().get(id);
      // A new entry, so that the answer to a running check is dropped too.
      if (entry) entries().set(id, { ...entry, report: null, dueMs: 0 });
    },
    expectFirstBackup(id) {
      const entry = entries().get(id);
      if (entry) entry.expectedAtMs = clock.monotonicMs();
    },
    isExpected: ({ code, place, key }) =>
      code === "archiving-failing" &&
      entriesOf(place.name).some(
        (entry) => key.includes(`${code} ${entry.group.name}/`) && isSettingUp(entry),
      ),
    proofRisks: (pair) =>
      entriesOf(pair).flatMap((entry) => {
        const { name } = entry.group;
        const record = recordOf(entry);
        if (!record || (record.lastTest !== null && record.testFailure === null)) return [];
        const isFollowing = monitor.of(pair).some((one) => one.name === name && one.cause === "following");
        const failure = record.testFailure ?? record.lastFailure;
        return isFollowing ? [] : unprovenRestoreRisk(pair, name, failure?.message ?? null);
      }),
    tick() {
      for (const entry of entries().values()) if (clock.monotonicMs() >= entry.dueMs) void check(entry);
    },
    problems: () =>
      [...entries().values()].flatMap((entry) => {
        const { pair, group } = entry;
        const [backup, failure] = [shownState(entry), recordOf(entry)?.testFailure];
        return [
          ...(backup ? backupProblems(pair, group, backup) : []),
          ...(failure ? [restoreTestProblem(pair, group.name, failure)] : []),
        ];
      }),
    withBackups: (services) =>
      services.map((service) => {
        const backup = shownState(entries().get(service.id));
        return backup ? { ...service, backup } : service;
      }),
    async inspect(pair) {
      const risks = entriesOf(pair).map(async (entry) =>
        backupRisks(pair, entry.group, { failure: await check(entry), backup: shownState(entry) }),
      );
      return (await Promise.all(risks)).flat();
    },
  };
}
