/** Asks the owner of each database for its last backup. See docs/guides/postgresql-backups.md. */
import { backupProblems, backupRisks, type Risk } from "@bulkhead/core/doctor";
import { backupChecks } from "@bulkhead/core/fields";
import { isSameJson } from "@bulkhead/core/fleet";
import {
  type BackupReport,
  type BackupState,
  backupState,
  type MscsGroup,
  needsBackup,
} from "@bulkhead/core/mscs";
import type { Plan } from "@bulkhead/core/plan";
import { placementsOf, type Service, serviceId } from "@bulkhead/core/services";
import { parseBackupReport } from "@bulkhead/protocol";
import type { Base, Feature } from "../../base/feature.ts";
import { mscsPairs } from "../../base/plan-clusters.ts";
import type { NodesFeature } from "../nodes/feature.ts";
import type { ServicesFeature } from "../services/feature.ts";

export interface BackupsFeature extends Feature {
  withBackups(services: readonly Service[]): Service[];
  /** Checks the pair's backups now, and returns the risks that are not problems. */
  inspect(pair: string): Promise<Risk[]>;
}

interface Entry {
  pair: string;
  group: MscsGroup;
  /** The last answer, which keeps aging while no node gives another. */
  report: BackupReport | null;
  dueMs: number;
  /** Since when a running owner has given no report. */
  failingSinceMs?: number | undefined;
}

const everyMs = 300_000;
/** A move or a deployment fails the check for a shorter time. */
const maxFailingMs = 900_000;
const retryMs = 10_000;
const timeoutMs = 70_000;

export function startBackups(
  { fleetCache, live, clock, feed }: Base,
  { nodes: { hub }, services: { monitor } }: { nodes: NodesFeature; services: ServicesFeature },
): BackupsFeature {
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
            : { pair, group, report: last?.report ?? null, dueMs: 0 },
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

  return {
    tick() {
      for (const entry of entries().values()) if (clock.monotonicMs() >= entry.dueMs) void check(entry);
    },
    problems: () =>
      [...entries().values()].flatMap((entry) => {
        const backup = stateOf(entry);
        return backup ? backupProblems(entry.pair, entry.group, backup) : [];
      }),
    withBackups: (services) =>
      services.map((service) => {
        const backup = stateOf(entries().get(service.id));
        return backup ? { ...service, backup } : service;
      }),
    async inspect(pair) {
      const own = [...entries().values()].filter((entry) => entry.pair === pair);
      const risks = own.map(async (entry) =>
        backupRisks(pair, entry.group, { failure: await check(entry), backup: stateOf(entry) }),
      );
      return (await Promise.all(risks)).flat();
    },
  };
}
