/** Finds the front hosts whose application uses a database, and the logins that they need. */
import { type Cidr, inSubnet, serviceId } from "@bulkhead/core/fleet";
import type { Database } from "@bulkhead/core/mscs";
import type { ApplicationHost } from "@bulkhead/core/mscs/database-agent";
import { linksIn, type Plan } from "@bulkhead/core/plan";
import { connectionSecretName, secretNameOf, secretsUsedBy } from "@bulkhead/core/secrets";
import type { WlbsPolicy } from "@bulkhead/core/wlbs";
import { wlbsClusters } from "../../../base/plan-clusters.ts";
import { lastInventory } from "../../../base/reports/last-inventory.ts";
import type { PostgresqlContext } from "../context.ts";

type Sources = Pick<PostgresqlContext, "fleetCache" | "live" | "readings">;

function addressesOn({ fleetCache, live }: Sources, node: string): Cidr[] {
  const row = fleetCache.node(node);
  return (row && lastInventory(row, live)?.addresses) ?? [];
}

/** What `samenet` means to the database's nodes. */
export const networksOf = (sources: Sources, { nodes }: Database): Cidr[] =>
  nodes.flatMap((node) => addressesOn(sources, node));

/** A host that shares a network with the database connects from its address there. */
function hostAddresses(sources: Sources, database: Database, { hosts, vips }: WlbsPolicy): string[] {
  const networks = networksOf(sources, database).filter((one) =>
    database.pair.nodes.some(({ address }) => inSubnet(address, one)),
  );
  const virtual = new Set(vips.map(({ address }) => address));
  return hosts.map(({ node, dedicatedIp }) => {
    const own = [dedicatedIp, ...addressesOn(sources, node).map(({ address }) => address)].filter(
      (one) => !virtual.has(one),
    );
    return own.find((one) => networks.some((network) => inSubnet(one, network))) ?? dedicatedIp;
  });
}

/** The clusters with a service that `uses` the database. */
function clustersUsing(plan: Plan, { id }: Database): WlbsPolicy[] {
  const links = linksIn(plan.intent);
  return wlbsClusters(plan).filter(({ cluster, rules, workers = [] }) =>
    [...rules, ...workers].some(({ name }) => links.get(serviceId(cluster, name))?.includes(id)),
  );
}

/** The hosts that a new user will probably log in from: those that use the database, or else all. */
export function webHostAddresses(sources: Sources, database: Database): string[] {
  const plan = sources.fleetCache.applied?.plan;
  const using = plan ? clustersUsing(plan, database) : [];
  return (using.length > 0 ? using : wlbsClusters(plan)).flatMap((policy) =>
    hostAddresses(sources, database, policy),
  );
}

/** A cluster with a connection string from Bulkhead needs that login. With only `uses`, it needs that of some database's owner. */
export function applicationHosts(sources: Sources, plan: Plan, database: Database): ApplicationHost[] {
  const owners = (sources.readings.running(database)[0]?.status.databases ?? [])
    .filter(({ name }) => name !== "postgres")
    .map(({ name, owner }) => ({ database: name, user: owner }));
  const using = clustersUsing(plan, database).map(({ cluster }) => cluster);
  return wlbsClusters(plan).flatMap((policy) => {
    const secrets = secretsUsedBy(policy).map(secretNameOf);
    const given = owners.filter(({ database: name }) =>
      secrets.includes(connectionSecretName(database.pair.cluster, database.group.name, name)),
    );
    const needs =
      given.length > 0 ? given.map((login) => [login]) : using.includes(policy.cluster) ? [owners] : [];
    return needs.flatMap((logins) =>
      hostAddresses(sources, database, policy).map((address) => ({ address, logins })),
    );
  });
}
