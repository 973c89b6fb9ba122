/** The state and the problems of each database's backups. See docs/guides/postgresql-backups.md. */
import {
  backupProblems,
  backupRisks,
  machineProblem,
  type Risk,
  restoreTestProblem,
  unprovenRestoreRisk,
} from "@bulkhead/core/doctor";
import { isSameJson } from "@bulkhead/core/fleet";
import {
  type BackupRecord,
  type BackupState,
  backupNeed,
  backupState,
  type MscsGroup,
  needsBackup,
  type TimeRange,
} from "@bulkhead/core/mscs";
import type { Plan } from "@bulkhead/core/plan";
import type { Problem } from "@bulkhead/core/problems";
import { type Service, serviceId } from "@bulkhead/core/services";
import type { Base, Feature } from "../../../base/feature.ts";
import { mscsPairs } from "../../../base/plan-clusters.ts";
import type { NodesFeature } from "../../nodes/feature.ts";
import type { ServicesFeature } from "../../services/feature.ts";
import { createChecks, type Entry } from "./checks.ts";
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
  /** Why the repository needs a backup now. */
  needOf(id: string): ReturnType<typeof backupNeed>;
  /** Null while they are unknown. */
  rangesOf(id: string): TimeRange[] | null;
  /** A stanza in the same repository that has newer backups, while this database has none. */
  otherStanzaOf(id: string): string | null;
  /** Like `stateOf`, after a new check. */
  refresh(id: string): Promise<BackupState["state"] | null>;
  /** Drops the last report, which a backup or a restore has made obsolete. */
  forget(id: string): void;
  /** Call it repeatedly while the first backup is being set up. The problems that this backup resolves are then not reported. */
  expectFirstBackup(id: string): void;
  isExpected(problem: Problem): boolean;
}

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
    const next = mscsPairs(plan).flatMap(({ cluster: pair, groups, nodes: members }) =>
      groups.filter(needsBackup).map((group): [string, Entry] => {
        const id = serviceId(pair, group.name);
        const last = known.entries.get(id);
        if (last && isSameJson(last.group, group)) return [id, last];
        const { report = null, machines = [] } = last && hasSameRepository(last, group) ? last : {};
        return [id, { pair, nodes: members.map(({ node }) => node), group, report, machines, dueMs: 0 }];
      }),
    );
    known = { plan, entries: new Map(next) };
    return known.entries;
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

  const { check, checkIfDue } = createChecks({ fleetCache, live, clock, feed, hub, monitor, recordOf });

  const isSettingUp = (entry: Entry): boolean =>
    entry.expectedAtMs !== undefined &&
    clock.monotonicMs() - entry.expectedAtMs < expectedForMs &&
    recordOf(entry)?.lastFailure === null &&
    !recordOf(entry)?.hasGap;

  /** Null also while the state only says that the first backup has not finished. */
  function shownState(entry: Entry | undefined): BackupState | null {
    const backup = stateOf(entry);
    if (!entry || !backup) return backup;
    const { isBackupDue, mayAdopt } = recordOf(entry) ?? {};
    const isUsual = beforeFirstBackup.includes(backup.state) || (backup.state === "foreign" && mayAdopt);
    return isUsual && isBackupDue && isSettingUp(entry) ? null : backup;
  }

  function machineProblemOf(entry: Entry): Problem | null {
    const { pair, group, machines, report } = entry;
    // Every backup into the stanza of another database fails, and that has its own problem.
    const since =
      report?.result === "foreign"
        ? Number.MAX_VALUE
        : Math.max(report?.at ?? 0, recordOf(entry)?.replacedAt ?? 0);
    return machineProblem(pair, group.name, { machines, since });
  }

  /** A gap and damaged pages outlast their cause. The other states only follow from a machine's trouble. */
  function problemsOf(entry: Entry): Problem[] {
    const { pair, group, otherStanza } = entry;
    const [backup, failure, cause] = [
      shownState(entry),
      recordOf(entry)?.testFailure,
      machineProblemOf(entry),
    ];
    const isExplained = cause !== null && ["none", "old", "unreadable"].includes(backup?.state ?? "");
    return [
      ...(cause ? [cause] : []),
      ...(backup && !isExplained ? backupProblems(pair, group, { ...backup, otherStanza }) : []),
      ...(failure ? [restoreTestProblem(pair, group.name, failure)] : []),
    ];
  }

  function explainsArchiving(entry: Entry): boolean {
    if (!recordOf(entry)) return false;
    const cause = machineProblemOf(entry)?.code;
    return (
      isSettingUp(entry) ||
      shownState(entry)?.state === "wal-gap" ||
      cause === "backup-versions" ||
      cause === "backup-disk-full"
    );
  }

  const entriesOf = (pair: string): Entry[] => [...entries().values()].filter((entry) => entry.pair === pair);

  return {
    records,
    stateOf: (id) => stateOf(entries().get(id))?.state ?? null,
    needOf(id) {
      const report = entries().get(id)?.report;
      return report ? backupNeed(report) : null;
    },
    rangesOf: (id) => entries().get(id)?.ranges?.list ?? null,
    otherStanzaOf: (id) => entries().get(id)?.otherStanza ?? null,
    async refresh(id) {
      const entry = entries().get(id);
      if (entry) await check(entry);
      return stateOf(entry)?.state ?? null;
    },
    forget(id) {
      const entry = entries().get(id);
      // A new entry, so that the answer to a running check is dropped too.
      if (entry)
        entries().set(id, {
          ...entry,
          report: null,
          ranges: undefined,
          otherStanza: null,
          dueMs: 0,
          machinesDueMs: 0,
        });
    },
    expectFirstBackup(id) {
      const entry = entries().get(id);
      if (entry) entry.expectedAtMs = clock.monotonicMs();
    },
    isExpected: ({ code, place, key }) =>
      code === "archiving-failing" &&
      entriesOf(place.name).some(
        (entry) => key.includes(`${code} ${entry.group.name}/`) && explainsArchiving(entry),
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
      for (const entry of entries().values()) checkIfDue(entry);
    },
    problems: () => [...entries().values()].flatMap(problemsOf),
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
