/** Stores the states and metrics of services. They are observations rather than changes, so they are not audited. */
import {
  type DatabaseSample,
  type HostSample,
  historyRetention,
  type MachineSample,
  machineRetention,
  minuteSamplesFrom,
  type ServiceSample,
  type StatePeriod,
  type TimeRange,
} from "@bulkhead/core/history";
import type { Incident } from "@bulkhead/core/incidents";
import { type Client, toDate, toJsonText, toMs } from "../client.ts";

export type ServicePeriodRow = StatePeriod & { service: string; isNew: boolean };

/** The newest markers of each kind that one chart shows. */
const markersMax = 200;
/** The rows of one query are converted in one turn of the event loop. */
const periodsPerQuery = 2_000;

/** `at` is the start of the step. */
type HostAverage = HostSample & { at: number };

export function serviceHistoryStore(client: Client, mayChange: () => Promise<void>) {
  return {
    /** Inserts periods, or replaces those with the same service and start. */
    async putPeriods(periods: readonly ServicePeriodRow[]): Promise<void> {
      await mayChange();
      await client.$executeRaw`
        insert into "ServicePeriod" ("service", "beganAt", "endedAt", "state", "affectsClients", "reason", "isNew")
        select "service", to_timestamp("from" / 1000), to_timestamp("to" / 1000), "state", "affectsClients", "reason", "isNew"
        from json_to_recordset(${toJsonText(periods)}::json)
          as given("service" text, "from" float8, "to" float8, "state" text, "affectsClients" boolean, "reason" text,
            "isNew" boolean)
        on conflict ("service", "beganAt") do update
          set "endedAt" = excluded."endedAt", "state" = excluded."state",
            "affectsClients" = excluded."affectsClients", "reason" = excluded."reason", "isNew" = excluded."isNew"`;
    },

    /** The services that had never worked in their latest period. */
    async newServices(): Promise<string[]> {
      const rows = await client.$queryRaw<{ service: string }[]>`
        select "service" from "ServicePeriod" as period
        where "isNew" and not exists (
          select from "ServicePeriod" where "service" = period."service" and "beganAt" > period."beganAt")`;
      return rows.map(({ service }) => service);
    },

    /** When each of these services first served clients. One that never has is omitted. */
    firstWorked(services: readonly string[]): Promise<{ service: string; from: number }[]> {
      return client.$queryRaw`
        select given."service", (extract(epoch from first."beganAt") * 1000)::float8 as "from"
        from unnest(${services}::text[]) as given("service"), lateral (
          select "beganAt" from "ServicePeriod"
          where "service" = given."service" and "state" in ('up', 'degraded') and not "isNew"
          order by "beganAt" limit 1
        ) as first`;
    },

    /** The periods of these services that overlap the range. */
    async periods(services: readonly string[], { from, to }: TimeRange): Promise<ServicePeriodRow[]> {
      const periods: ServicePeriodRow[] = [];
      for (;;) {
        const last = periods.at(-1);
        const rows = await client.$queryRaw<ServicePeriodRow[]>`
        select "service", "state", "affectsClients", "reason", "isNew",
          (extract(epoch from "beganAt") * 1000)::float8 as "from", (extract(epoch from "endedAt") * 1000)::float8 as "to"
        from "ServicePeriod"
        where "service" = any(${services}::text[]) and "beganAt" < ${toDate(to)} and "endedAt" > ${toDate(from)}
          and ("service", "beganAt") > (${last?.service ?? ""}, ${toDate(last?.from ?? 0)}::timestamptz)
        order by "service", "beganAt" limit ${periodsPerQuery}`;
        periods.push(...rows);
        if (rows.length < periodsPerQuery) return periods;
      }
    },

    /** Safe to repeat: a minute that is already stored is kept. */
    async addSamples(samples: readonly ServiceSample[]): Promise<void> {
      const rows = samples.map(({ service, at, hosts }) => ({
        service,
        at,
        hosts: hosts.map(({ host }) => host),
        connections: hosts.map(({ connections }) => connections),
        bytesPerS: hosts.map(({ bytesPerS }) => bytesPerS),
        share: hosts.map(({ share }) => share),
        responseMs: hosts.map(({ responseMs }) => responseMs),
      }));
      await mayChange();
      await client.$executeRaw`
        insert into "ServiceSample" ("at", "seconds", "service", "hosts", "connections", "bytesPerS", "share", "responseMs")
        select to_timestamp("at" / 1000), 60, "service", "hosts", "connections", "bytesPerS", "share", "responseMs"
        from json_to_recordset(${JSON.stringify(rows)}::json)
          as given("at" float8, "service" text, "hosts" text[], "connections" real[], "bytesPerS" real[], "share" real[],
            "responseMs" real[])
        on conflict do nothing`;
    },

    /** Each host's averages per step. Steps are aligned to the epoch, and those without a sample are omitted. */
    averages(service: string, { from, to }: TimeRange, stepMs: number): Promise<HostAverage[]> {
      return client.$queryRaw`
        select floor(extract(epoch from "at")::float8 * 1000 / ${stepMs}::float8) * ${stepMs}::float8 as "at", one."host",
          avg(one."connections") as "connections", avg(one."bytesPerS") as "bytesPerS", avg(one."share") as "share",
          avg(one."responseMs") as "responseMs"
        from "ServiceSample" as sample,
          unnest(sample."hosts", sample."connections", sample."bytesPerS", sample."share", sample."responseMs")
            as one("host", "connections", "bytesPerS", "share", "responseMs")
        where "service" = ${service} and "at" >= ${toDate(from)} and "at" < ${toDate(to)}
        group by 1, 2`;
    },

    /** Safe to repeat: a minute that is already stored is kept. */
    async addMachineSamples(samples: readonly MachineSample[]): Promise<void> {
      await mayChange();
      await client.$executeRaw`
        insert into "MachineSample" ("node", "at", "cpu", "memory", "disk", "lagBytes")
        select "node", to_timestamp("at" / 1000), "cpu", "memory", "disk", "lagBytes"
        from json_to_recordset(${toJsonText(samples)}::json)
          as given("node" text, "at" float8, "cpu" real, "memory" real, "disk" real, "lagBytes" jsonb)
        on conflict do nothing`;
    },

    /** Each node's average usage per step, and the largest lag of its replica of `service`. */
    machineAverages(
      { nodes, service }: { nodes: readonly string[]; service: string },
      { from, to }: TimeRange,
      stepMs: number,
    ): Promise<(Omit<MachineSample, "lagBytes"> & { lagBytes: number | null })[]> {
      return client.$queryRaw`
        select floor(extract(epoch from "at")::float8 * 1000 / ${stepMs}::float8) * ${stepMs}::float8 as "at", "node",
          avg("cpu") as "cpu", avg("memory") as "memory", avg("disk") as "disk",
          max(("lagBytes" ->> ${service}::text)::float8) as "lagBytes"
        from "MachineSample"
        where "node" = any(${nodes}::text[]) and "at" >= ${toDate(from)} and "at" < ${toDate(to)}
        group by 1, 2`;
    },

    /** Safe to repeat: a minute that is already stored is kept. */
    async addDatabaseSamples(samples: readonly DatabaseSample[]): Promise<void> {
      await mayChange();
      await client.$executeRaw`
        insert into "DatabaseSample" ("service", "at", "connections", "connectionLimit", "transactionsPerSecond",
          "oldestTransactionS", "bytes", "disk", "lagBytes")
        select "service", to_timestamp("at" / 1000), "connections", "connectionLimit", "transactionsPerSecond",
          "oldestTransactionS", "bytes", "disk", "lagBytes"
        from json_to_recordset(${toJsonText(samples)}::json)
          as given("service" text, "at" float8, "connections" real, "connectionLimit" real, "transactionsPerSecond" real,
            "oldestTransactionS" real, "bytes" float8, "disk" real, "lagBytes" float8)
        on conflict do nothing`;
    },

    /** A database's average rate of transactions per step, and the largest value of each other metric. */
    databaseSteps(
      service: string,
      { from, to }: TimeRange,
      stepMs: number,
    ): Promise<Omit<DatabaseSample, "service">[]> {
      return client.$queryRaw`
        select floor(extract(epoch from "at")::float8 * 1000 / ${stepMs}::float8) * ${stepMs}::float8 as "at",
          max("connections") as "connections", max("connectionLimit") as "connectionLimit",
          avg("transactionsPerSecond") as "transactionsPerSecond", max("oldestTransactionS") as "oldestTransactionS",
          max("bytes") as "bytes", max("disk") as "disk", max("lagBytes") as "lagBytes"
        from "DatabaseSample"
        where "service" = ${service} and "at" >= ${toDate(from)} and "at" < ${toDate(to)}
        group by 1`;
    },

    /** Deployments to any of these nodes that started in the range, newest first. */
    async deployments(nodes: readonly string[], { from, to }: TimeRange) {
      const rows = await client.deployment.findMany({
        where: {
          startedAt: { gte: toDate(from), lt: toDate(to) },
          nodes: { some: { node: { in: [...nodes] } } },
        },
        select: { id: true, startedAt: true, by: true },
        orderBy: { startedAt: "desc" },
        take: markersMax,
      });
      return rows.map(({ id, startedAt, by }) => ({ id, at: toMs(startedAt), by }));
    },

    /** Incidents of a cluster or pair that overlap the range, newest first. */
    async incidents(place: { kind: string; name: string }, { from, to }: TimeRange): Promise<Incident[]> {
      const rows = await client.$queryRaw<{ body: Incident }[]>`
        select "body" from "Incident"
        where "beganAt" < ${toDate(to)} and ("endedAt" is null or "endedAt" > ${toDate(from)})
          and "body" -> 'place' @> ${toJsonText(place)}::jsonb
        order by "beganAt" desc limit ${markersMax}`;
      return rows.map(({ body }) => body);
    },
  };
}

