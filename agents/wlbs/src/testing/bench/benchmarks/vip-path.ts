/** Measures the overhead of serving through the virtual IP on a single host. */

import type { Row } from "@bulkhead/testkit/results/rows";
import type { Benchmark, Context } from "../benchmark.ts";
import { addCluster, converge, heartbeats, stopCluster } from "../cluster.ts";
import { addPair, type Namespace, type Program, removeNamespace } from "../network.ts";
import { type Load, load, startNginx } from "../web.ts";

interface Kind {
  what: string;
  unit: string;
  path: string;
  connections: number;
  isFresh: boolean;
  value: "requests" | "bytes";
  scale: number;
}

const requests = {
  path: "small",
  connections: 32,
  value: "requests" as const,
  unit: "k requests",
  scale: 1e-3,
};
const kinds: Kind[] = [
  { ...requests, what: "requests, keep-alive", isFresh: false },
  { ...requests, what: "requests, one connection each", isFresh: true },
  { what: "bytes", unit: "Gb", path: "large", connections: 4, isFresh: false, value: "bytes", scale: 8e-9 },
];

/** The baselines are the host's own address, and the same server on a host without Bulkhead or connection tracking. */
const targets = ["vip", "own", "bare"] as const;
type Target = (typeof targets)[number];
type Results = Record<Target, Load[]>;
type From = Record<Target, { client: Namespace; address: string; workers: Program[] }>;

/** Uses many short rounds, because a shared machine's speed varies from second to second. */
async function measure(context: Context, from: From, kind: Kind): Promise<Results> {
  const results: Results = { vip: [], own: [], bare: [] };
  const { connections, isFresh, path, what, unit } = kind;
  const rounds = context.isQuick ? 20 : 80;
  for (let round = 1; round <= rounds; round += 1) {
    // Alternate the order: both addresses are on one host, so the second benefits from warm caches.
    const order: readonly Target[] = round % 2 === 0 ? targets : ["own", "vip", "bare"];
    for (const target of order) {
      const { client, address, workers } = from[target];
      const options = { url: `http://${address}/${path}`, connections, isFresh, seconds: 0.18, workers };
      results[target].push(await load(client, options));
    }
    const last = targets.map(
      (target) => `${target} ${valuesOf(kind, results[target], "").at(-1)?.toFixed(2)}`,
    );
    if (round % 10 === 0)
      context.progress(`${what}, round ${round} of ${rounds}: ${last.join(", ")} ${unit}/s`);
  }
  return results;
}

/** `OfCpu` selects rates per CPU second, which are less sensitive to other load on the machine. */
function valuesOf({ value, scale }: Kind, loads: readonly Load[], of: "" | "OfCpu"): number[] {
  return loads.map((one) => one[`${value}${of}`] * scale);
}

function rowsOf(kind: Kind, { vip, own, bare }: Results): Row[] {
  const note =
    "client and server share the machine, joined by one veth pair; nginx with one worker, wrk with one thread";
  const row = (of: "" | "OfCpu", name: string, loads: Load[]) => ({
    figure: "vip-path",
    what: kind.what,
    unit: of === "" ? `${kind.unit}/s` : `${kind.unit} per CPU second`,
    statistic: "median" as const,
    ours: valuesOf(kind, vip, of),
    against: { name, values: valuesOf(kind, loads, of) },
    judged: "ratio" as const,
    note,
  });
  const limits = { goal: { atLeast: 0.97 }, bound: { atLeast: 0.88 } };
  return [
    { ...row("", "own address", own), ...limits },
    { ...row("OfCpu", "own address", own), ...limits },
    {
      ...row("OfCpu", "host without Bulkhead", bare),
      goal: null,
      bound: null,
    },
  ];
}

export const vipPath: Benchmark = {
  name: "vip-path",
  title: "requests and throughput through one host's virtual IP, compared with its own address",
  needs: [
    { program: "nginx", package: "nginx-light" },
    { program: "wrk", package: "wrk" },
  ],
  async run(context) {
    const [client, host] = await addPair(["v-client", "v-host"], [["10.20.0.200"], ["10.20.0.1"]]);
    const [bareClient, bare] = await addPair(["v-client-2", "v-bare"], [["10.20.0.200"], ["10.20.0.1"]]);
    const cluster = await addCluster(context, { net: 20, hostCount: 1, heartbeat: heartbeats.fast }, [host]);
    const [server, bareServer] = [await startNginx(host, context.work), await startNginx(bare, context.work)];
    await converge(cluster);
    const agent = cluster.hosts.flatMap((one) => one.agent ?? []);
    const from: From = {
      vip: { client, address: cluster.vip, workers: [server, ...agent] },
      own: { client, address: "10.20.0.1", workers: [server, ...agent] },
      bare: { client: bareClient, address: "10.20.0.1", workers: [bareServer] },
    };
    const rows: Row[] = [];
    for (const kind of kinds) rows.push(...rowsOf(kind, await measure(context, from, kind)));
    for (const web of [server, bareServer]) web.kill("SIGKILL");
    stopCluster(cluster);
    [client, host, bareClient, bare].forEach(removeNamespace);
    return rows;
  },
};
