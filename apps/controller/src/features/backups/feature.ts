/** Asks the owner of each database for its last backup. See docs/guides/postgresql-backups.md. */
import {
  backupProblems,
  backupRisks,
  machineProblem,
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
  backupNeed,
  backupState,
  type MscsGroup,
  needsBackup,
  stanzaOf,
  type TimeRange,
} from "@bulkhead/core/mscs";
import type { Plan } from "@bulkhead/core/plan";
import type { Problem } from "@bulkhead/core/problems";
import { placementsOf, type Service, serviceId } from "@bulkhead/core/services";
import { parseBackupReport } from "@bulkhead/protocol";
import type { Base, Feature } from "../../base/feature.ts";
import { mscsPairs } from "../../base/plan-clusters.ts";
import type { NodesFeature } from "../nodes/feature.ts";
import type { ServicesFeature } from "../services/feature.ts";
import { askMachines, type MachineStatus } from "./machines.ts";
import { BackupRecords, repositoryIdOf } from "./records.ts";
import { askNewerStanza, askRanges } from "./repository-reads.ts";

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

interface Entry {
  pair: string;
  nodes: string[];
  group: MscsGroup;
  /** The last answer, which keeps aging while no node gives another. */
  report: BackupReport | null;
  dueMs: number;
  /** Since when a running owner has given no report. */
  failingSinceMs?: number | undefined;
  /** When the first backup was last known to be under way. */
  expectedAtMs?: number;
  /** What the primary last reported. A change makes the check due. */
  isArchivingFailing?: boolean;
  /** The rest is only for the backups that Bulkhead takes. */
  machines: MachineStatus[];
  machinesDueMs?: number;
  otherStanza?: string | null;
  ranges?: { list: TimeRange[] | null; isCurrent: boolean; dueMs: number } | undefined;
}

const everyMs = 300_000;
/** A move or a deployment fails the check for a shorter time. */
const maxFailingMs = 900_000;
const retryMs = 10_000;
/** For the machines, and for a repository in trouble. A failure must be a problem within a minute. */
const watchMs = 15_000;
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
  const sources = { fleetCache, live, hub };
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
      if (entry.ranges?.isCurrent || clock.monotonicMs() >= (entry.ranges?.dueMs ?? 0))
        void readRanges(entry, false);
      return answer;
    }
    const { result, isUnreachable } = answer;
    const isUnreadable = result === "unreadable" || isUnreachable;
    const isNew =
      (result === "none" || result === "foreign") &&
      recordOf(entry)?.isBackupDue &&
      !recordOf(entry)?.mayAdopt;
    entry.otherStanza = isNew ? await askNewerStanza(sources, entry) : null;
    entry.report = entry.otherStanza
      ? { result: "foreign", at: null, text: `the newest backups are in the stanza ${entry.otherStanza}` }
      : answer;
    if (recordOf(entry) && (isUnreadable || entry.isArchivingFailing))
      entry.dueMs = Math.min(entry.dueMs, clock.monotonicMs() + watchMs);
    if (isUnreadable) entry.ranges = undefined;
    else void readRanges(entry, (result === "ok" || result === "failed") && !entry.isArchivingFailing);
    feed.notify();
    return null;
  }

  async function readRanges(entry: Entry, isCurrent: boolean): Promise<void> {
    if (!recordOf(entry)) return;
    const list = entry.ranges?.isCurrent === isCurrent ? entry.ranges.list : null;
    const ranges = { list, isCurrent, dueMs: clock.monotonicMs() + everyMs };
    entry.ranges = ranges;
    ranges.list = await askRanges(sources, entry, isCurrent);
  }

  async function watchMachines(entry: Entry): Promise<void> {
    const { pair, nodes, group, machines } = entry;
    entry.machinesDueMs = clock.monotonicMs() + watchMs;
    entry.machines = await askMachines(
      sources,
      { stanza: stanzaOf(pair, group), nodes: [group.backup?.machine ?? "", ...nodes] },
      machines,
    );
    const troubles = (all: MachineStatus[]): unknown => all.flatMap(({ failure }) => failure ?? []);
    if (!isSameJson(troubles(machines), troubles(entry.machines))) entry.dueMs = 0;
    if (!isSameJson(machines, entry.machines)) feed.notify();
  }

  function watchArchiving(entry: Entry): void {
    const isFailing = entry.nodes.some((node) => {
      const status = live.get(node)?.status;
      const servers = status?.service === "mscs" && hub.isOnline(node) ? status.mscs.readiness?.postgres : [];
      return servers?.some(
        ({ group, isArchivingFailing }) => group === entry.group.name && isArchivingFailing,
      );
    });
    if (isFailing !== (entry.isArchivingFailing ?? false)) entry.dueMs = 0;
    entry.isArchivingFailing = isFailing;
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
      ...(backup && !isExplained ? backupProblems(pair, group, backup, otherStanza) : []),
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
      for (const entry of entries().values()) {
        watchArchiving(entry);
        if (clock.monotonicMs() >= entry.dueMs) void check(entry);
        if (entry.group.backup?.machine && clock.monotonicMs() >= (entry.machinesDueMs ?? 0))
          void watchMachines(entry);
      }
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
