/** Enrolled machines, their tokens and their telemetry. */
import type { Refusal } from "@bulkhead/core/fleet";
import { type Client, toDate, toJsonText, toMs, toMsOrNull } from "../client.ts";
import type { Node } from "../generated/client.ts";
import { type EnrolInput, enrolNode } from "./enrol.ts";
import { lockHead } from "./intent.ts";
import { type Issuer, voidEnrolmentTokens } from "./one-time-credentials.ts";
import { nodeInUse, unknownNode } from "./refusals.ts";

/** Each is a signature to check when a stranger knocks. */
const formerMax = 20;

export interface NodeRow {
  name: string;
  machineId: string;
  /** SPKI, base64 DER. */
  signingKey: string;
  sealingKey: string;
  enrolledAt: number;
  /** A revoked node may not connect; its name and machine are free to enrol again. */
  revokedAt: number | null;
  lastSeenAt: number | null;
  /** The last `InventoryReport`, or null. */
  inventory: unknown;
  desiredGeneration: number;
  appliedGeneration: number;
  lastRefusal: Refusal | null;
}

/** What a node has told of itself; what is absent stays as it is. */
export interface NodeTold {
  name: string;
  seenAt?: number;
  inventory?: unknown;
  /** Its answer to a bundle. A refusal leaves `appliedGeneration` as it is, and nothing lowers that. */
  applied?: { generation: number; refusal: Refusal | null };
}

export function nodeReads(client: Client) {
  return {
    async get(name: string) {
      const row = await client.node.findUnique({ where: { name } });
      return row && fromRow(row);
    },
    /** By name, without revoked ones. */
    async list() {
      const rows = await client.node.findMany({ where: { revokedAt: null }, orderBy: { name: "asc" } });
      return rows.map(fromRow);
    },
    /** Machines that had the name before, replaced by another one or by themselves with new keys. Newest first. */
    async former(name: string) {
      const orderBy = { endedAt: "desc" } as const;
      const rows = await client.formerMachine.findMany({ where: { node: name }, orderBy, take: formerMax });
      return rows.map(({ endedAt, ...row }) => ({ ...row, endedAt: toMs(endedAt) }));
    },
  };
}

interface NewToken extends Issuer {
  tokenHash: string;
  node: string;
  issuedAt: number;
  expiresAt: number;
  /** Machine ID whose place the token gives away. */
  replaces?: string;
  /** Also while that machine reports. */
  replacesRunning?: boolean;
}

export function nodeWrites(client: Client) {
  return {
    ...nodeReads(client),
    /**
     * Takes a valid enrolment token and makes (or renews) the node; `replaced`: the other machine that had the name. Refusals:
     * unknown, used, expired or voided token; a machine that already has another name (R2); a name that belongs to another
     * machine, unless the token gives its place away. A refusal does not use the token up.
     */
    async enrol(input: EnrolInput) {
      const result = await enrolNode(client, input);
      return "refusal" in result ? result : { node: fromRow(result.row), replaced: result.replaced };
    },
    /** Revokes the node and the open enrolment tokens for its name. Refused while the applied intent names it. */
    revoke: (name: string, at: number) => revoke(client, name, at),
    async createToken({ issuedAt, expiresAt, ...token }: NewToken) {
      const times = { issuedAt: toDate(issuedAt), expiresAt: toDate(expiresAt) };
      await client.enrolmentToken.create({ data: { ...token, ...times } });
    },
  };
}

/** Not a change of the fleet, therefore not audited and not in `Tx`. */
export function nodeTelemetry(client: Client) {
  return {
    /** In one statement; of a node that is there more than once the last word counts. */
    async write(told: readonly NodeTold[]) {
      const rows = toJsonText(lastWords(told));
      // Always in the same order: else two that change many nodes could wait for each other.
      await client.$executeRaw`
        with told as (
          select told.* from jsonb_to_recordset(${rows}::jsonb) as told(
            "name" text, "seenAt" float8, "inventory" jsonb, "isAnswer" boolean, "refusal" jsonb, "accepted" int)
          join "Node" as node using ("name") order by "name" for no key update of node
        )
        update "Node" as node set
          "lastSeenAt" = coalesce(to_timestamp(told."seenAt" / 1000), node."lastSeenAt"),
          "inventory" = coalesce(told."inventory", node."inventory"),
          "lastRefusal" = case when told."isAnswer" then told."refusal" else node."lastRefusal" end,
          "appliedGeneration" = greatest(node."appliedGeneration", told."accepted")
        from told where node."name" = told."name"`;
    },
  };
}

/** One row for each node: a statement changes a row once. */
function lastWords(told: readonly NodeTold[]): object[] {
  const rows = new Map<string, { name: string; accepted: number }>();
  for (const { name, applied, ...rest } of told) {
    const before = rows.get(name);
    const accepted = Math.max(before?.accepted ?? 0, applied?.refusal === null ? applied.generation : 0);
    const answer = applied ? { isAnswer: true, refusal: applied.refusal } : {};
    rows.set(name, { ...before, ...rest, ...answer, name, accepted });
  }
  return [...rows.values()];
}

function fromRow(row: Node): NodeRow {
  return {
    ...row,
    enrolledAt: toMs(row.enrolledAt),
    revokedAt: toMsOrNull(row.revokedAt),
    lastSeenAt: toMsOrNull(row.lastSeenAt),
    lastRefusal: row.lastRefusal as Refusal | null,
  };
}

async function revoke(client: Client, name: string, at: number): Promise<Refusal | null> {
  await lockHead(client);
  const node = await client.node.findUnique({ where: { name }, include: { claims: true } });
  if (!node || node.revokedAt)
    return (await voidEnrolmentTokens(client, { node: name }, at)) > 0 ? null : unknownNode(name);
  if (node.claims[0]) return nodeInUse(name, node.claims[0].place);
  await client.node.update({ where: { name }, data: { revokedAt: toDate(at) } });
  await voidEnrolmentTokens(client, { node: name }, at);
  return null;
}
