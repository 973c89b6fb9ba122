/** Plans and their deployments. */

import { cleanText } from "@bulkhead/core/audit";
import type { DeploymentOutcome } from "@bulkhead/core/deployments";
import type { Refusal } from "@bulkhead/core/fleet";
import type { Intent, MscsIntent, PlanReport, WlbsIntent } from "@bulkhead/core/plan";
import { createSerialQueue } from "@bulkhead/runtime/machine";
import { afterRow, type Client, toDate, toJsonOrNull, toJsonText, toMs, toMsOrNull } from "../client.ts";
import type { Deployment, DeploymentNode, Plan } from "../generated/client.ts";
import { fromStored, toStored } from "./plan-report.ts";
import { deleteOldPlans } from "./retention.ts";

export interface PlanRow {
  id: string;
  hash: string;
  parentHash: string | null;
  yaml: string;
  /** Null if the fleet file could not be parsed. `problems` then has the errors. */
  intent: Intent | null;
  report: PlanReport;
  /** Parse errors with line and column, in the form that the API returns. */
  problems: unknown[];
  createdAt: number;
  createdBy: string;
}

type DeploymentState = "running" | "done" | "refused" | "failed";

export type DeploymentNodeState = "waiting" | "sent" | "accepted" | "refused" | "offline";

export interface DeploymentNodeRow {
  node: string;
  generation: number;
  /** The signed bundle (`BundleEnvelope`); null before it is signed, and in lists. */
  envelope: unknown;
  state: DeploymentNodeState;
  refusal: Refusal | null;
}

/** Metadata of a node's bundle, without the signed envelope. */
export interface BundleHead {
  node: string;
  deploymentId: string;
  generation: number;
  state: DeploymentNodeState;
  /** Hex SHA-256 of the signed bytes. */
  digest: string | null;
  issuedAt: number;
}

/** The delivery state of one node's bundle. */
export interface NodeOutcome {
  deploymentId: string;
  node: string;
  state: DeploymentNodeState;
  refusal: Refusal | null;
  at: number;
}

export interface DeploymentRow {
  id: string;
  planId: string;
  planHash: string;
  state: DeploymentState;
  startedAt: number;
  finishedAt: number | null;
  by: string;
  why: string | null;
  nodes: DeploymentNodeRow[];
  /** Nodes whose bundle is sent only if their previous bundle was. */
  followUps: string[];
  /** Set if its job was canceled. Such a deployment has the state `failed`. */
  canceledBy: string | null;
  /** What it changes, in one line. Null before version 0.3. */
  summary: string | null;
  comment: string | null;
  /** The deployment that this one rolls back automatically. */
  rollbackOf: string | null;
  /** Null while it is running, and before version 0.3. */
  outcome: DeploymentOutcome | null;
}

/** A deployment as an entry in the history of the fleet file. */
export interface RevisionRow {
  planId: string;
  planHash: string;
  by: string;
  at: number;
}

export function planReads(client: Client) {
  // One at a time: plans that arrive together would be parsed in one turn of the event loop.
  const reads = createSerialQueue();
  return {
    async get(id: string) {
      const row = await reads.run(() => client.plan.findUnique({ where: { id } }));
      return row && planFromRow(row);
    },
    /** Newest first, starting after the plan `before`. Reads one at a time, because each can have megabytes. */
    async *list(before: string | null) {
      for (let last = before; ;) {
        const cursor = afterRow(last);
        const row = await reads.run(() =>
          client.plan.findFirst({ orderBy: [{ createdAt: "desc" }, { id: "desc" }], ...cursor }),
        );
        if (!row) return;
        yield planFromRow(row);
        last = row.id;
      }
    },
  };
}

export function planWrites(client: Client) {
  return {
    ...planReads(client),
    async create({ yaml, intent, report, problems, createdAt, ...plan }: PlanRow) {
      // Passed as strings, because Prisma would traverse megabytes of JSON several times.
      await client.$executeRaw`
        insert into "Plan" ("id", "hash", "parentHash", "yaml", "intent", "report", "problems", "createdAt", "createdBy")
        values (${plan.id}, ${plan.hash}, ${plan.parentHash}, ${cleanText(yaml)}, ${intent && toJsonText(intent)}::text::jsonb,
          ${toJsonText(toStored(report))}::text::jsonb, ${toJsonText(problems)}::text::jsonb, ${toDate(createdAt)}, ${plan.createdBy})`;
      // A script in a loop could fill the disk before the hourly cleanup runs.
      await deleteOldPlans(client, createdAt);
    },
  };
}

