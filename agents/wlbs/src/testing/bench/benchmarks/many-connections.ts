/** Measures the CPU time of an agent whose host has 50,000 open connections, which it counts and lists for its peer. */

import { fileURLToPath } from "node:url";
import { monotonicNowMs } from "../../namespaces.ts";
import type { Benchmark } from "../benchmark.ts";
import { addCluster, converge, heartbeats, stopCluster } from "../cluster.ts";
import { addNamespace, buildSwitch, type Program, pause, removeNamespace, startReady } from "../network.ts";
import { cpuS } from "../processes.ts";

const node = (name: string): string[] => [
  process.execPath,
  fileURLToPath(new URL(`../${name}`, import.meta.url)),
];
const net = 53;
const perHost = 50_000;
/** A process may be limited to 20,000 files. */
const processesPerHost = 4;

export const manyConnections: Benchmark = {
  name: "many-connections",
  title: "CPU time of an agent on each of two hosts with 50,000 open connections",
  needs: [],
  async run(context) {
    buildSwitch();
    const cluster = await addCluster(context, { net, hostCount: 2, heartbeat: heartbeats.fast });
    const addresses = Array.from({ length: 16 }, (_, index) => `10.${net}.0.${200 + index}`);
    const clients = await addNamespace(`h${net}-client`, addresses);
    const [servers, holders]: [Program[], Program[]] = [[], []];
    for (const { name, namespace } of cluster.hosts.flatMap((host) =>
      Array.from({ length: processesPerHost }, () => host),
    )) {
      servers.push(await startReady(namespace, [...node("echo-program.ts"), name]));
      holders.push(
        await startReady(clients, [...node("holder-program.ts"), cluster.vip, addresses.join(",")]),
      );
    }
    await converge(cluster);
    const count = perHost / processesPerHost;
    for (const holder of holders)
      if ((await holder.ask({ verb: "open", count }))["open"] !== count)
        throw new Error("Not all connections could be opened.");
    // The first lists are sent meanwhile.
    await pause(15_000);
    const agents = cluster.hosts.map(({ agent }) => agent?.pid ?? 0);
    const ours: number[] = [];
    for (let round = 1; round <= 4; round += 1) {
      const [startedAt, before] = [monotonicNowMs(), cpuS(agents)];
      await pause(15_000);
      ours.push((100_000 * (cpuS(agents) - before)) / (monotonicNowMs() - startedAt) / agents.length);
      context.progress(`round ${round}: ${ours.at(-1)?.toFixed(1)} % of a core`);
    }
    for (const program of [...servers, ...holders]) program.kill("SIGKILL");
    stopCluster(cluster);
    [...cluster.hosts.map((host) => host.namespace), clients].forEach(removeNamespace);
    const label = {
      figure: "many-connections",
      what: "CPU time, agent and its programs",
      note: "the connections are idle",
    };
    const unjudged = { against: null, judged: null, goal: null, bound: null };
    return [{ ...label, ...unjudged, unit: "% of a core", statistic: "median", ours }];
  },
};
