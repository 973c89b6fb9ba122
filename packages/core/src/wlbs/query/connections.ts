/**
 * Groups this host's connections by port rule and bucket, so that drains know what to wait for.
 */
import type { Connection } from "../data-plane-backend.ts";
import { bucketOf, type Client, clientOf, connectionKey } from "../hash/bucket.ts";
import { keepsSessions } from "../policy.ts";
import type { RuleConnections } from "../state/events.ts";
import { LISTED_MAX } from "../state/holdings.ts";
import { type DataPlane, MARK, type PlaneRule } from "../types.ts";
import { ruleFor } from "./match.ts";

/** The part of a plane that maps connections to rules and buckets. */
export interface ConnectionClassifier {
  generation: number;
  /** Canonical addresses. */
  vips: string[];
  /** `marks` is null for a blocked rule. */
  rules: (Omit<PlaneRule, "sticky" | "sessions"> & { marks: Uint8Array | null })[];
  hashSeed: number;
  isDefaultHost: boolean;
}

/** Omits the sticky and session clients, which can number in the thousands. */
export function classifierOf(plane: DataPlane): ConnectionClassifier {
  const { generation, vips, rules, tables, hashSeed } = plane;
  return {
    generation,
    vips: vips.map(({ address }) => address),
    rules: rules.map(({ sticky: _sticky, sessions: _sessions, ...rule }) => ({
      ...rule,
      marks: tables[rule.table ?? -1]?.marks ?? null,
    })),
    hashSeed,
    isDefaultHost: plane.unruled === "owned",
  };
}

/** Whether the connection's packets are for this host to answer or reset. */
export function ownsConnection(
  { rules, hashSeed, isDefaultHost }: ConnectionClassifier,
  connection: Connection,
): boolean {
  const match = ruleFor(rules, { protocol: "tcp", vip: connection.vip, port: connection.localPort });
  if (!match) return isDefaultHost;
  return match.rule.marks?.[bucketOf(match.affinity, connection, hashSeed)] === MARK.owned;
}

export interface ClassifiedConnections {
  /** The total, including connections that match no rule. */
  open: number;
  /** One row per rule, in the order of the plane. */
  rules: RuleConnections[];
  /** The keys of the connections outside this host's own buckets. Absent if there are too many to announce. */
  kept?: number[];
}

export function classifyConnections(
  { rules, hashSeed, isDefaultHost }: ConnectionClassifier,
  connections: readonly Connection[],
): ClassifiedConnections {
  const rows = new Map(
    rules.map(({ name }) => [
      name,
      { open: 0, buckets: new Set<number>(), moved: [] as NonNullable<RuleConnections["moved"]> },
    ]),
  );
  const kept = new Set<number>();
  const keep = (rule: ConnectionClassifier["rules"][number] | null, client: Client): void => {
    if (kept.size <= LISTED_MAX) kept.add(connectionKey(rule, client, hashSeed));
  };
  for (const { vip, localPort, address, port } of connections) {
    const match = ruleFor(rules, { protocol: "tcp", vip, port: localPort });
    const row = match && rows.get(match.rule.name);
    if (!match && !isDefaultHost) keep(null, { address, port });
    if (!match || !row) continue;
    const bucket = bucketOf(match.affinity, { address, port }, hashSeed);
    row.open += 1;
    row.buckets.add(bucket);
    if (!match.rule.marks || match.rule.marks[bucket] === MARK.owned) continue;
    keep(match.rule, { address, port });
    if (keepsSessions(match.rule)) {
      const id = `${address} ${port} ${vip} ${localPort}`;
      row.moved.push({ client: clientOf(match.affinity, address), bucket, id });
    }
  }
  return {
    open: connections.length,
    ...(kept.size <= LISTED_MAX && { kept: [...kept] }),
    rules: [...rows].map(([name, { open, buckets, moved }]) => ({
      name,
      open,
      buckets: [...buckets].sort((a, b) => a - b),
      ...(moved.length > 0 ? { moved } : {}),
    })),
  };
}