export function planFromRow(row: Plan): PlanRow {
  return {
    ...row,
    intent: row.intent as unknown as Intent | null,
    report: fromStored(row.report),
    problems: row.problems as unknown[],
    createdAt: toMs(row.createdAt),
  };
}

/** Omits the bundles, which are large. One row per deployment is much cheaper to read than one per node. */
async function withNodes(client: Client, rows: readonly Deployment[]): Promise<DeploymentRow[]> {
  const found = await client.$queryRaw<{ id: string; nodes: string | null; canceledBy: string | null }[]>`
    select deployment."id", (select json_agg(bundle order by "node")::text
      from (select "node", "generation", "state", "refusal" from "DeploymentNode" where "deploymentId" = deployment."id") as bundle
    ) as "nodes", (select "canceledBy" from "Job" where "id" = deployment."id" and "state" = 'canceled')
    from unnest(${rows.map(({ id }) => id)}::text[]) as deployment("id")`;
  const byId = new Map(found.map((one) => [one.id, one]));
  return rows.map((row) => {
    const { nodes = null, canceledBy = null } = byId.get(row.id) ?? {};
    return {
      ...deploymentFromRow({ ...row, nodes: JSON.parse(nodes ?? "[]") as NodeColumns[] }),
      canceledBy,
    };
  });
}

const newestFirst = [{ startedAt: "desc" as const }, { id: "desc" as const }];

export function deploymentReads(client: Client) {
  return {
    async get(id: string) {
      const row = await client.deployment.findUnique({ where: { id } });
      const [found = null] = row ? await withNodes(client, [row]) : [];
      return found;
    },
    /** At most two, which is enough to tell whether the prefix is unique. */
    async idsStartingWith(prefix: string): Promise<string[]> {
      const rows = await client.$queryRaw<{ id: string }[]>`
        select "id" from "Deployment" where starts_with("id", ${prefix}) limit 2`;
      return rows.map(({ id }) => id);
    },
    /** The deployment that made this plan active. */
    async firstOf(planHash: string): Promise<Pick<DeploymentRow, "id" | "planId"> | null> {
      return await client.deployment.findFirst({
        where: { planHash },
        orderBy: { startedAt: "asc" },
        select: { id: true, planId: true },
      });
    },
    /** The ID of the plan with exactly this fleet file that was deployed last. */
    async planIdWithFile(yaml: string): Promise<string | null> {
      const [row] = await client.$queryRaw<{ id: string }[]>`
        select plan."id" from "Deployment" as deployment join "Plan" as plan on plan."id" = deployment."planId"
        where plan."yaml" = ${cleanText(yaml)} order by deployment."startedAt" desc limit 1`;
      return row?.id ?? null;
    },
    /** The ID of the deployed plan with this hash. */
    async planIdWithHash(planHash: string): Promise<string | null> {
      const row = await client.deployment.findFirst({ where: { planHash }, select: { planId: true } });
      return row?.planId ?? null;
    },
    /** Each distinct configuration that a cluster or pair had in the newest `limit` deployments. */
    async recentClusters(limit: number): Promise<(WlbsIntent | MscsIntent)[]> {
      const rows = await client.$queryRaw<{ text: string }[]>`
        select "value"::text as "text" from (
          select distinct jsonb_path_query("intent", '$.*.*') as "value" from "Plan"
          where "id" in (select "planId" from "Deployment" order by "startedAt" desc limit ${limit})
        ) as clusters`;
      return rows.map(({ text }) => JSON.parse(text) as WlbsIntent | MscsIntent);
    },
    /** The ID of the plan that this bundle was made from. */
    async planIdOf(node: string, generation: number): Promise<string | null> {
      const row = await client.deploymentNode.findUnique({
        where: { node_generation: { node, generation } },
        select: { deployment: { select: { planId: true } } },
      });
      return row?.deployment.planId ?? null;
    },
    /** Newest first. */
    async list(limit: number, before: string | null = null) {
      const rows = await client.deployment.findMany({
        orderBy: newestFirst,
        take: limit,
        ...afterRow(before),
      });
      return await withNodes(client, rows);
    },
    /** Running deployments with their bundles, newest first. `id` restricts the result to one. */
    async unfinished(id?: string) {
      const rows = await client.deployment.findMany({
        where: { state: "running", ...(id === undefined ? {} : { id }) },
        orderBy: newestFirst,
        include: { nodes: { orderBy: { node: "asc" } } },
      });
      return rows.map(deploymentFromRow);
    },
    /** Newest first, without nodes or bundles. */
    async revisions(limit: number): Promise<RevisionRow[]> {
      const rows = await client.deployment.findMany({
        orderBy: newestFirst,
        take: limit,
        select: { planId: true, planHash: true, by: true, startedAt: true },
      });
      return rows.map(({ startedAt, ...row }) => ({ ...row, at: toMs(startedAt) }));
    },
    /** For each node, the bundle with the highest generation, which is the one it should be running. */
    async newestBundles(): Promise<BundleHead[]> {
      const rows = await client.$queryRaw<(Omit<BundleHead, "issuedAt"> & { issuedAt: Date })[]>`
        select bundle."node", bundle."deploymentId", bundle."generation", bundle."state"::text as "state",
          encode(sha256(decode(bundle."envelope"->>'payload', 'base64')), 'hex') as "digest",
          deployment."startedAt" as "issuedAt"
        from (select "node", max("generation") as "generation" from "DeploymentNode" group by "node") as newest
        join "DeploymentNode" as bundle using ("node", "generation")
        join "Deployment" as deployment on deployment."id" = bundle."deploymentId"`;
      return rows.map((row) => ({ ...row, issuedAt: toMs(row.issuedAt) }));
    },
    /** Null if this database has no bundle with that generation. */
    async bundle(node: string, generation: number) {
      const row = await client.deploymentNode.findUnique({
        where: { node_generation: { node, generation } },
      });
      return row && nodeFromRow(row);
    },
  };
}

