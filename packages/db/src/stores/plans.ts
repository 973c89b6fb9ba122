/** Plans, and the deployments that carry them out. */
import { cleanText } from "@bulkhead/core/audit";
import type { Refusal } from "@bulkhead/core/fleet";
import type { Intent, PlanReport } from "@bulkhead/core/plan";
import { afterRow, type Client, toDate, toJsonText, toMs, toMsOrNull } from "../client.ts";
import type { Deployment, DeploymentNode, Plan } from "../generated/client.ts";
import { fromStored, toStored } from "./plan-report.ts";
import { deleteOldPlans } from "./retention.ts";

export interface PlanRow {
  id: string;
  hash: string;
  parentHash: string | null;
  yaml: string;
  /** Null when the text could not be parsed; then `problems` says where. */
  intent: Intent | null;
  report: PlanReport;
  /** Line and column problems of the text, as the API shows them. */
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

/** The newest bundle of a node, without the bundle. */
export interface BundleHead {
  node: string;
  deploymentId: string;
  generation: number;
  state: DeploymentNodeState;
  /** Hex SHA-256 of the signed bytes. */
  digest: string | null;
  issuedAt: number;
}

/** What became of the bundle of one node. */
export interface NodeOutcome {
  deploymentId: string;
  node: string;
  state: DeploymentNodeState;
  refusal: Refusal | null;
  at: number;
}

/** Why the rollout to one cluster or pair ended early. */
export interface DeploymentHalt {
  lane: string;
  state: "refused" | "failed";
  why: string;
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
  halts: DeploymentHalt[];
}

/** One deployment as a step in the history of the fleet file. */
export interface RevisionRow {
  planId: string;
  planHash: string;
  by: string;
  at: number;
}

export function planReads(client: Client) {
  // One at a time: plans that arrive together would be parsed in one turn of the event loop.
  let previous: Promise<unknown> = Promise.resolve();
  const inTurn = <T>(read: () => Promise<T>): Promise<T> => {
    const result = previous.then(read);
    previous = result.catch(() => {});
    return result;
  };
  return {
    async get(id: string) {
      const row = await inTurn(() => client.plan.findUnique({ where: { id } }));
      return row && planFromRow(row);
    },
    /** Newest first, starting after the plan `before`. Reads one at a time, because each can have megabytes. */
    async *list(before: string | null) {
      for (let last = before; ; ) {
        const cursor = afterRow(last);
        const row = await inTurn(() =>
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
      // As text: Prisma would walk through megabytes of JSON several times.
      await client.$executeRaw`
        insert into "Plan" ("id", "hash", "parentHash", "yaml", "intent", "report", "problems", "createdAt", "createdBy")
        values (${plan.id}, ${plan.hash}, ${plan.parentHash}, ${cleanText(yaml)}, ${intent && toJsonText(intent)}::text::jsonb,
          ${toJsonText(toStored(report))}::text::jsonb, ${toJsonText(problems)}::text::jsonb, ${toDate(createdAt)}, ${plan.createdBy})`;
      // Not left to the hourly run: a script in a loop could fill the disk before that.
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
  const found = await client.$queryRaw<{ id: string; nodes: string | null }[]>`
    select deployment."id", (select json_agg(bundle order by "node")::text
      from (select "node", "generation", "state", "refusal" from "DeploymentNode" where "deploymentId" = deployment."id") as bundle
    ) as "nodes"
    from unnest(${rows.map(({ id }) => id)}::text[]) as deployment("id")`;
  const nodes = new Map(found.map((one) => [one.id, one.nodes]));
  return rows.map((row) =>
    deploymentFromRow({ ...row, nodes: JSON.parse(nodes.get(row.id) ?? "[]") as NodeColumns[] }),
  );
}

const newestFirst = [{ startedAt: "desc" as const }, { id: "desc" as const }];

export function deploymentReads(client: Client) {
  return {
    async get(id: string) {
      const row = await client.deployment.findUnique({ where: { id } });
      const [found = null] = row ? await withNodes(client, [row]) : [];
      return found;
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
    /** Those that are being carried out, with the bundles for their nodes. */
    async unfinished() {
      const rows = await client.deployment.findMany({
        where: { state: "running" },
        orderBy: newestFirst,
        include: { nodes: { orderBy: { node: "asc" } } },
      });
      return rows.map(deploymentFromRow);
    },
    /** Newest first, without what the nodes were sent. */
    async revisions(limit: number): Promise<RevisionRow[]> {
      const rows = await client.deployment.findMany({
        orderBy: newestFirst,
        take: limit,
        select: { planId: true, planHash: true, by: true, startedAt: true },
      });
      return rows.map(({ startedAt, ...row }) => ({ ...row, at: toMs(startedAt) }));
    },
    /** Of each node the bundle that it should be running: the highest generation ever made for it. */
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
    /** The bundle of this generation; null = it was never made here. */
    async bundle(node: string, generation: number) {
      const row = await client.deploymentNode.findUnique({
        where: { node_generation: { node, generation } },
      });
      return row && nodeFromRow(row);
    },
  };
}

interface End {
  state: Exclude<DeploymentState, "running">;
  why: string | null;
  at: number;
}

export function deploymentWrites(client: Client) {
  return {
    ...deploymentReads(client),
    /** The last one counts where a node is named twice. */
    async setNodes(outcomes: readonly NodeOutcome[]) {
      const last = new Map(outcomes.map((outcome) => [`${outcome.deploymentId} ${outcome.node}`, outcome]));
      const rows = toJsonText([...last.values()]);
      await client.$executeRaw`
        update "DeploymentNode" as bundle set "state" = told."state"::"DeploymentNodeState",
          "refusal" = told."refusal", "updatedAt" = to_timestamp(told."at" / 1000)
        from jsonb_to_recordset(${rows}::jsonb)
          as told("deploymentId" text, "node" text, "state" text, "refusal" jsonb, "at" float8)
        where bundle."deploymentId" = told."deploymentId" and bundle."node" = told."node"`;
    },
    async addHalt(id: string, halt: DeploymentHalt) {
      await client.$executeRaw`update "Deployment" set "halts" = "halts" || ${toJsonText([halt])}::jsonb where "id" = ${id}`;
    },
    async finish(id: string, { state, why, at }: End) {
      await client.deployment.update({
        where: { id },
        data: { state, why: why && cleanText(why), finishedAt: toDate(at) },
      });
    },
  };
}

/** With or without its bundle. */
type NodeColumns = Pick<DeploymentNode, "node" | "generation" | "state" | "refusal"> &
  Partial<Pick<DeploymentNode, "envelope">>;

export function deploymentFromRow(row: Deployment & { nodes: NodeColumns[] }): DeploymentRow {
  return {
    ...row,
    startedAt: toMs(row.startedAt),
    finishedAt: toMsOrNull(row.finishedAt),
    nodes: row.nodes.map(nodeFromRow),
    followUps: row.followUps as string[],
    halts: row.halts as unknown as DeploymentHalt[],
  };
}

function nodeFromRow(row: NodeColumns): DeploymentNodeRow {
  const { node, generation, envelope = null, state } = row;
  return { node, generation, envelope, state, refusal: row.refusal as Refusal | null };
}
