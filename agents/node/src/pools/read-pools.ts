/** Reads PgBouncer's databases, settings and open transactions. */
import { lookup } from "node:dns/promises";
import { readFileSync } from "node:fs";
import { canonicalAddress, escapeControls } from "@bulkhead/core/fleet";
import type { PoolReport } from "@bulkhead/core/pools";
import type { ConsoleQuery } from "@bulkhead/net/pgbouncer-console";

export type Database = PoolReport["databases"][number] & { address: string; port: number; minSize: number };

export async function readSetting(query: ConsoleQuery, name: string): Promise<string> {
  return String((await query("SHOW CONFIG")).find(({ key }) => key === name)?.["value"]);
}

/** A wildcard entry has a row for each database that a client has used. */
export async function readDatabases(query: ConsoleQuery, addresses: readonly string[]): Promise<Database[]> {
  const usualMode = await readSetting(query, "pool_mode");
  const pools = await query("SHOW POOLS");
  const found = (await query("SHOW DATABASES")).map(async (row): Promise<Database[]> => {
    const hosts = String(row["host"] ?? "").split(",");
    const address = (await Promise.all(hosts.map(addressesOf))).flat().find((one) => addresses.includes(one));
    if (address === undefined) return [];
    // A user's mode overrides that of the database.
    const own = pools.filter(({ database }) => database === row["name"]);
    const isSession = (own.length > 0 ? own : [row]).some(
      (one) => (one["pool_mode"] ?? usualMode) === "session",
    );
    const state = row["paused"] ? "held" : isSession ? "session-mode" : "pausable";
    return [
      {
        name: String(row["name"]),
        state,
        address,
        port: Number(row["port"]),
        minSize: Number(row["min_pool_size"]),
      },
    ];
  });
  return (await Promise.all(found)).flat();
}

/** Only the settings file shows a wildcard entry that no client uses. */
export async function hasWildcard(query: ConsoleQuery, addresses: readonly string[]): Promise<boolean> {
  const settings = readIfPossible(await readSetting(query, "conffile"));
  const hosts = /^\s*\*\s*=(?:.*\s)?host\s*=\s*'?([^\s']+)/m.exec(settings)?.[1]?.split(",") ?? [];
  return (await Promise.all(hosts.map(addressesOf))).flat().some((one) => addresses.includes(one));
}

/** The most sockets that listen on one address with PgBouncer's port. */
export async function countProcesses(query: ConsoleQuery): Promise<number> {
  const port = Number(await readSetting(query, "listen_port"))
    .toString(16)
    .toUpperCase()
    .padStart(4, "0");
  const table = ["tcp", "tcp6"].map((name) => readIfPossible(`/proc/net/${name}`)).join("");
  const addresses = [...table.matchAll(new RegExp(` (\\w+):${port} \\w+:0000 0A `, "g"))].map(
    ([, address]) => address,
  );
  return Math.max(1, ...addresses.map((address) => addresses.filter((other) => other === address).length));
}

function readIfPossible(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}

async function addressesOf(host: string): Promise<string[]> {
  if (/^($|[/@])/.test(host)) return [];
  const found = await lookup(host, { all: true }).catch(() => []);
  return found.flatMap(({ address }) => canonicalAddress(address) ?? []);
}

/** The server connections of the pools that are not in session mode. */
export async function readSharedServers(
  query: ConsoleQuery,
  databases: readonly Database[],
): Promise<NonNullable<PoolReport["sharedServers"]>> {
  const keyOf = ({ database, user }: Record<string, unknown>): string => JSON.stringify([database, user]);
  const shared = new Set(
    (await query("SHOW POOLS")).filter((pool) => pool["pool_mode"] !== "session").map(keyOf),
  );
  return (await query("SHOW SERVERS"))
    .filter(
      (server) => shared.has(keyOf(server)) && databases.some(({ name }) => name === server["database"]),
    )
    .flatMap(({ database, addr, remote_pid: pid }) => {
      const address = canonicalAddress(String(addr));
      return address && Number(pid) > 0 ? { database: String(database), address, pid: Number(pid) } : [];
    })
    .slice(0, 1_000);
}

/** In transaction mode, a client is linked to a server for exactly one transaction. */
export async function readTransactions(
  query: ConsoleQuery,
  databases: readonly string[],
): Promise<{ backend: string; text: string }[]> {
  const servers = await query("SHOW SERVERS");
  const clients = new Map((await query("SHOW CLIENTS")).map((client) => [client["ptr"], client]));
  return servers
    .filter(({ database, link }) => link && databases.includes(String(database)))
    .slice(0, 100)
    .map(({ user, database, link, remote_pid: pid }) => {
      const application = clients.get(link)?.["application_name"];
      const text = `backend ${pid} of user ${user} in ${database}${application ? `, application ${application}` : ""}`;
      return { backend: `${database} ${pid}`, text: escapeControls(text).slice(0, 200) };
    });
}
