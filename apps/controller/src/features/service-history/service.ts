/** The `history` part of the API context. */

import { setImmediate as nextTurn } from "node:timers/promises";
import type {
  HistoryContext,
  HistoryMarker,
  HostSeries,
  Missing,
  OutsideAttempt,
  ServiceQuery,
} from "@bulkhead/api";
import { compareNames, endpointText, getOwn, isSameName, outputText } from "@bulkhead/core/fleet";
import { shortHash } from "@bulkhead/core/format";
import {
  alignedStripOf,
  availabilityOf,
  chartStepMs,
  historyRanges,
  historyRetention,
  machineRetention,
  outagesOf,
  stripOf,
  type TimeRange,
} from "@bulkhead/core/history";
import { titleOf } from "@bulkhead/core/incidents";
import type { Attempt } from "@bulkhead/core/outside";
import { coversCluster, type Grant } from "@bulkhead/core/people";
import { clustersOfNode } from "@bulkhead/core/plan";
import type { Service } from "@bulkhead/core/services";
import type { Base } from "../../base/feature.ts";
import { mscsPairs, wlbsClusters } from "../../base/plan-clusters.ts";
import type { PeriodLog } from "./period-log.ts";

interface HistoryServiceOptions extends Pick<Base, "db" | "clock" | "fleetCache"> {
  periods: PeriodLog;
  list(): readonly Service[];
  attempts(service: string): Attempt[];
}

/** Bounds memory, because each service can have thousands of periods. */
const servicesPerRead = 25;

type Reader = Pick<Grant, "clusters">;

export function historyService(options: HistoryServiceOptions): HistoryContext {
  const { clock, periods } = options;
  const visibleTo = (reader: Reader) =>
    options.list().filter(({ cluster }) => coversCluster(reader, cluster));
  /** Finds the service, and limits the range to the time that can have a history. */
  const aboutService =
    <T>(read: (service: Service, range: TimeRange) => Promise<T>) =>
    async (reader: Reader, query: ServiceQuery): Promise<T | Missing> => {
      const service = visibleTo(reader).find(({ id }) => isSameName(id, query.service));
      if (!service)
        return { missing: `Service ${query.service}`, fix: "To list services, run: bulkhead availability" };
      const now = clock.nowMs();
      const clamp = (at: number) => Math.min(Math.max(at, now - historyRetention.allMs), now);
      return await read(service, { from: clamp(query.from), to: clamp(query.to ?? now) });
    };
  return {
    async availability(reader) {
      const ids = visibleTo(reader).map(({ id }) => id);
      const to = clock.nowMs();
      const month = { from: to - historyRanges.month, to };
      const rows: Awaited<ReturnType<HistoryContext["availability"]>> = [];
      while (ids.length > 0) {
        for (const [service, own] of await periods.recorded(ids.splice(0, servicesPerRead), month)) {
          await nextTurn();
          const last = (ms: number) => ({ from: Math.max(to - ms, own.workedAt), to });
          rows.push({
            service,
            day: availabilityOf(own.periods, last(historyRanges.day)),
            month: availabilityOf(own.periods, last(historyRanges.month)),
            strip: stripOf(own.periods, last(historyRanges.day)),
            halfHours: alignedStripOf(own.periods, { from: to - historyRanges.day, to }, own.workedAt),
          });
        }
      }
      return rows;
    },
    periods: aboutService(async ({ id }, { from, to }) => {
      const found = await periods.between(id, from, to);
      const range = { from: found[0]?.from ?? to, to };
      await nextTurn();
      const availability = availabilityOf(found, range);
      await nextTurn();
      return { service: id, ...range, periods: found, outages: outagesOf(found), availability };
    }),
    metrics: aboutService((service, range) => readMetrics(options, service, range)),
    async usage(reader, { name, from }) {
      const service = visibleTo(reader).find(({ id }) => isSameName(id, name));
      if (service)
        return await readUsage(
          options,
          { nodes: service.nodes.map(({ node }) => node), service: service.id },
          from,
        );
      const node = options.fleetCache.nodes.find((row) => isSameName(row.name, name));
      return node && seesNode(reader, options, node.name)
        ? await readUsage(options, { nodes: [node.name], service: "" }, from)
        : { missing: `Node or service ${name}`, fix: "To list them, run: bulkhead status" };
    },
    outsideChecks: (reader, { service }) =>
      aboutService(async ({ id }) => attemptViews(seenBy(reader, options, options.attempts(id))))(reader, {
        service,
        from: 0,
        to: null,
      }),
    markers: aboutService((service, range) => readMarkers(options, service, range)),
  };
}

function seesNode(reader: Reader, { fleetCache }: HistoryServiceOptions, node: string): boolean {
  const clusters = clustersOfNode(getOwn(fleetCache.applied?.plan.policies ?? {}, node));
  return reader.clusters === null || clusters.some((name) => coversCluster(reader, name));
}