interface DeploymentResult {
  state: Exclude<DeploymentState, "running">;
  why: string | null;
  outcome?: DeploymentOutcome;
  at: number;
}

export function deploymentWrites(client: Client) {
  return {
    ...deploymentReads(client),
    /** If a node is listed twice, its last outcome wins. */
    async setNodes(outcomes: readonly NodeOutcome[]) {
      const last = new Map(outcomes.map((outcome) => [`${outcome.deploymentId} ${outcome.node}`, outcome]));
      const rows = toJsonText([...last.values()]);
      await client.$executeRaw`
        update "DeploymentNode" as bundle set "state" = outcome."state"::"DeploymentNodeState",
          "refusal" = outcome."refusal", "updatedAt" = to_timestamp(outcome."at" / 1000)
        from jsonb_to_recordset(${rows}::jsonb)
          as outcome("deploymentId" text, "node" text, "state" text, "refusal" jsonb, "at" float8)
        where bundle."deploymentId" = outcome."deploymentId" and bundle."node" = outcome."node"`;
    },
    async finish(id: string, { state, why, outcome, at }: DeploymentResult) {
      await client.deployment.update({
        where: { id },
        data: { state, why: why && cleanText(why), finishedAt: toDate(at), outcome: toJsonOrNull(outcome) },
      });
    },
  };
}

/** Lists omit the envelope. */
type NodeColumns = Pick<DeploymentNode, "node" | "generation" | "state" | "refusal"> &
  Partial<Pick<DeploymentNode, "envelope">>;

export function deploymentFromRow(row: Deployment & { nodes: NodeColumns[] }): DeploymentRow {
  return {
    ...row,
    startedAt: toMs(row.startedAt),
    finishedAt: toMsOrNull(row.finishedAt),
    nodes: row.nodes.map(nodeFromRow),
    followUps: row.followUps as string[],
    canceledBy: null,
    outcome: row.outcome as DeploymentOutcome | null,
  };
}

function nodeFromRow(row: NodeColumns): DeploymentNodeRow {
  const { node, generation, envelope = null, state } = row;
  return { node, generation, envelope, state, refusal: row.refusal as Refusal | null };
}
