/** Finds the PgBouncer processes between a pair's groups and the services that use them. */
import { canonicalAddress, getOwn, type PoolSettings, poolSettingsOf } from "../fleet/index.ts";
import { groupAddresses, type MscsGroup } from "../mscs/index.ts";
import { linksIn, type Plan, pairsOf, servicesIn } from "../plan/index.ts";

export interface Pooler {
  node: string;
  /** The cluster or pair of the node. */
  cluster: string;
  socket: string | null;
  addresses: string[];
  settings: PoolSettings;
}

/** If several services name the same process, the settings of the first one apply. */
export function poolersOf({ intent, policies }: Plan, isWanted: (group: string) => boolean): Pooler[] {
  const pooled = servicesIn(intent).filter(({ pgbouncer }) => pgbouncer);
  if (pooled.length === 0) return [];
  const links = linksIn(intent);
  const groups = new Map(
    [...pairsOf(policies)].flatMap(([pair, policy]) =>
      policy.groups.map((group) => [`${pair}/${group.name}`, group]),
    ),
  );
  const found = new Map<string, Pooler>();
  for (const { id, cluster, pgbouncer = true } of pooled) {
    const used = (links.get(id) ?? [])
      .filter(isWanted)
      .flatMap((name) => groups.get(name) ?? [])
      .filter(mayRunPostgres);
    const addresses = poolAddresses(used);
    const settings = poolSettingsOf(pgbouncer);
    const nodes =
      getOwn(intent.mscs, cluster)?.nodes ?? Object.keys(getOwn(intent.wlbs, cluster)?.hosts ?? {});
    const processes = nodes.flatMap((node) =>
      (settings.sockets ?? [null]).map((socket) => ({ node, socket })),
    );
    for (const { node, socket } of processes) {
      const key = `${node} ${socket}`;
      const first = found.get(key) ?? { node, cluster, socket, settings, addresses };
      found.set(key, { ...first, addresses: [...new Set([...first.addresses, ...addresses])] });
    }
  }
  return [...found.values()].filter(({ addresses }) => addresses.length > 0);
}

/** The groups' addresses, in the form in which machines report them. */
export function poolAddresses(groups: readonly MscsGroup[]): string[] {
  return groupAddresses(groups).flatMap((text) => canonicalAddress(text.replace(/\/.*/, "")) ?? []);
}

/** All pools wait for the slowest, so no service may give its transactions so long that another one's pause expires. */
export function withCommonTimes(poolers: readonly Pooler[]): Pooler[] {
  const [shortest] = poolers.map(({ settings }) => settings).toSorted((a, b) => a.maxPauseS - b.maxPauseS);
  return poolers.map((pooler) =>
    shortest && pooler.settings.finishS >= shortest.maxPauseS
      ? { ...pooler, settings: { ...pooler.settings, finishS: shortest.finishS } }
      : pooler,
  );
}

/** A service can also use a queue or a share, for which no process has a pool. */
function mayRunPostgres({ resources }: MscsGroup): boolean {
  return resources.some(({ type }) =>
    ["postgresql", "replicatedPostgresql", "ocf", "genericService"].includes(type),
  );
}