/** Numbers the observers that are outside the reader's clusters. */
function seenBy(reader: Reader, options: HistoryServiceOptions, attempts: Attempt[]): Attempt[] {
  const observers = [...new Set(attempts.map(({ observer }) => observer))].sort();
  return attempts.map((one) =>
    seesNode(reader, options, one.observer)
      ? one
      : { ...one, observer: `observer ${observers.indexOf(one.observer) + 1}` },
  );
}

/** An observer's connections with the same result share a row, because a cluster can have 32 hosts. */
function attemptViews(attempts: readonly Attempt[]): OutsideAttempt[] {
  const rows = new Map<string, OutsideAttempt>();
  for (const { observer, node, at, result, ...endpoint } of attempts) {
    const { outcome, ms } = result;
    const text = outputText(result.text);
    const target = endpointText(endpoint);
    const key = `${Number(outcome === "passed")} ${target} ${observer} ${text}`;
    const row = rows.get(key);
    const nodes = [...(row?.nodes ?? []), ...(node === null ? [] : [node])].sort(compareNames);
    rows.set(key, { observer, target, nodes, at, outcome, text, ms: Math.max(ms, row?.ms ?? 0) });
  }
  return [...rows].sort(([a], [b]) => compareNames(a, b)).map(([, row]) => row);
}

export function stepsOf(range: TimeRange, now: number): { stepMs: number; from: number; times: number[] } {
  const stepMs = chartStepMs(range, now);
  const from = Math.floor(range.from / stepMs) * stepMs;
  const times = Array.from({ length: Math.ceil((range.to - from) / stepMs) }, (_, at) => from + at * stepMs);
  return { stepMs, from, times };
}

async function readUsage(
  { db, clock }: HistoryServiceOptions,
  of: { nodes: string[]; service: string },
  since: number,
) {
  const to = clock.nowMs();
  const { stepMs, from, times } = stepsOf(
    { from: Math.min(Math.max(since, to - machineRetention.allMs), to), to },
    to,
  );
  const averages = await db.serviceHistory.machineAverages(of, { from, to }, stepMs);
  const rows = new Map(averages.map((row) => [`${row.node} ${row.at}`, row]));
  const hosts = of.nodes.map((host) => {
    const series = (metric: "cpu" | "memory" | "disk" | "lagBytes") =>
      times.map((at) => rounded(rows.get(`${host} ${at}`)?.[metric] ?? null));
    return {
      host,
      cpu: series("cpu"),
      memory: series("memory"),
      disk: series("disk"),
      lagBytes: series("lagBytes"),
    };
  });
  return { stepMs, times, hosts };
}

async function readMetrics({ db, clock }: HistoryServiceOptions, { id }: Service, range: TimeRange) {
  const { stepMs, from, times } = stepsOf(range, clock.nowMs());
  const averages = await db.serviceHistory.averages(id, { from, to: range.to }, stepMs);
  const rows = new Map(averages.map((row) => [`${row.host} ${row.at}`, row]));
  const hosts = [...new Set(averages.map(({ host }) => host))].map((host): HostSeries => {
    const series = (metric: Exclude<keyof HostSeries, "host">) =>
      times.map((at) => rounded(rows.get(`${host} ${at}`)?.[metric] ?? null));
    return {
      host,
      connections: series("connections"),
      bytesPerS: series("bytesPerS"),
      share: series("share"),
      responseMs: series("responseMs"),
    };
  });
  return {
    stepMs,
    times,
    hosts: hosts.sort((a, b) => compareNames(a.host, b.host)),
  };
}

/** Drops the noise that single-precision storage adds. */
export const rounded = (value: number | null): number | null =>
  value === null ? null : Math.round(value * 10_000) / 10_000;

async function readMarkers(
  { db, fleetCache }: HistoryServiceOptions,
  { tier, cluster }: Service,
  range: TimeRange,
): Promise<HistoryMarker[]> {
  const plan = fleetCache.applied?.plan;
  const policies = tier === "wlbs" ? wlbsClusters(plan) : mscsPairs(plan);
  const policy = policies.find((one) => one.cluster === cluster);
  const nodes = policy && ("hosts" in policy ? policy.hosts : policy.nodes).map(({ node }) => node);
  const deployments = await db.serviceHistory.deployments(nodes ?? [], range);
  const incidents = await db.serviceHistory.incidents({ kind: tier, name: cluster }, range);
  const markers: HistoryMarker[] = [
    ...deployments.map(({ id, at, by }) => ({
      kind: "deployment" as const,
      id,
      at,
      text: `${by} started deployment ${shortHash(id)}.`,
    })),
    ...incidents.map((incident) => ({
      kind: "incident" as const,
      id: incident.id,
      at: incident.beganAt,
      text: titleOf(incident),
    })),
  ];
  return markers.sort((a, b) => a.at - b.at);
}
