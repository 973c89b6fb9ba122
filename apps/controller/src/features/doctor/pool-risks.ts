/** Compares the PgBouncer processes of a cluster or pair with what their connections hold on the primaries. */
import { poolRisks, type Risk, type ServerSessions } from "@bulkhead/core/doctor";
import { poolAddresses } from "@bulkhead/core/pools";
import type { Place } from "@bulkhead/core/problems";
import { askDatabase } from "../nodes/ask-database.ts";
import { deployedDatabases, observe } from "../postgresql/catalog.ts";
import type { Sources } from "./sources.ts";

const timeoutMs = 10_000;

export async function inspectPools(sources: Sources, place: Place): Promise<Risk[]> {
  const { hub } = sources.nodes;
  // An offline machine has an entry of its own.
  const answers = (await sources.pools.inspect(place.name)).filter(({ pooler }) => hub.isOnline(pooler.node));
  const used = new Set(
    answers.flatMap(({ report }) => report?.sharedServers ?? []).map(({ address }) => address),
  );
  const servers = deployedDatabases(sources.fleetCache).map(async (database): Promise<ServerSessions[]> => {
    const addresses = poolAddresses([database.group]);
    const node = addresses.some((address) => used.has(address)) ? observe(sources, database)?.primary : null;
    if (!node) return [];
    const request = { ask: "sessionState", ...database.target } as const;
    // Without an answer, the general note about transaction pooling remains.
    const answer = await askDatabase({ ...sources, hub }, { node, timeoutMs }, request);
    return answer.ok ? [{ ...answer.value, addresses }] : [];
  });
  return poolRisks(place, answers, (await Promise.all(servers)).flat());
}
