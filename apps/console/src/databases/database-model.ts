/** Finds a service's database, and words its status. */
import type { DatabaseView } from "@bulkhead/api";
import type { MscsCluster } from "@bulkhead/api/conditions";
import { serverLogName } from "@bulkhead/core/fields";
import { bytes, count, duration, percent, rate } from "@bulkhead/core/format";
import type { DatabaseStatus, ReplicatedResource } from "@bulkhead/core/mscs";
import type { Service } from "@bulkhead/core/services";
import type { StateRole } from "@bulkhead/ui/state.tsx";
import { groupPolicy } from "../mscs/groups/start-order.ts";

/** The group's replicated PostgreSQL, as deployed. */
export function databaseOf(pair: MscsCluster | undefined, group: string): ReplicatedResource | undefined {
  return pair && groupPolicy(pair, group)?.resources.find((one) => one.type === "replicatedPostgresql");
}

/** The target of Logs: the log of the group's PostgreSQL, or else that of the service's first unit. */
export function logNameOf(
  pair: MscsCluster | undefined,
  { name, units }: Pick<Service, "name" | "units">,
): string | undefined {
  const resources = (pair && groupPolicy(pair, name)?.resources) ?? [];
  const server = resources.find(({ type }) => type === "replicatedPostgresql" || type === "postgresql");
  return server ? serverLogName(name, server.name) : units?.at(-1);
}

/** A replica's connections and transactions are not those of the clients, so its status is never used. */
export function statusOf({ servers }: DatabaseView): DatabaseStatus | null {
  return (
    servers.find(({ role, status }) => (role === "primary" || role === "follower") && status)?.status ?? null
  );
}

export function databaseFacts(view: DatabaseView): { term: string; value: string }[] {
  const status = statusOf(view);
  if (status === null) return [];
  const { databases, disk, connections, connectionLimit, oldestTransaction: oldest } = status;
  const size = bytes(databases.reduce((sum, one) => sum + (one.bytes ?? 0), 0));
  const unread = databases.filter((one) => one.bytes === null).length;
  const used = percent(disk.bytes - disk.freeBytes, disk.bytes);
  return [
    { term: "Size", value: unread === 0 ? size : unread < databases.length ? `at least ${size}` : "unknown" },
    { term: "Data disk", value: `${used} used, ${bytes(disk.freeBytes)} free` },
    { term: "Connections", value: `${count(connections)} of ${count(connectionLimit)}` },
    { term: "Transactions per second", value: rate(view.transactionsPerSecond) },
    {
      term: "Oldest transaction",
      value: oldest ? `${duration(oldest.seconds * 1000)}, by ${oldest.user} in ${oldest.database}` : "none",
    },
  ];
}

type Following = NonNullable<DatabaseView["following"]>;

export const followingLabels: Record<Following["state"], { role: StateRole; word: string }> = {
  copying: { role: "active", word: "Copying" },
  streaming: { role: "ok", word: "Following" },
  interrupted: { role: "warn", word: "Not receiving WAL" },
};

/** A follower that is not streaming can be any distance behind. */
export function followingLag({ state, lagBytes }: Following): string {
  if (state !== "streaming" || lagBytes === null) return "unknown";
  return lagBytes === 0 ? "none" : bytes(lagBytes);
}
