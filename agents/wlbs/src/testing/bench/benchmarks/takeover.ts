/** Measures the outage after a host is killed: Bulkhead, keepalived, and Bulkhead with NLB's heartbeat timing. */

import { fileURLToPath } from "node:url";
import type { Row } from "@bulkhead/testkit/results/rows";
import { until } from "../../namespaces.ts";
import type { Benchmark, Context } from "../benchmark.ts";
import {
  addCluster,
  type Cluster,
  type ClusterOptions,
  converge,
  heartbeats,
  stopCluster,
} from "../cluster.ts";
import { addVrrp, startVrrp, type VrrpHost, wipeVrrp } from "../keepalived.ts";
import { addNamespace, buildSwitch, type Program, removeNamespace, startReady } from "../network.ts";
import { addProber, type Prober, sourcePerBucket } from "../prober.ts";
import { ourTakeover, type Takeover, vrrpTakeover } from "../takeover.ts";

const echo = fileURLToPath(new URL("../echo-program.ts", import.meta.url));
const holder = fileURLToPath(new URL("../holder-program.ts", import.meta.url));
const hostCount = 3;
const vrrpNet = 41;

interface Scene {
  cluster: Cluster;
  prober: Prober;
  end(): void;
}

/** Three converged hosts with the echo service, and a prober with a source in every bucket. */
async function buildScene(context: Context, options: Omit<ClusterOptions, "hostCount">): Promise<Scene> {
  buildSwitch();
  const cluster = await addCluster(context, { ...options, hostCount });
  const services: Program[] = [];
  for (const { namespace, name } of cluster.hosts)
    services.push(await startReady(namespace, [process.execPath, echo, name]));
  const prober = await addProber(options.net, (addresses) =>
    sourcePerBucket(addresses, cluster.policy.hashSeed),
  );
  await converge(cluster);
  const end = (): void => {
    prober.end();
    for (const service of services) service.kill("SIGKILL");
    stopCluster(cluster);
    for (const { namespace } of cluster.hosts) removeNamespace(namespace);
  };
  return { cluster, prober, end };
}

interface VrrpScene {
  net: number;
  hosts: VrrpHost[];
  prober: Prober;
  end(): void;
}

async function buildVrrp(context: Context): Promise<VrrpScene> {
  const hosts = await addVrrp(context, { net: vrrpNet, hostCount, intervalS: 0.1 });
  const services: Program[] = [];
  for (const { namespace, name } of hosts)
    services.push(await startReady(namespace, [process.execPath, echo, name]));
  const sources = (addresses: string[]): { address: string; port: number }[] =>
    Array.from({ length: 32 }, (_, index) => ({ address: addresses[index % 16] ?? "", port: 2000 + index }));
  const prober = await addProber(vrrpNet, sources);
  for (const host of hosts) startVrrp(context, host);
  await until("the first host is master", () => (hosts[0]?.masterSince.length ?? 0) > 0);
  const end = (): void => {
    prober.end();
    for (const service of services) service.kill("SIGKILL");
    for (const host of hosts) {
      wipeVrrp(context, vrrpNet, host);
      removeNamespace(host.namespace);
    }
  };
  return { net: vrrpNet, hosts, prober, end };
}

/** Kills the hosts in rotation, including the default host. */
function next(scene: Scene, round: number): Promise<Takeover> {
  const dead = scene.cluster.hosts[round % hostCount];
  if (!dead) throw new Error("There is no host.");
  return ourTakeover(scene.cluster, scene.prober, { dead });
}

async function againstVrrp(
  context: Context,
  strike: (round: number) => Promise<Takeover>,
): Promise<{ ours: Takeover[]; theirs: number[] }> {
  const vrrp = await buildVrrp(context);
  const rounds = context.isQuick ? 6 : 30;
  const ours: Takeover[] = [];
  const theirs: number[] = [];
  for (let round = 1; round <= rounds; round += 1) {
    const one = await strike(round);
    ours.push(one);
    theirs.push(await vrrpTakeover(context, vrrp));
    const output = `ours ${Math.round(one.servedMs)} ms (detection to kernel ${Math.round(one.committedMs)} ms)`;
    context.progress(
      `round ${round} of ${rounds}: ${output}, keepalived ${Math.round(theirs.at(-1) ?? 0)} ms`,
    );
  }
  vrrp.end();
  return { ours, theirs };
}

const common = { figure: "takeover", unit: "ms" };
const note =
  "3 hosts each; cable pulled, then kill -9; a client probes 32 of the dead host's buckets every 4 ms, then all of them; keepalived: priority 102 vs. 101, advert_int 0.1";

