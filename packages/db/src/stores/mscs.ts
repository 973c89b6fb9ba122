/**
 * Stores each pair's history by pair name: failovers, operations and validation reports. The history outlives
 * a deleted pair. Bodies come from reports that have already been validated.
 */
import type { FailoverRecord, PairOperation, ValidationReport } from "@bulkhead/core/mscs";
import { type Client, pageWithTies, toDate, toDateOrNull, toJson, toJsonOrNull } from "../client.ts";
import type { ValidationReport as ValidationModel } from "../generated/client.ts";

/** The user or token that issued a command, as named in the audit log. */
interface OperationActor {
  kind: "user" | "token" | "system";
  id: string;
  name: string;
}

interface OperationRow {
  pair: string;
  node: string;
  /** Null if the command did not come through the controller, but from the node or its policy. */
  actor: OperationActor | null;
  act: PairOperation;
}

export interface ValidationRow {
  report: ValidationReport;
  /** The deployment that this report approved, or null. */
  deploymentId: string | null;
}

interface FailoverQuery {
  pair: string;
  group: string | null;
  /** Only failovers that began before this time. */
  before: number | null;
  limit: number;
}

interface ValidationQuery {
  /** Null means all pairs. */
  pair: string | null;
  /** ID of the last report of the previous page. */
  before?: string | null;
  limit: number;
}

export type MscsHistoryReads = ReturnType<typeof mscsHistoryReads>;
export type MscsHistoryWrites = ReturnType<typeof mscsHistoryWrites>;

export function mscsHistoryReads(client: Client) {
  return {
    /** Newest first. */
    async failovers({ pair, group, before, limit }: FailoverQuery) {
      const until = before === null ? {} : { lt: toDate(before) };
      const rows = await pageWithTies<{ startedAt: Date; body: unknown }>(
        limit,
        ({ startedAt }) => startedAt,
        ({ since, ...size }) =>
          client.mscsFailover.findMany({
            where: {
              pair,
              ...(group === null ? {} : { groupName: group }),
              startedAt: { ...until, ...since },
            },
            orderBy: [{ startedAt: "desc" }, { id: "desc" }],
            ...size,
          }),
      );
      return rows.map(({ body }) => body as FailoverRecord);
    },
    async act(id: string): Promise<OperationRow | null> {
      const row = await client.mscsAct.findUnique({ where: { id } });
      if (!row) return null;
      const { pair, node } = row;
      return {
        pair,
        node,
        actor: row.actor as unknown as OperationActor | null,
        act: row.body as unknown as PairOperation,
      };
    },
    /** Newest first. */
    async validations({ pair, limit, before = null }: ValidationQuery) {
      // The previous page can end with another pair's report, which a cursor would not find.
      const last =
        before === null
          ? null
          : await client.validationReport.findUnique({
              where: { id: before },
              select: { id: true, at: true },
            });
      if (before !== null && last === null) return [];
      const rows = await client.validationReport.findMany({
        where: {
          ...(pair === null ? {} : { pair }),
          ...(last && { OR: [{ at: { lt: last.at } }, { at: last.at, id: { lt: last.id } }] }),
        },
        orderBy: [{ at: "desc" }, { id: "desc" }],
        take: limit,
      });
      return rows.map(validationFromRow);
    },
    async validation(id: string) {
      const row = await client.validationReport.findUnique({ where: { id } });
      return row && validationFromRow(row);
    },
  };
}

/** Progress updates. They do not change the fleet, so they are not audited and not part of `Tx`. */
export function mscsHistory(client: Client) {
  return {
    /** Inserts or updates a failover. */
    async noteFailover(pair: string, record: FailoverRecord) {
      const data = failoverData(record);
      const key = { pair, id: record.id };
      await client.mscsFailover.upsert({
        where: { pair_id: key },
        create: { ...key, ...data },
        update: data,
      });
    },
    /** Those that versions up to 0.4 stored. */
    failoversWithoutEvents() {
      return client.$queryRaw<{ pair: string; record: FailoverRecord }[]>`
        select "pair", "body" as record from "MscsFailover"
        where jsonb_path_exists("body", '$.steps[*] ? (!exists(@.event))')`;
    },
    /** Deletes failovers and finished operations that began before `at`. Validation reports are kept. */
    async forgetBefore(at: number) {
      const old = { startedAt: { lt: toDate(at) } };
      await client.mscsFailover.deleteMany({ where: old });
      await client.mscsAct.deleteMany({ where: { ...old, endedAt: { not: null } } });
    },
  };
}

export function mscsHistoryWrites(client: Client) {
  return {
    ...mscsHistoryReads(client),
    /** Stores a finished failover. Returns false if it was already stored as finished. */
    async endFailover(pair: string, record: FailoverRecord) {
      const data = failoverData(record);
      const key = { pair, id: record.id };
      const made = await client.mscsFailover.createMany({ data: { ...key, ...data }, skipDuplicates: true });
      if (made.count > 0) return true;
      const ended = await client.mscsFailover.updateMany({ where: { ...key, endedAt: null }, data });
      return ended.count > 0;
    },
    async beginAct({ pair, node, actor, act }: OperationRow) {
      const data = { id: act.id, pair, node, actor: toJsonOrNull(actor), ...operationData(act) };
      await client.mscsAct.createMany({ data, skipDuplicates: true });
    },
    /**
     * Returns false if the operation was already stored as finished. Keeps the actor that `beginAct` stored.
     */
    async endAct({ pair, node, act }: Omit<OperationRow, "actor">) {
      const data = { pair, node, ...operationData(act) };
      const made = await client.mscsAct.createMany({ data: { id: act.id, ...data }, skipDuplicates: true });
      if (made.count > 0) return true;
      const ended = await client.mscsAct.updateMany({ where: { id: act.id, endedAt: null }, data });
      return ended.count > 0;
    },
    async createValidation(report: ValidationReport) {
      const { id, pair, at } = report;
      const data = { id, pair, at: toDate(at), body: toJson(report) };
      await client.validationReport.create({ data });
    },
    /** Records that the report approved a deployment. Only the first deployment is recorded. */
    async allow(id: string, deploymentId: string) {
      await client.validationReport.updateMany({ where: { id, deploymentId: null }, data: { deploymentId } });
    },
  };
}

function failoverData(record: FailoverRecord) {
  return {
    groupName: record.group,
    startedAt: toDate(record.startedAt),
    endedAt: toDateOrNull(record.endedAt),
    body: toJson(record),
  };
}

function operationData(operation: PairOperation) {
  return {
    startedAt: toDate(operation.startedAt),
    endedAt: toDateOrNull(operation.endedAt),
    body: toJson(operation),
  };
}

function validationFromRow({ body, deploymentId }: ValidationModel): ValidationRow {
  return { report: body as unknown as ValidationReport, deploymentId };
}
