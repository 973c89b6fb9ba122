/** Keeps the latest state of each database's backups, for the snapshot, the doctor and the jobs. See docs/guides/postgresql-backups.md. */
import {
  backupRisks,
  explainsArchivingFailure,
  type Risk,
  shownBackupState,
  unprovenRestoreRisk,
  type WatchedBackup,
  watchedBackupProblems,
} from "@bulkhead/core/doctor";
import { isSameJson } from "@bulkhead/core/fleet";
import {
  type BackupRecord,
  type BackupReport,
  type MscsGroup,
  needsBackup,
  repositoryIdOf,
  type TimeRange,
} from "@bulkhead/core/mscs";
import type { Plan } from "@bulkhead/core/plan";
import type { Problem } from "@bulkhead/core/problems";
import { type Service, serviceId } from "@bulkhead/core/services";
import type { Base } from "../../../base/feature.ts";
import { mscsPairs } from "../../../base/plan-clusters.ts";
import { type BackupChecks, type CheckOptions, createChecks, type WatchEntry } from "./checks.ts";
import { BackupRecords } from "./records.ts";

type Options = Omit<CheckOptions, "recordOf"> & Pick<Base, "db">;

/** Long enough for the primary to archive again, and for its agent to report that. */
const expectedForMs = 180_000;

function hasSameRepository({ pair, group }: WatchEntry, other: MscsGroup): boolean {
  return !other.backup?.machine || repositoryIdOf(pair, group) === repositoryIdOf(pair, other);
}

/** Its methods take the ID of a database's service. */
export class BackupMonitor {
  readonly records: BackupRecords;
  readonly #options: Options;
  readonly #checks: BackupChecks;
  #plan: Plan | undefined;
  #known = new Map<string, WatchEntry>();

  constructor(options: Options) {
    this.#options = options;
    this.records = new BackupRecords(options);
    this.#checks = createChecks({ ...options, recordOf: (entry) => this.#recordOf(entry) });
  }

  /** Call it once a second. */
  check(): void {
    for (const entry of this.#entries().values()) this.#checks.checkIfDue(entry);
  }

  /** Null until a node has reported it. */
  reportOf(id: string): BackupReport | null {
    return this.#entries().get(id)?.report ?? null;
  }

  /** Like `reportOf`, after a new check. */
  async refresh(id: string): Promise<BackupReport | null> {
    const entry = this.#entries().get(id);
    if (entry) await this.#checks.check(entry);
    return entry?.report ?? null;
  }

  /** Null while they are unknown. */
  rangesOf(id: string): TimeRange[] | null {
    return this.#entries().get(id)?.ranges?.list ?? null;
  }

  /** A stanza in the same repository that has newer backups, while this database has none. */
  otherStanzaOf(id: string): string | null {
    return this.#entries().get(id)?.otherStanza ?? null;
  }

  /** Drops the last report, which a backup or a restore has made obsolete. */
  forget(id: string): void {
    const entry = this.#entries().get(id);
    const unread = { report: null, ranges: undefined, otherStanza: null, dueMs: 0, machinesDueMs: 0 };
    // A new entry, so that the answer to a running check is dropped too.
    if (entry) this.#known.set(id, { ...entry, ...unread });
  }

  /** Call it repeatedly while the first backup is being set up. The problems that this backup resolves are then not reported. */
  expectFirstBackup(id: string): void {
    const entry = this.#entries().get(id);
    if (entry) entry.expectedAtMs = this.#options.clock.monotonicMs();
  }

  problems(): Problem[] {
    return [...this.#entries().values()].flatMap((entry) => watchedBackupProblems(this.#watched(entry)));
  }

  isExpected({ code, place, key }: Problem): boolean {
    return (
      code === "archiving-failing" &&
      this.#entriesOf(place.name).some(
        (entry) =>
          key.includes(`${code} ${entry.group.name}/`) && explainsArchivingFailure(this.#watched(entry)),
      )
    );
  }

  withBackups(services: readonly Service[]): Service[] {
    return services.map((service) => {
      const entry = this.#entries().get(service.id);
      const backup = entry && shownBackupState(this.#watched(entry));
      return backup ? { ...service, backup } : service;
    });
  }

  /** Checks the pair's backups now, and returns the risks that are not problems. */
  async inspect(pair: string): Promise<Risk[]> {
    const risks = this.#entriesOf(pair).map(async (entry) => {
      const failure = await this.#checks.check(entry);
      return backupRisks(pair, entry.group, { failure, backup: shownBackupState(this.#watched(entry)) });
    });
    return (await Promise.all(risks)).flat();
  }

  /** The pair's backups that no restore test has proven. */
  proofRisks(pair: string): Risk[] {
    return this.#entriesOf(pair).flatMap((entry) => {
      const { name } = entry.group;
      const record = this.#recordOf(entry);
      if (!record || (record.lastTest !== null && record.testFailure === null)) return [];
      const isFollowing = this.#options.monitor
        .of(pair)
        .some((one) => one.name === name && one.cause === "following");
      const failure = record.testFailure ?? record.lastFailure;
      return isFollowing ? [] : unprovenRestoreRisk(pair, name, failure?.message ?? null);
    });
  }

  #entries(): Map<string, WatchEntry> {
    const plan = this.#options.fleetCache.applied?.plan;
    if (plan === this.#plan) return this.#known;
    const next = mscsPairs(plan).flatMap(({ cluster: pair, groups, nodes: members }) =>
      groups.filter(needsBackup).map((group): [string, WatchEntry] => {
        const id = serviceId(pair, group.name);
        const last = this.#known.get(id);
        if (last && isSameJson(last.group, group)) return [id, last];
        const { report = null, machines = [] } = last && hasSameRepository(last, group) ? last : {};
        const nodes = members.map(({ node }) => node);
        return [id, { pair, nodes, group, report, machines, otherStanza: null, dueMs: 0 }];
      }),
    );
    [this.#plan, this.#known] = [plan, new Map(next)];
    return this.#known;
  }

  #entriesOf(pair: string): WatchEntry[] {
    return [...this.#entries().values()].filter((entry) => entry.pair === pair);
  }

  /** Null unless Bulkhead takes the backups. */
  #recordOf({ pair, group }: WatchEntry): BackupRecord | null {
    return group.backup?.machine
      ? this.records.get(serviceId(pair, group.name), repositoryIdOf(pair, group))
      : null;
  }

  #watched(entry: WatchEntry): WatchedBackup {
    const { clock } = this.#options;
    const { expectedAtMs = Number.NEGATIVE_INFINITY } = entry;
    const isFirstBackupExpected = clock.monotonicMs() - expectedAtMs < expectedForMs;
    return { ...entry, record: this.#recordOf(entry), now: clock.nowMs(), isFirstBackupExpected };
  }
}
