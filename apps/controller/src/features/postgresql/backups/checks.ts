/** Asks the owner of a database for its last backup: every few minutes, and at once when something suggests a change. */
import { isSameJson } from "@bulkhead/core/fleet";
import {
  type BackupRecord,
  type BackupReport,
  type MscsGroup,
  stanzaOf,
  type TimeRange,
} from "@bulkhead/core/mscs";
import { placementsOf } from "@bulkhead/core/services";
import { parseBackupReport } from "@bulkhead/protocol";
import type { Base } from "../../../base/feature.ts";
import type { AskSources } from "../../nodes/ask-database.ts";
import type { ServicesFeature } from "../../services/feature.ts";
import { askMachines, type MachineStatus } from "./machines.ts";
import { askNewerStanza, askRanges } from "./repository-reads.ts";

export interface Entry {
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

interface Sources extends AskSources, Pick<Base, "clock" | "feed">, Pick<ServicesFeature, "monitor"> {
  /** Null unless Bulkhead takes the backups. */
  recordOf: (entry: Entry) => BackupRecord | null;
}

interface Checks {
  /** Resolves with the reason if there is no report. */
  check: (entry: Entry) => Promise<string | null>;
  /** Call it once a second. */
  checkIfDue: (entry: Entry) => void;
}

export function createChecks(sources: Sources): Checks {
  const { live, clock, feed, hub, monitor, recordOf } = sources;

  /** A string says why there is no report. */
  async function ask(entry: Entry): Promise<BackupReport | string> {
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
    if (recordOf(entry) && (isUnreadable || entry.primary?.isArchivingFailing))
      entry.dueMs = Math.min(entry.dueMs, clock.monotonicMs() + watchMs);
    if (isUnreadable) entry.ranges = undefined;
    else
      void readRanges(entry, (result === "ok" || result === "failed") && !entry.primary?.isArchivingFailing);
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
    // A backup may have found damaged pages, or have let older ones expire.
    if (machines[0] && machines[0].endedAt !== entry.machines[0]?.endedAt) entry.dueMs = 0;
    if (!isSameJson(machines, entry.machines)) feed.notify();
  }

  /** A new primary may lack WAL that the former one had not archived. */
  function watchPrimary(entry: Entry): void {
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

  function checkIfDue(entry: Entry): void {
    const isManaged = Boolean(entry.group.backup?.machine);
    if (isManaged) watchPrimary(entry);
    if (clock.monotonicMs() >= entry.dueMs) void check(entry);
    if (isManaged && clock.monotonicMs() >= (entry.machinesDueMs ?? 0)) void watchMachines(entry);
  }

  return { check, checkIfDue };
}
