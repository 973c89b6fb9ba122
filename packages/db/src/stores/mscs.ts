/**
 * The history of the pairs: failovers, commands and validation reports, by the name of the pair. A pair that is gone keeps
 * its history. The bodies are written from checked reports.
 */
import type { FailoverRecord, MscsAct, ValidationReport } from "@bulkhead/core/mscs";
import { afterRow, type Client, toDate, toJson, toJsonOrNull } from "../client.ts";
import type { ValidationReport as ValidationModel } from "../generated/client.ts";

/** Who gave a command, as the audit log names him. */
interface ActActor {
  kind: "user" | "token";
  id: string;
  name: string;
}

interface ActRow {
  pair: string;
  node: string;
  /** Null = the command was not given here (on the node, or by its policy). */
  actor: ActActor | null;
  act: MscsAct;
}

export interface ValidationRow {
  report: ValidationReport;
  /** The deployment that it allowed; null = none. */
  deploymentId: string | null;
}

interface FailoverQuery {
  pair: string;
  group: string | null;
  /** Only what began earlier. */
  before: number | null;
  limit: number;
}

interface ValidationQuery {
  /** Null = all pairs. */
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
      const rows = await client.mscsFailover.findMany({
        where: {
          pair,
          ...(group === null ? {} : { groupName: group }),
          ...(before === null ? {} : { startedAt: { lt: toDate(before) } }),
        },
        orderBy: [{ startedAt: "desc" }, { id: "desc" }],
        take: limit,
      });
      return rows.map(({ body }) => body as unknown as FailoverRecord);
    },
    async act(id: string): Promise<ActRow | null> {
      const row = await client.mscsAct.findUnique({ where: { id } });
      if (!row) return null;
      const { pair, node } = row;
      return {
        pair,
        node,
        actor: row.actor as unknown as ActActor | null,
        act: row.body as unknown as MscsAct,
      };
    },
    /** Newest first. */
    async validations({ pair, limit, before = null }: ValidationQuery) {
      const rows = await client.validationReport.findMany({
        ...(pair === null ? {} : { where: { pair } }),
        orderBy: [{ at: "desc" }, { id: "desc" }],
        take: limit,
        ...afterRow(before),
      });
      return rows.map(validationFromRow);
    },
    async validation(id: string) {
      const row = await client.validationReport.findUnique({ where: { id } });
      return row && validationFromRow(row);
    },
  };
}

/** What is noted as it goes on: not a change of the fleet, therefore not audited and not in `Tx`. */
export function mscsHistory(client: Client) {
  return {
    /** Makes the row or brings it up to date. */
    async noteFailover(pair: string, record: FailoverRecord) {
      const data = failoverData(record);
      const key = { pair, id: record.id };
      await client.mscsFailover.upsert({
        where: { pair_id: key },
        create: { ...key, ...data },
        update: data,
      });
    },
    /** Drops failovers and ended commands that began earlier. Validation reports stay. */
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
    /** Writes a failover with its end; false when its end was written before, by whomever. */
    async endFailover(pair: string, record: FailoverRecord) {
      const data = failoverData(record);
      const key = { pair, id: record.id };
      const made = await client.mscsFailover.createMany({ data: { ...key, ...data }, skipDuplicates: true });
      if (made.count > 0) return true;
      const ended = await client.mscsFailover.updateMany({ where: { ...key, endedAt: null }, data });
      return ended.count > 0;
    },
    async beginAct({ pair, node, actor, act }: ActRow) {
      const data = { id: act.id, pair, node, actor: toJsonOrNull(actor), ...actData(act) };
      await client.mscsAct.createMany({ data, skipDuplicates: true });
    },
    /** False when the end of the command was written before. Keeps the actor that `beginAct` wrote. */
    async endAct({ pair, node, act }: Omit<ActRow, "actor">) {
      const data = { pair, node, ...actData(act) };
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
    /** Notes that the report allowed the deployment. A report stays with the first deployment that it allowed. */
    async allow(id: string, deploymentId: string) {
      await client.validationReport.updateMany({ where: { id, deploymentId: null }, data: { deploymentId } });
    },
  };
}

function failoverData(record: FailoverRecord) {
  return {
    groupName: record.group,
    startedAt: toDate(record.startedAt),
    endedAt: dateOrNull(record.endedAt),
    body: toJson(record),
  };
}

function actData(act: MscsAct) {
  return { startedAt: toDate(act.startedAt), endedAt: dateOrNull(act.endedAt), body: toJson(act) };
}

function dateOrNull(at: number | null): Date | null {
  return at === null ? null : toDate(at);
}

function validationFromRow({ body, deploymentId }: ValidationModel): ValidationRow {
  return { report: body as unknown as ValidationReport, deploymentId };
}