function takeoverRows(ours: readonly Takeover[], theirs: number[]): Row[] {
  const served = ours.map(({ servedMs }) => servedMs);
  const against = { name: "keepalived", values: theirs };
  const row = { ...common, ours: served, against, note };
  const what = "kill until all buckets are served, fast";
  return [
    { ...row, what, statistic: "median", judged: "ratio", goal: { atMost: 1 }, bound: { atMost: 1.3 } },
    { ...row, what, statistic: "p99", judged: "ratio", goal: { atMost: 1 }, bound: { atMost: 1.3 } },
    { ...row, what, statistic: "p99", judged: "ours", goal: { atMost: 600 }, bound: null },
    {
      ...common,
      figure: "takeover",
      what: "detection until nft commit on the last survivor",
      statistic: "p99",
      ours: ours.map(({ committedMs }) => committedMs),
      against: null,
      judged: "ours",
      goal: { atMost: 40 },
      bound: null,
      note,
    },
  ];
}

export const takeover: Benchmark = {
  name: "takeover",
  title: "time from killing a host until all its buckets are served, compared with keepalived",
  needs: [{ program: "keepalived", package: "keepalived" }],
  async run(context) {
    const scene = await buildScene(context, { net: 40, heartbeat: heartbeats.fast });
    const { ours, theirs } = await againstVrrp(context, (round) => next(scene, round));
    scene.end();
    return takeoverRows(ours, theirs);
  },
};

export const frontLoss: Benchmark = {
  name: "front-loss",
  title:
    "loss of the forwarding host in direct mode: the outage compared with keepalived, and the connections kept",
  needs: takeover.needs,
  async run(context) {
    const scene = await buildScene(context, { net: 47, heartbeat: heartbeats.fast, isDirect: true });
    const { cluster, prober } = scene;
    const [dead] = cluster.hosts;
    if (!dead) throw new Error("There is no host.");
    const address = "10.47.0.199";
    const client = await startReady(await addNamespace("h47-client", [address]), [
      process.execPath,
      holder,
      cluster.vip,
      address,
    ]);
    await client.ask({ verb: "open", count: 1_500 });
    const open = Number((await client.ask({ verb: "forget", host: dead.name }))["open"]);
    const kept: number[] = [];
    const whileDown = async (): Promise<void> => {
      kept.push((100 * Number((await client.ask({ verb: "check" }))["kept"])) / open);
    };
    const { ours, theirs } = await againstVrrp(context, () =>
      ourTakeover(cluster, prober, { dead, whileDown }),
    );
    client.kill("SIGKILL");
    scene.end();
    const times = takeoverRows(ours, theirs).filter(({ judged }) => judged === "ratio");
    return [...times.map((row) => ({ ...row, figure: "front-loss" })), keptRow(kept, open)];
  },
};

function keptRow(kept: number[], open: number): Row {
  return {
    figure: "front-loss",
    what: "connections to the other hosts kept",
    unit: `% of ${open}`,
    statistic: "min",
    ours: kept,
    against: null,
    judged: "ours",
    goal: { atLeast: 100 },
    bound: { atLeast: 100 },
    note: "checked while the forwarding host is down; all rounds use the same connections",
  };
}

export const nlb: Benchmark = {
  name: "nlb",
  title: "takeover time with the default heartbeat, compared with NLB's 5 x 1 s in the same code",
  needs: [],
  async run(context) {
    const scenes = [
      await buildScene(context, { net: 42, heartbeat: heartbeats.default }),
      await buildScene(context, { net: 43, heartbeat: heartbeats.nlb }),
    ];
    const rounds = context.isQuick ? 3 : 9;
    const seen: number[][] = [[], []];
    for (let round = 1; round <= rounds; round += 1) {
      for (const [index, scene] of scenes.entries()) seen[index]?.push((await next(scene, round)).servedMs);
      context.progress(
        `round ${round} of ${rounds}: default ${Math.round(seen[0]?.at(-1) ?? 0)} ms, NLB's ${Math.round(seen[1]?.at(-1) ?? 0)} ms`,
      );
    }
    for (const scene of scenes) scene.end();
    return [
      {
        figure: "nlb",
        what: "kill until all buckets are served, default",
        unit: "ms",
        statistic: "median",
        ours: seen[0] ?? [],
        against: { name: "heartbeat nlb", values: seen[1] ?? [] },
        judged: "ratio",
        goal: { atMost: 1 / 8 },
        bound: { atMost: 1 / 5 },
        note: "default: 4 x 125 ms; nlb: 5 x 1 s",
      },
    ];
  },
};
