/**
 * Asks the owner of a database for its last backup: every few minutes, and at once when something suggests a change, such as a new
 * primary or the end of a backup. For Bulkhead's own backups, it also asks the three machines for their version of pgBackRest, their room
 * and their last backup, and asks what the repository can restore. An answer stays until another one replaces it, so silence resolves
 * no problem.
 */
import { isSameJson } from "@bulkhead/core/fleet";
import {
  type BackupRecord,
  type BackupReport,
  type BackupStatus,
  type MscsGroup,
  newerStanza,
  stanzaOf,
  type TimeRange,
} from "@bulkhead/core/mscs";
import { placementsOf } from "@bulkhead/core/services";
import { parseBackupReport } from "@bulkhead/protocol";
import type { Base } from "../../../base/feature.ts";
import { type AskSources, askDatabase, hasOutdatedAgent } from "../../nodes/ask-database.ts";
import type { ServicesFeature } from "../../services/feature.ts";
import { backupMachineOf } from "../jobs/stored-job.ts";

type MachineStatus = BackupStatus & { node: string };

export interface WatchEntry {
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
  /** The rest is only for the backups that Bulkhead takes. */
  primary?: { node: string; isArchivingFailing: boolean };
  machines: MachineStatus[];
  machinesDueMs?: number;
  otherStanza: string | null;
  ranges?: { list: TimeRange[] | null; isCurrent: boolean; dueMs: number } | undefined;
}

const everyMs = 300_000;
/** A move or a deployment fails the check for a shorter time. */
const maxFailingMs = 900_000;
const retryMs = 10_000;
/** For the machines, and for a repository in trouble. A failure must be a problem within a minute. */
const watchMs = 15_000;
const timeoutMs = 70_000;

export interface CheckOptions
  extends AskSources,
    Pick<Base, "clock" | "feed">,
    Pick<ServicesFeature, "monitor"> {
  /** Null unless Bulkhead takes the backups. */
  recordOf: (entry: WatchEntry) => BackupRecord | null;
}

export interface BackupChecks {
  /** Resolves with the reason if there is no report. */
  check: (entry: WatchEntry) => Promise<string | null>;
  /** Call it once a second. */
  checkIfDue: (entry: WatchEntry) => void;
}

export function createChecks(sources: CheckOptions): BackupChecks {
  const { live, clock, feed, hub, monitor, recordOf } = sources;

  /** A string says why there is no report. */
  async function ask(entry: WatchEntry): Promise<BackupReport | string> {
    const { pair, failingSinceMs = clock.monotonicMs() } = entry;
    const { name, backup } = entry.group;
    entry.failingSinceMs = undefined;
    const node = placementsOf(monitor.of(pair)).find(({ group }) => group === name)?.from;
    if (node === undefined) return `${name} is not running.`;
    if (!live.get(node)?.inventory) return `The agent on ${node} is offline.`;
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

  async function check(entry: WatchEntry): Promise<string | null> {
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
    if (recordOf(entry) && (isUnreadable || entry.primary?.isArchivingFailing))
      entry.dueMs = Math.min(entry.dueMs, clock.monotonicMs() + watchMs);
    if (isUnreadable) entry.ranges = undefined;
    else
      void readRanges(entry, (result === "ok" || result === "failed") && !entry.primary?.isArchivingFailing);
    feed.notify();
    return null;
  }

  async function readRanges(entry: WatchEntry, isCurrent: boolean): Promise<void> {
    if (!recordOf(entry)) return;
    const list = entry.ranges?.isCurrent === isCurrent ? entry.ranges.list : null;
    const ranges = { list, isCurrent, dueMs: clock.monotonicMs() + everyMs };
    entry.ranges = ranges;
    ranges.list = await askRanges(sources, entry, isCurrent);
  }

  async function watchMachines(entry: WatchEntry): Promise<void> {
    const { pair, nodes, group, machines } = entry;
    entry.machinesDueMs = clock.monotonicMs() + watchMs;
    entry.machines = await askMachines(
      sources,
      { stanza: stanzaOf(pair, group), nodes: [backupMachineOf(group), ...nodes] },
      machines,
    );
    // A backup may have found damaged pages, or have let older ones expire.
    if (machines[0] && machines[0].endedAt !== entry.machines[0]?.endedAt) entry.dueMs = 0;
    if (!isSameJson(machines, entry.machines)) feed.notify();
  }

  /** A new primary may lack WAL that the former one had not archived. */
  function watchPrimary(entry: WatchEntry): void {
    const [primary] = entry.nodes.flatMap((node) => {
      const status = live.get(node)?.status;
      const servers =
        status?.service === "mscs" && hub.isOnline(node) ? (status.mscs.readiness?.postgres ?? []) : [];
      return servers
        .filter(({ group, isPrimary }) => group === entry.group.name && isPrimary)
        .map(({ isArchivingFailing }) => ({ node, isArchivingFailing }));
    });
    if (primary === undefined || isSameJson(primary, entry.primary ?? null)) return;
    entry.primary = primary;
    entry.dueMs = 0;
  }

  function checkIfDue(entry: WatchEntry): void {
    const isManaged = Boolean(entry.group.backup?.machine);
    if (isManaged) watchPrimary(entry);
    if (clock.monotonicMs() >= entry.dueMs) void check(entry);
    if (isManaged && clock.monotonicMs() >= (entry.machinesDueMs ?? 0)) void watchMachines(entry);
  }

  return { check, checkIfDue };
}

/** A machine that doesn't answer keeps its last status, because nothing says that its trouble is over. */
async function askMachines(
  sources: AskSources,
  { stanza, nodes }: { stanza: string; nodes: readonly string[] },
  known: readonly MachineStatus[],
): Promise<MachineStatus[]> {
  const asking = nodes.map(async (node): Promise<MachineStatus[]> => {
    const answer = await askDatabase(sources, { node, timeoutMs: 10_000 }, { ask: "backupStatus", stanza });
    return answer.ok ? [{ ...answer.value, node }] : known.filter((one) => one.node === node);
  });
  return (await Promise.all(asking)).flat();
}

/** Either node can read the repository, also while the database is down. Null if it is unknown. */
async function askRanges(
  sources: AskSources,
  { nodes, group }: WatchEntry,
  isCurrent: boolean,
): Promise<TimeRange[] | null> {
  const node = nodes.find((one) => sources.hub.isOnline(one) && !hasOutdatedAgent(sources, one));
  const resource = group.resources.find(({ type }) => type === "replicatedPostgresql")?.name;
  if (node === undefined || resource === undefined) return null;
  const answer = await askDatabase(
    sources,
    { node, timeoutMs },
    { ask: "restorable", group: group.name, resource, isCurrent },
  );
  return answer.ok ? answer.value.ranges : null;
}

/** Null also if the admin has chosen the stanza. */
async function askNewerStanza(sources: AskSources, { pair, group }: WatchEntry): Promise<string | null> {
  const { machine, stanza: chosen } = group.backup ?? {};
  if (!machine || chosen) return null;
  const stanza = stanzaOf(pair, group);
  const answer = await askDatabase(sources, { node: machine, timeoutMs }, { ask: "stanzas", stanza });
  return answer.ok ? newerStanza(stanza, answer.value.stanzas) : null;
}
