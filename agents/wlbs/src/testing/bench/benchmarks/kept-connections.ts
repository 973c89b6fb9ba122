/** Counts how many of 5,000 open connections survive when a host drains, rejoins and stalls. */

import { fileURLToPath } from "node:url";
import type { Row } from "@bulkhead/testkit/results/rows";
import { until } from "../../namespaces.ts";
import type { Benchmark, Context } from "../benchmark.ts";
import {
  addCluster,
  type Cluster,
  converge,
  heartbeats,
  isConverged,
  statusOf,
  stopCluster,
  tableOf,
} from "../cluster.ts";
import { addNamespace, buildSwitch, type Program, pause, removeNamespace, startReady } from "../network.ts";

const file = (name: string): string => fileURLToPath(new URL(`../${name}`, import.meta.url));
const connectionCount = 5_000;
const net = 46;

/** True once the host, still a member with its connections, owns no buckets and all peers know that. */
function isDrained(cluster: Cluster, hostId: number): boolean {
  const others = cluster.hosts.filter((host) => host.hostId !== hostId);
  const drained = cluster.hosts.find((host) => host.hostId === hostId);
  const nobody = others.every(
    (host) => !tableOf(host)?.includes(hostId) && statusOf(host)?.state === "converged",
  );
  return nobody && drained !== undefined && statusOf(drained)?.ownedCount === 0;
}

type Shares = Record<"drain" | "join" | "stall", number[]>;

async function kept(client: Program): Promise<number> {
  return Number((await client.ask({ verb: "check" }))["kept"]);
}

async function rounds(context: Context, cluster: Cluster, client: Program): Promise<Shares> {
  const seen: Shares = { drain: [], join: [], stall: [] };
  const count = context.isQuick ? 1 : 5;
  for (let round = 1; round <= count; round += 1) {
    const host = cluster.hosts[round % cluster.hosts.length];
    if (!host?.agent) throw new Error("There is no agent.");
    await host.agent.ask({ verb: "wlbs.drainstop" });
    await until(`${host.name} is drained`, () => isDrained(cluster, host.hostId));
    seen.drain.push((await kept(client)) / (connectionCount / 100));
    await host.agent.ask({ verb: "wlbs.start" });
    await until(`${host.name} has its share again`, () => isConverged(cluster.hosts));
    seen.join.push((await kept(client)) / (connectionCount / 100));
    const checked = kept(client);
    host.agent.kill("SIGSTOP");
    await pause(150);
    host.agent.kill("SIGCONT");
    seen.stall.push((await checked) / (connectionCount / 100));
    await converge(cluster);
    context.progress(
      `round ${round} of ${count}: ${seen.drain.at(-1)} % kept on drain, ${seen.join.at(-1)} % on join`,
    );
  }
  return seen;
}

export const keptConnections: Benchmark = {
  name: "kept",
  title: "share of 5,000 open TCP connections that survive when a host drains and rejoins",
  needs: [],
  async run(context) {
    buildSwitch();
    const cluster = await addCluster(context, { net, hostCount: 3, heartbeat: heartbeats.fast });
    const addresses = Array.from({ length: 16 }, (_, index) => `10.${net}.0.${200 + index}`);
    const namespace = await addNamespace(`h${net}-client`, addresses);
    const programs: Program[] = [];
    for (const host of cluster.hosts)
      programs.push(await startReady(host.namespace, [process.execPath, file("echo-program.ts"), host.name]));
    await converge(cluster);
    const client = await startReady(namespace, [
      process.execPath,
      file("holder-program.ts"),
      cluster.vip,
      addresses.join(","),
    ]);
    const { open } = await client.ask({ verb: "open", count: connectionCount });
    if (open !== connectionCount)
      throw new Error(`Only ${String(open)} of ${connectionCount} connections could be opened.`);
    const shares = await rounds(context, cluster, client);
    for (const program of [...programs, client]) program.kill("SIGKILL");
    stopCluster(cluster);
    [...cluster.hosts.map((host) => host.namespace), namespace].forEach(removeNamespace);
    return rowsOf(shares);
  },
};

function rowsOf({ drain, join, stall }: Shares): Row[] {
  const row = {
    figure: "kept",
    unit: `% of ${connectionCount}`,
    statistic: "min" as const,
    against: null,
    judged: "ours" as const,
    goal: { atLeast: 100 },
    bound: { atLeast: 99.99 },
    note: "a connection is kept if it still gets a reply from its original host; all rounds use the same connections",
  };
  return [
    { ...row, what: "connections kept when a host drains", ours: drain },
    { ...row, what: "connections kept when it rejoins", ours: join },
    { ...row, what: "connections kept when its agent stalls for 150 ms", ours: stall },
  ];
}
