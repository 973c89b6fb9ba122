/** B-database: has both nodes' PostgreSQL check what a plan changes in a database's settings, clients and source. */

import { createRefusal, isSameJson, type Refusal, type RefusalText, render } from "@bulkhead/core/fleet";
import {
  type Database,
  type DeclaredChange,
  databaseIn,
  databaseObjects,
  declaredChanges,
  type MscsPolicy,
  type Source,
} from "@bulkhead/core/mscs";
import { hostLockouts } from "@bulkhead/core/mscs/database-agent";
import { type Plan, withoutEmptyGroups } from "@bulkhead/core/plan";
import { type Finding, readFinding } from "@bulkhead/core/problems";
import { secretMasker } from "@bulkhead/core/secrets";
import { mscsPairs } from "../../../base/plan-clusters.ts";
import { askDatabase } from "../../nodes/ask-database.ts";
import { observe } from "../catalog.ts";
import type { PostgresqlContext } from "../context.ts";
import { say } from "../messages.ts";
import { applicationHosts, networksOf } from "./application-hosts.ts";

/** A node creates and starts a scratch server, and may connect to the source. */
const timeoutMs = 50_000;

export async function checkDatabases(context: PostgresqlContext, plan: Plan): Promise<Refusal[]> {
  const deployed = mscsPairs(context.fleetCache.applied?.plan);
  const checks = mscsPairs(plan).flatMap((pair) => {
    const before = deployed.find(({ cluster }) => cluster === pair.cluster);
    return declaredChanges(before, pair).map((change) => checkChange(context, { plan, pair }, change));
  });
  return (await Promise.all(checks)).flat();
}

async function checkChange(
  context: PostgresqlContext,
  { plan, pair }: { plan: Plan; pair: MscsPolicy },
  change: DeclaredChange,
): Promise<Refusal[]> {
  const database = databaseIn(pair, change);
  const source = hasNewSource(change, Boolean(observe(context, database)?.primary)) && change.resource.follow;
  if (!source && change.names.length === 0 && isSameJson(change.before?.clients ?? [], change.clients))
    return [];
  const password = source ? context.namedSecrets.resolve(source.password) : undefined;
  const policy = withoutEmptyGroups(source ? pair : withoutSources(pair));
  const request = { ask: "check", ...database.target, policy } as const;
  const answers = await Promise.all(
    pair.nodes.map(async ({ node }) => ({
      node,
      answer: await askDatabase(context, { node, timeoutMs, password }, request),
    })),
  );
  const masked = (text: string): string => (password ? secretMasker([password])(text, "bulkhead") : text);
  const refusal = (severity: Finding["severity"], text: RefusalText): Refusal => ({
    ...createRefusal("B-database", databaseObjects(database), text),
    severity,
  });
  const findings = answers.flatMap(({ node, answer }) =>
    answer.ok ? answer.value.findings.map((finding) => ({ node, finding: readFinding(finding) })) : [],
  );
  // Both nodes usually find the same.
  const merged = [...Map.groupBy(findings, ({ finding }) => JSON.stringify(finding)).values()].flatMap(
    (same) =>
      same.slice(0, 1).map(({ finding: { severity, message, fix } }) => {
        const nodes = same.map(({ node }) => node);
        const text = { message: masked(message), fix: masked(fix) };
        return refusal(severity, render(say("finding", database.id, nodes, text)));
      }),
  );
  const unchecked = answers.flatMap(({ node, answer }) =>
    answer.ok ? [] : refusal("warn", render(say("unchecked", database.id, node, answer.message))),
  );
  const lockedOut = (await lockedOutHosts(context, { plan, database }, change)).map((finding) =>
    refusal(finding.severity, render(say("locked-out", database.id, finding))),
  );
  return [...merged, ...lockedOut, ...unchecked];
}

async function lockedOutHosts(
  context: PostgresqlContext,
  { plan, database }: { plan: Plan; database: Database },
  { before, clients }: DeclaredChange,
): Promise<Finding[]> {
  if (!before || isSameJson(before.clients, clients)) return [];
  await context.readings.read(database);
  const lines = { planned: clients, applied: before.clients };
  return hostLockouts(lines, applicationHosts(context, plan, database), networksOf(context, database));
}

/** A source that is down, as it is after a cutover, must not block other changes, a new value of its password, or what the admin accepts. */
function hasNewSource({ before, resource: { follow } }: DeclaredChange, hasPrimary: boolean): boolean {
  const old = before?.resource.follow;
  if (!follow || !old) return Boolean(follow);
  const connectionOf = ({ willReindex: _reindex, leaveBehind: _left, ...connection }: Source): object =>
    connection;
  return !isSameJson(
    connectionOf(hasPrimary ? { ...old, password: follow.password } : old),
    connectionOf(follow),
  );
}

function withoutSources(pair: MscsPolicy): MscsPolicy {
  const groups = pair.groups.map((group) => ({
    ...group,
    resources: group.resources.map((resource) => {
      if (resource.type !== "replicatedPostgresql") return resource;
      const { follow: _source, ...rest } = resource;
      return rest;
    }),
  }));
  return { ...pair, groups };
}
