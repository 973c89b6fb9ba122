/** Measures the CPU time and memory of one agent in a full cluster. */

import { fileURLToPath } from "node:url";
import type { Row } from "@bulkhead/testkit/results/rows";
import { monotonicNowMs, until } from "../../namespaces.ts";
import { serviceNode } from "../../service-node.ts";
import type { Benchmark, Context } from "../benchmark.ts";
import { addCluster, heartbeats, startAgent, statusOf, stopCluster, tableOf } from "../cluster.ts";
import { addNamespace, buildSwitch, pause, removeNamespace, startReady } from "../network.ts";
import { cpuS, memoryMb, processTree } from "../processes.ts";

const hostCount = 32;
const program = fileURLToPath(new URL("../peers-program.ts", import.meta.url));
const listenerProgram = fileURLToPath(new URL("../listener-program.mjs", import.meta.url));

interface Cost {
  cpu: number[];
  rss: number[];
  pss: number[];
}

async function measure(context: Context, name: string, pid: number): Promise<Cost> {
  const seen: Cost = { cpu: [], rss: [], pss: [] };
  const rounds = context.isQuick ? 3 : 6;
  for (let round = 1; round <= rounds; round += 1) {
    const [startedAt, before] = [monotonicNowMs(), cpuS([pid])];
    await pause(context.isQuick ? 5_000 : 10_000);
    seen.cpu.push(((cpuS([pid]) - before) / ((monotonicNowMs() - startedAt) / 1000)) * 100);
    seen.rss.push(memoryMb([pid], "VmRSS"));
    seen.pss.push(memoryMb(processTree(pid), "Pss"));
    const output = `${seen.cpu.at(-1)?.toFixed(2)} % of a core, ${Math.round(seen.rss.at(-1) ?? 0)} MB`;
    context.progress(`round ${round} of ${rounds}, ${name}: ${output}`);
  }
  return seen;
}

export const agentCost: Benchmark = {
  name: "agent-cost",
  title: "CPU time and memory of one agent among 32 hosts, fast",
  needs: [],
  async run(context) {
    buildSwitch();
    const options = { net: 47, hostCount, heartbeat: heartbeats.fast };
    // One host is real. The other hosts' addresses share one namespace.
    const others = await addNamespace(
      "h47-others",
      Array.from({ length: 31 }, (_, index) => `10.47.0.${index + 2}`),
    );
    const only = await addNamespace("h47-1", ["10.47.0.1"]);
    const cluster = await addCluster(context, options, [only, ...Array<typeof others>(31).fill(others)]);
    const [host] = cluster.hosts;
    if (!host) throw new Error("There is no host.");
    const peers = await startReady(others, [process.execPath, program, JSON.stringify(cluster.policy)]);
    startAgent(cluster, host);
    const isFull = (): boolean =>
      statusOf(host)?.state === "converged" && new Set(tableOf(host)).size === hostCount;
    await until("32 hosts share the buckets", isFull);
    const { heartbeatGroup, heartbeatPort } = cluster.policy;
    const words = [listenerProgram, heartbeatGroup, `${heartbeatPort}`, "10.47.0.200"];
    const listener = await startReady(await addNamespace("h47-listener", ["10.47.0.200"]), [
      ...serviceNode(),
      ...words,
    ]);
    // Measure the steady state: V8 spends the first minute compiling hot code.
    await pause(context.isQuick ? 10_000 : 60_000);
    const [seen, least] = await Promise.all([
      measure(context, "agent", host.agent?.pid ?? 0),
      measure(context, "listener", listener.pid),
    ]);
    if (!isFull()) throw new Error("The 32-host cluster lost a member during the measurement.");
    peers.kill("SIGKILL");
    stopCluster({ ...cluster, hosts: [host] });
    [only, others].forEach(removeNamespace);
    return rowsOf(seen, least);
  },
};

function rowsOf({ cpu, rss, pss }: Cost, least: Cost): Row[] {
  const note =
    "one real agent from the production bundle, without a controller connection; one process simulates the other 31 hosts with signed heartbeats";
  const row = { figure: "agent-cost", against: null, judged: "ours", bound: null, note } as const;
  const time = {
    ...row,
    what: "CPU time, agent and nft",
    unit: "% of a core",
    statistic: "median",
    ours: cpu,
  } as const;
  const memory = {
    ...row,
    what: "agent memory, RSS",
    unit: "MB",
    statistic: "max",
    ours: rss,
  } as const;
  const name = "a Node.js process that only listens";
  return [
    { ...time, judged: null, goal: null },
    { ...memory, judged: null, goal: null },
    { ...memory, what: "agent and nft memory, PSS", ours: pss, judged: null, goal: null },
    {
      ...time,
      against: { name, values: least.cpu },
      judged: "ratio",
      goal: null,
      bound: { atMost: 6 },
    },
    {
      ...memory,
      against: { name, values: least.rss },
      judged: "ratio",
      goal: null,
      bound: { atMost: 1.5 },
    },
  ];
}
