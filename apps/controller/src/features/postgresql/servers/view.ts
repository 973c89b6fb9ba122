/** A database as the API shows it. */
import type { DatabaseServer, DatabaseView } from "@bulkhead/api";
import { serverLogName } from "@bulkhead/core/fields";
import {
  addressesOfDatabase,
  connectionUri,
  type Database,
  followersOf,
  type InstanceView,
  sourceName,
} from "@bulkhead/core/mscs";
import { observe } from "../catalog.ts";
import type { PostgresqlContext } from "../context.ts";

/** However many people watch a database, its servers are asked at most this often. */
const maxAgeMs = 2_000;
/** A node that has lost power looks connected for a while. */
const patienceMs = 3_000;

export async function databaseView(
  sources: Pick<PostgresqlContext, "live" | "clock" | "readings" | "isTlsDeployed">,
  database: Database,
): Promise<DatabaseView> {
  const { readings, clock } = sources;
  const { pair, group, resource } = database;
  await new Promise<void>((resolve) => {
    const cancel = clock.after(patienceMs, resolve);
    void readings.read(database, maxAgeMs).then(cancel).then(resolve);
  });
  const live = observe(sources, database);
  const followers = live ? followersOf(live.group) : [];
  const servers = readings.servers(database).map(({ node, status, readAt, error }): DatabaseServer => {
    const reported = live?.instances.find((one) => one.node === node && one.state === "online")?.role;
    const isPrimary = status ? status.isPrimary : reported === "primary";
    const standby = followers.some((one) => one.node === node) ? "follower" : "replica";
    return { node, role: isPrimary ? "primary" : status || reported ? standby : null, status, readAt, error };
  });
  const running = readings.running(database);
  const names = running[0]?.status.databases ?? [];
  const verifies =
    running.every(({ status }) => status.hasFleetCertificate) && sources.isTlsDeployed(database);
  return {
    cluster: pair.cluster,
    group: group.name,
    resource: resource.name,
    port: resource.port,
    addresses: addressesOfDatabase(database),
    servers: servers.sort((a, b) => Number(b.role === "primary") - Number(a.role === "primary")),
    connections: names
      // An application's database is the one that people want to copy.
      .filter(({ name }) => name !== "postgres" || names.length === 1)
      .map(({ name, owner }) => ({ database: name, user: owner }))
      .map((login) => ({ ...login, uri: connectionUri(database, login, { verifies }) })),
    transactionsPerSecond: readings.transactionsPerSecond(database),
    logName: serverLogName(group.name, resource.name),
    following: followingOf(database, followers),
  };
}

/** The state is that of the worse node, and so is the lag. */
function followingOf({ resource }: Database, followers: readonly InstanceView[]): DatabaseView["following"] {
  const state = (["interrupted", "copying", "streaming"] as const).find((worst) =>
    followers.some(({ following }) => following === worst),
  );
  if (!resource.follow || !state) return null;
  const lags = followers.flatMap(({ lagBytes }) => lagBytes ?? []);
  const lagBytes = state === "streaming" && lags.length > 0 ? Math.max(...lags) : null;
  return { source: sourceName(resource.follow), state, lagBytes };
}