/** Replaces old per-minute samples with hourly averages, and deletes what has expired. Returns the numbers of deleted rows. */
export async function expireServiceHistory(
  client: Client,
  now: number,
): Promise<{ serviceSamples: number; servicePeriods: number }> {
  const expiredAt = toDate(now - historyRetention.allMs);
  await client.$executeRaw`
    with minutes as (
      delete from "ServiceSample" where "seconds" = 60 and "at" < ${toDate(minuteSamplesFrom(now))} returning *
    ), hours as (
      select date_bin('1 hour', "at", 'epoch') as "hour", "service", one."host",
        avg(one."connections") as "connections", avg(one."bytesPerS") as "bytesPerS", avg(one."share") as "share",
        avg(one."responseMs") as "responseMs"
      from minutes,
        unnest(minutes."hosts", minutes."connections", minutes."bytesPerS", minutes."share", minutes."responseMs")
          as one("host", "connections", "bytesPerS", "share", "responseMs")
      group by 1, 2, 3
    )
    insert into "ServiceSample" ("at", "seconds", "service", "hosts", "connections", "bytesPerS", "share", "responseMs")
    select "hour", 3600, "service", array_agg("host"), array_agg("connections"), array_agg("bytesPerS"), array_agg("share"),
      array_agg("responseMs")
    from hours group by "hour", "service"
    on conflict do nothing`;
  const serviceSamples = await client.$executeRaw`
    delete from "ServiceSample" where "seconds" = 3600 and "at" < ${expiredAt}`;
  const servicePeriods = await client.$executeRaw`
    delete from "ServicePeriod" where ("service", "beganAt") in (
      select "service", "beganAt" from (
        select "service", "beganAt", "endedAt", row_number() over (partition by "service" order by "beganAt" desc) as "rank"
        from "ServicePeriod"
      ) as periods
      where "endedAt" < ${expiredAt} or "rank" > ${historyRetention.periodsPerService})`;
  await client.$executeRaw`
    delete from "MachineSample"
    where "at" < ${toDate(now - machineRetention.allMs)} or ("at" < ${toDate(now - machineRetention.minutesMs)}
      and (extract(epoch from "at") * 1000)::bigint % ${machineRetention.stepMs}::bigint <> 0)`;
  await client.$executeRaw`
    delete from "DatabaseSample"
    where "at" < ${toDate(now - machineRetention.allMs)} or ("at" < ${toDate(now - machineRetention.minutesMs)}
      and (extract(epoch from "at") * 1000)::bigint % ${machineRetention.stepMs}::bigint <> 0)`;
  return { serviceSamples, servicePeriods };
}
