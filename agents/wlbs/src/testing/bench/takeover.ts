/** Times one takeover from outside: unplugs and kills a host, then waits until its last bucket is served again. */

import { bucketsOf } from "@bulkhead/core/wlbs";
import { monotonicNowMs, until } from "../namespaces.ts";
import type { Context } from "./benchmark.ts";
import {
  type BenchHost,
  type Cluster,
  converge,
  isConverged,
  startAgent,
  statusOf,
  tableOf,
  wipe,
} from "./cluster.ts";
import { killVrrp, startVrrp, type VrrpHost, wipeVrrp } from "./keepalived.ts";
import { cable, pause } from "./network.ts";
import type { Prober } from "./prober.ts";

export interface Takeover {
  /** The time from just before the cable is pulled until the last watched source is served. */
  servedMs: number;
  /** The time from a survivor detecting the failure until all survivors have their new buckets in the kernel. */
  committedMs: number;
}

/** Waits until another host serves every watched source, and returns the latest of those times. */
async function lastServed(prober: Prober, since: number, dead: string): Promise<number> {
  let times: (number | null)[] = [];
  await until("the buckets of the dead host are served again", async () => {
    times = await prober.served(since, dead);
    return times.length > 0 && times.every((at) => at !== null);
  });
  return Math.max(...times.map((at) => at ?? 0));
}

/** Checks that the watched sources work before the fault, then waits a random time to vary the heartbeat phase. */
async function watchBaseline(prober: Prober, indexes: readonly number[]): Promise<void> {
  await prober.watch(indexes);
  const startedAt = monotonicNowMs();
  await until("all watched sources are answered", async () => {
    const times = await prober.served(startedAt, "nobody");
    return times.length > 0 && times.every((at) => at !== null);
  });
  await pause(100 + Math.random() * 400);
}

export function strike(namespace: BenchHost["namespace"], kill: () => void): number {
  const at = monotonicNowMs();
  cable(namespace, "down");
  kill();
  return at;
}

/** Kills a Bulkhead host, waits for the takeover, verifies every bucket, and brings the host back as after a reboot. */
export async function ourTakeover(
  cluster: Cluster,
  prober: Prober,
  { dead, whileDown }: { dead: BenchHost; whileDown?: () => Promise<void> },
): Promise<Takeover> {
  const table = tableOf(dead) ?? new Uint8Array();
  const isForwarding = cluster.policy.mode === "direct" && statusOf(dead)?.isDefaultHost;
  const affected = isForwarding ? [...table.keys()] : bucketsOf(table, dead.hostId);
  const survivors = cluster.hosts.filter((host) => host !== dead);
  await watchBaseline(prober, affected);
  const epochsBefore = epochsOf(survivors);
  const since = strike(dead.namespace, () => dead.agent?.kill("SIGKILL"));
  // Until the cable is out, the forwarding host still passes requests to the survivors.
  const servedAt = await lastServed(prober, isForwarding ? monotonicNowMs() : since, dead.name);
  const { silent } = await prober.sweep(affected, 5_000);
  if (silent > 0) throw new Error(`${silent} of ${affected.length} buckets of ${dead.name} are not served.`);
  await prober.stop();
  await until("the survivors converge", () => isConverged(survivors));
  const committedMs = convergenceMs(survivors, epochsBefore);
  await whileDown?.();
  wipe(cluster, dead);
  cable(dead.namespace, "up");
  startAgent(cluster, dead);
  await converge(cluster);
  return { servedMs: servedAt - since, committedMs };
}

/**
 * The longest time from detection to the end of the convergence, as recorded by any survivor on its own clock. This is
 * an upper bound, because a convergence ends only after every host has confirmed its kernel update.
 */
function convergenceMs(survivors: readonly BenchHost[], epochsBefore: ReadonlySet<string>): number {
  const records = survivors.flatMap((host) => statusOf(host)?.history ?? []);
  const ours = records.filter(({ epoch, cause }) => cause === "member-lost" && !epochsBefore.has(epoch));
  const lengths = ours.map(({ startedAt, endedAt }) => (endedAt ?? Number.POSITIVE_INFINITY) - startedAt);
  if (lengths.length === 0) throw new Error("No survivor recorded the loss of the host.");
  return Math.max(...lengths);
}

const epochsOf = (hosts: readonly BenchHost[]): Set<string> =>
  new Set(hosts.flatMap((host) => statusOf(host)?.history.map(({ epoch }) => epoch) ?? []));

/** Times a keepalived takeover: the master dies and the address moves, then the master returns and reclaims it. */
export async function vrrpTakeover(
  context: Context,
  { net, hosts, prober }: { net: number; hosts: readonly VrrpHost[]; prober: Prober },
): Promise<number> {
  const [master] = hosts;
  if (!master) throw new Error("There is no VRRP host.");
  await watchBaseline(prober, [...Array(32).keys()]);
  const since = strike(master.namespace, () => killVrrp(context, master));
  const servedAt = await lastServed(prober, since, master.name);
  await prober.stop();
  wipeVrrp(context, net, master);
  cable(master.namespace, "up");
  const before = master.masterSince.length;
  startVrrp(context, master);
  await until("the first host is master again", () => master.masterSince.length > before);
  return servedAt - since;
}
