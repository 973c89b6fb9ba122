/** The active plan. Applying one is a compare-and-set on the head, and replaces the claims that enforce the wall. */
import type { Refusal } from "@bulkhead/core/fleet";
import type { Plan } from "@bulkhead/core/plan";
import { type Client, toDate, toJsonText } from "../client.ts";
import { RefusedByDatabase } from "../errors.ts";
import type { Node } from "../generated/client.ts";
import { isExclusionViolation } from "../refusals.ts";
import { addressClaims, addressConflict, nodeClaims } from "../wall.ts";
import { type DeploymentRow, deploymentFromRow, planFromRow } from "./plans.ts";
import { stalePlan, unknownNode } from "./refusals.ts";

export interface ApplyInput extends Partial<Pick<DeploymentRow, "summary" | "comment" | "rollbackOf">> {
  planId: string;
  planHash: string;
  /** The head that the plan is based on: `Plan.parent`. */
  parentHash: string | null;
  plan: Plan;
  deploymentId: string;
  by: string;
  at: number;
  /** One bundle per changed node, with a generation from `nextGenerations`. */
  nodes: { node: string; generation: number; envelope: unknown }[];
  /** See `DeploymentRow`. */
  followUps?: readonly string[];
}

export type ReissueInput = Omit<ApplyInput, "parentHash" | "plan">;

export function intentReads(client: Client) {
  return {
    /** ID of the active plan, or null. A cheap way to check whether it has changed. */
    async appliedId() {
      return (await client.fleetHead.findUnique({ where: { id: 1 } }))?.planId ?? null;
    },
    /** The active plan with its fleet file, or null before the first deployment. */
    async applied() {
      const row = await client.fleetHead.findUnique({ where: { id: 1 }, include: { plan: true } });
      return row?.plan ? planFromRow(row.plan) : null;
    },
  };
}

type Applied = DeploymentRow | { refusal: Refusal };

export function intentWrites(client: Client) {
  return {
    ...intentReads(client),
    /**
     * Locks the head and returns each node's next generation without storing it. It exceeds both the desired and the applied
     * generation, because a restored database is behind the nodes. Call it before signing, in the same `change` as `apply`.
     */
    async nextGenerations(nodes: string[]): Promise<Record<string, number>> {
      await lockHead(client);
      // Lock rows in the same order as telemetry writes, to avoid deadlocks.
      const rows = await client.$queryRaw<Pick<Node, "name" | "desiredGeneration" | "appliedGeneration">[]>`
        select "name", "desiredGeneration", "appliedGeneration" from "Node" where "name" = any(${nodes}::text[])
        order by "name" for no key update`;
      return Object.fromEntries(
        rows.map((row) => [row.name, Math.max(row.desiredGeneration, row.appliedGeneration) + 1]),
      );
    },
    /**
     * Compare-and-set on the head, then replaces the claims on nodes and addresses, sets desired generations and inserts the deployment.
     * Conflicting claims (R1, R4 to R7) throw `RefusedByDatabase`, which rolls back the whole `change`. Returns `B-stale-plan` if
     * the head has moved, and `B-unknown-node` for a node that is not enrolled.
     */
    async apply(input: ApplyInput): Promise<Applied> {
      if ((await lockHead(client)) !== input.parentHash) return { refusal: stalePlan(input.planId) };
      const refusal = await replaceClaims(client, input.plan);
      if (refusal) return { refusal };
      const { planId, planHash } = input;
      await client.fleetHead.update({ where: { id: 1 }, data: { planId, planHash } });
      return insertDeployment(client, input);
    },
    /** Stores new bundles for the active plan. Returns `B-stale-plan` if the head is not at `planHash`. */
    async reissue(input: ReissueInput): Promise<Applied> {
      if ((await lockHead(client)) !== input.planHash) return { refusal: stalePlan(input.planId) };
      return insertDeployment(client, input);
    },
  };
}

/** Returns the hash of the active plan. A concurrent deployment waits here and then sees the first one's result. */
export async function lockHead(client: Client): Promise<string | null> {
  const rows = await client.$queryRaw<{ planHash: string | null }[]>`
    select "planHash" from "FleetHead" where "id" = 1 for update`;
  return rows[0]?.planHash ?? null;
}

async function insertDeployment(client: Client, input: ReissueInput): Promise<DeploymentRow> {
  const at = toDate(input.at);
  const names = input.nodes.map(({ node }) => node);
  const generations = input.nodes.map(({ generation }) => generation);
  await client.$executeRaw`
    update "Node" as node set "desiredGeneration" = made.generation
    from unnest(${names}::text[], ${generations}::int[]) as made(name, generation) where node."name" = made.name`;
  const { deploymentId, planId, planHash, by, followUps = [] } = input;
  const data = { id: deploymentId, planId, planHash, by, state: "running" as const, startedAt: at };
  const { summary = null, comment = null, rollbackOf = null } = input;
  const row = await client.deployment.create({
    data: { ...data, followUps: [...followUps], summary, comment, rollbackOf },
  });
  // With `createMany`, the bundles of 1,000 nodes block the process for half a second.
  await client.$executeRaw`
    insert into "DeploymentNode" ("deploymentId", "node", "generation", "envelope", "state", "updatedAt")
    select ${deploymentId}, "node", "generation", "envelope", 'waiting', to_timestamp(${input.at}::float8 / 1000)
    from json_to_recordset(${toJsonText(input.nodes)}::json) as made("node" text, "generation" int, "envelope" jsonb)`;
  const nodes = input.nodes.map((bundle) => ({ ...bundle, state: "waiting" as const, refusal: null }));
  return {
    ...deploymentFromRow({ ...row, nodes: [] }),
    nodes: nodes.sort((a, b) => (a.node < b.node ? -1 : 1)),
  };
}

/** Replaces all claims, so that the constraints check the plan as a whole. */
async function replaceClaims(client: Client, plan: Plan): Promise<Refusal | null> {
  const nodes = nodeClaims(plan);
  const enrolled = await client.node.findMany({ where: { revokedAt: null }, select: { name: true } });
  const names = new Set(enrolled.map(({ name }) => name));
  const missing = nodes.find(({ node }) => !names.has(node));
  if (missing) return unknownNode(missing.node);
  await client.nodeClaim.deleteMany();
  await client.addressClaim.deleteMany();
  await client.nodeClaim.createMany({ data: nodes });
  const addresses = addressClaims(plan);
  try {
    await client.addressClaim.createMany({ data: addresses.map(({ address, use }) => ({ address, use })) });
  } catch (error) {
    const refusal = isExclusionViolation(error) && addressConflict(addresses);
    throw refusal ? new RefusedByDatabase(refusal) : error;
  }
  return null;
}
