/** Pauses PgBouncer around planned work, and reconnects it after any other outage. See docs/guides/pgbouncer.md. */
import type { MscsSnapshot } from "@bulkhead/api";
import { type PoolAnswer, type Pooler, poolersOf } from "@bulkhead/core/pools";
import { isServed, serviceId } from "@bulkhead/core/services";
import type { Base, Feature } from "../../base/feature.ts";
import type { NodesFeature } from "../nodes/feature.ts";
import type { ServicesFeature } from "../services/feature.ts";
import { type Operation, PausedOperation } from "./paused-operation.ts";
import { PoolNotes } from "./pool-notes.ts";
import { PoolSessions } from "./pool-sessions.ts";

type Act = MscsSnapshot["acts"][number];

/** A pair's report lists only its latest operations. */
const notesMax = 1_000;

export interface PoolsFeature extends Feature {
  /** Whether a PgBouncer connects to a group of this pair. */
  hasPools(pair: string): boolean;
  /** Call it right after the command is sent. */
  accompany(pair: string, operation: Omit<Operation, "notes" | "poolersOf" | "setWaiting">): PausedOperation;
  /** The operation with the names of other clusters' machines and transactions. */
  withNames(act: Act): Act;
  /** Reads the pools on the machines of a cluster or pair. */
  inspect(cluster: string): Promise<PoolAnswer[]>;
}

export function startPools(
  base: Base,
  { nodes: { hub }, services }: { nodes: NodesFeature; services: ServicesFeature },
): PoolsFeature {
  const { fleetCache, log } = base;
  const options = { ...base, hub };
  const poolers = (isWanted: (group: string) => boolean): Pooler[] =>
    fleetCache.applied ? poolersOf(fleetCache.applied.plan, isWanted) : [];
  /** The groups that are down, other than by a command that has paused their pools. */
  const interrupted = new Set<string>();
  const running = new Map<string, string>();
  const notesById = new Map<string, PoolNotes>();

  async function visit(list: Pooler[], shouldReconnect: boolean): Promise<PoolAnswer[]> {
    const sessions = new PoolSessions(options, list);
    const opened = await sessions.send("open");
    if (shouldReconnect) await sessions.send("reconnect");
    void sessions.send("close");
    return opened;
  }

  services.monitor.onChange.add(({ id, service }) => {
    if (service?.tier !== "mscs") return;
    const isPaused = service.isPlanned && [...running.values()].includes(service.cluster);
    if ((service.state === "down" || service.state === "off") && !isPaused) interrupted.add(id);
    // One by one, so that a silent machine delays no other.
    if (isServed(service) && interrupted.delete(id))
      for (const pooler of poolers((group) => group === id)) void visit([pooler], true);
  });

  return {
    hasPools: (pair) => poolers((group) => group.startsWith(serviceId(pair, ""))).length > 0,
    accompany(pair, operation) {
      const notes = new PoolNotes(pair, log);
      notesById.set(operation.id, notes);
      if (notesById.size > notesMax) notesById.delete([...notesById.keys()][0] ?? "");
      const paused = new PausedOperation(options, {
        ...operation,
        notes,
        setWaiting: (group, isWaiting) => services.monitor.setWaiting(serviceId(pair, group), isWaiting),
        poolersOf: (groups) => poolers((id) => groups.some((group) => serviceId(pair, group) === id)),
      });
      running.set(operation.id, pair);
      void paused
        .run()
        .catch((error: unknown) => log.error({ err: error }, "could not pause PgBouncer"))
        .finally(() => running.delete(operation.id));
      return paused;
    },
    withNames: (act) => notesById.get(act.id)?.withNames(act) ?? act,
    inspect: (cluster) =>
      visit(
        poolers(() => true).filter((pooler) => pooler.cluster === cluster),
        false,
      ),
  };
}
