/** Reads each host's connections, traffic, share and response time per service once a minute, and stores them in one batch per minute. */
import type { HostSample, ServiceSample } from "@bulkhead/core/history";
import { serviceId } from "@bulkhead/core/services";
import { BUCKET_COUNT, type WlbsPolicy, type WlbsStatus } from "@bulkhead/core/wlbs";
import type { Db } from "@bulkhead/db";
import type { Clock, Logger } from "@bulkhead/runtime";
import type { FleetCache } from "../../base/fleet-cache.ts";
import { mscsPairs, wlbsClusters } from "../../base/plan-clusters.ts";
import { hostReports } from "../../base/reports/host-reports.ts";
import type { LiveFleet } from "../../base/reports/live-fleet.ts";
import { BatchWriter } from "./batch-writer.ts";
import { ResponseTimes } from "./response-times.ts";

const minuteMs = 60_000;
/** Bounds memory while the database is down. */
const unsavedMax = 5_000;

export interface SamplerOptions {
  db: { serviceHistory: Pick<Db["serviceHistory"], "addSamples"> };
  fleetCache: Pick<FleetCache, "applied">;
  live: LiveFleet;
  clock: Clock;
  log: Logger;
}

/** A host's byte counters by rule, and when its report arrived. */
interface Counters {
  at: number;
  bytes: Map<string, number>;
}

type Reported = Omit<HostSample, "responseMs">;

interface Reading {
  minute: number;
  hosts: Map<string, Counters>;
}

export class Sampler {
  readonly responseTimes = new ResponseTimes();
  readonly #options: SamplerOptions;
  readonly #writer: BatchWriter;
  /** By cluster. */
  #readings = new Map<string, Reading>();
  #unsaved: ServiceSample[] = [];
  #writtenMinute = 0;

  constructor(options: SamplerOptions) {
    this.#options = options;
    this.#writer = new BatchWriter(options, () => this.#write());
  }

  /** Call this every second. */
  check(): void {
    const { fleetCache, clock } = this.#options;
    const now = clock.nowMs();
    const readings = new Map<string, Reading>();
    for (const [index, policy] of wlbsClusters(fleetCache.applied?.plan).entries()) {
      // Each cluster has its own second, because parsing the reports of a large fleet at once would stall the controller.
      const minute = Math.floor((now - (index % 60) * 1_000) / minuteMs);
      const last = this.#readings.get(policy.cluster);
      readings.set(policy.cluster, last?.minute === minute ? last : this.#read(policy, minute, last));
    }
    this.#readings = readings;
    const minute = Math.floor(now / minuteMs);
    if (minute !== this.#writtenMinute)
      for (const { cluster, nodes, groups } of mscsPairs(fleetCache.applied?.plan))
        for (const { name } of groups) this.#add({ service: serviceId(cluster, name), minute, nodes }, []);
    this.#writer.check(minute !== this.#writtenMinute);
    this.#writtenMinute = minute;
  }

  close(): Promise<void> {
    return this.#writer.close();
  }

  #read(policy: WlbsPolicy, minute: number, last: Reading | undefined): Reading {
    const { live, clock } = this.#options;
    live.parseMetrics(policy.hosts.map(({ node }) => node));
    const reports = hostReports(policy, live, clock.nowMs()).flatMap(({ host, fresh, live: entry }) =>
      fresh ? [{ host: host.node, status: fresh, counters: countersOf(fresh, entry?.statusAt ?? 0) }] : [],
    );
    for (const { name } of policy.rules) {
      const hosts = reports.map(({ host, status, counters }): Reported => {
        const rule = status.rules.find((each) => each.name === name);
        return {
          host,
          connections: status.isCountUnknown ? null : (rule?.openConnections ?? 0),
          bytesPerS: bytesPerS(name, last?.hosts.get(host), counters),
          share: (rule?.ownedCount ?? 0) / BUCKET_COUNT,
        };
      });
      this.#add({ service: serviceId(policy.cluster, name), minute, nodes: policy.hosts }, hosts);
    }
    return { minute, hosts: new Map(reports.map(({ host, counters }) => [host, counters])) };
  }

  #add(
    { service, minute, nodes }: { service: string; minute: number; nodes: readonly { node: string }[] },
    reported: readonly Reported[],
  ): void {
    const times = this.responseTimes.take(service);
    const hosts = nodes.flatMap(({ node: host }): HostSample[] => {
      const [own, responseMs] = [reported.find((one) => one.host === host), times.get(host) ?? null];
      if (!own && responseMs === null) return [];
      return [{ host, connections: null, bytesPerS: null, share: null, ...own, responseMs }];
    });
    if (hosts.length > 0) this.#unsaved.push({ service, at: minute * minuteMs, hosts });
    if (this.#unsaved.length > unsavedMax) this.#unsaved.shift();
  }

  async #write(): Promise<void> {
    const batch = new Set(this.#unsaved);
    if (batch.size === 0) return;
    await this.#options.db.serviceHistory.addSamples([...batch]);
    this.#unsaved = this.#unsaved.filter((sample) => !batch.has(sample));
  }
}

function countersOf({ traffic }: WlbsStatus, at: number): Counters {
  return {
    at,
    bytes: new Map(traffic.rules.map((rule) => [rule.name, rule.acceptedBytes + rule.drainedBytes])),
  };
}

/** Null without two readings, or if the counter was reset between them. */
function bytesPerS(rule: string, before: Counters | undefined, now: Counters): number | null {
  const [from, to] = [before?.bytes.get(rule), now.bytes.get(rule)];
  if (!before || from === undefined || to === undefined || to < from || now.at <= before.at) return null;
  return ((to - from) * 1_000) / (now.at - before.at);
}
