/** Measures how long a client waits on a connection to a host that has died, beside keepalived at the same detection time. */

import { fileURLToPath } from "node:url";
import type { Row } from "@bulkhead/testkit/results/rows";
import { until } from "../../namespaces.ts";
import type { Benchmark, Context } from "../benchmark.ts";
import { addCluster, type Cluster, converge, heartbeats, startAgent, stopCluster, wipe } from "../cluster.ts";
import { addVrrp, killVrrp, startVrrp, type VrrpHost, wipeVrrp } from "../keepalived.ts";
import {
  addNamespace,
  buildSwitch,
  cable,
  type Namespace,
  type Program,
  pause,
  removeNamespace,
  startReady,
} from "../network.ts";
import { strike } from "../takeover.ts";

const figure = "lost-connections";
const file = (name: string): string => fileURLToPath(new URL(`../${name}`, import.meta.url));
const presets = [
  { name: "default", net: 50, goalMs: 1_500 },
  { name: "virtual", net: 52, goalMs: 4_000 },
] as const;
/** A VRRP backup of priority 100 takes over after this many intervals. */
const vrrpIntervals = 3 + (256 - 100) / 256;

interface Host {
  name: string;
  namespace: Namespace;
}

/** The behavior of the dead host's clients, and the minimum age of their connections. */
interface Clients {
  verb: "retry" | "wait";
  ageMs: number;
}

const [young, old, waiting] = [
  { verb: "retry", ageMs: 0 },
  { verb: "retry", ageMs: 5_000 },
  { verb: "wait", ageMs: 5_000 },
] as const satisfies Clients[];

interface Site {
  client: Program;
  /** By host name. */
  servers: Map<string, Program>;
  end(): void;
}

async function startSite(net: number, hosts: readonly Host[]): Promise<Site> {
  const servers = new Map<string, Program>();
  for (const { namespace, name } of hosts)
    servers.set(name, await startReady(namespace, [process.execPath, file("echo-program.ts"), name]));
  const address = `10.${net}.0.199`;
  const namespace = await addNamespace(`h${net}-client`, [address]);
  const client = await startReady(namespace, [
    process.execPath,
    file("holder-program.ts"),
    `10.${net}.0.100`,
    address,
  ]);
  const end = (): void => {
    for (const program of [...servers.values(), client]) program.kill("SIGKILL");
    for (const one of [namespace, ...hosts.map((host) => host.namespace)]) removeNamespace(one);
  };
  return { client, servers, end };
}

/** The times from the death until each of the host's clients has its response. Throws if a connection to another host breaks. */
async function loseHost(
  { client, servers }: Site,
  { dead, verb, ageMs }: Clients & { dead: Host },
  kill: () => void,
): Promise<number[]> {
  await client.ask({ verb: "open", count: 60 });
  await pause(ageMs + Math.random() * 500);
  const since = strike(dead.namespace, kill);
  const { respondedAt, open } = (await client.ask({ verb, host: dead.name })) as {
    respondedAt: (number | null)[];
    open: number;
  };
  servers.get(dead.name)?.kill("SIGUSR2");
  if (respondedAt.length === 0 || respondedAt.includes(null))
    throw new Error(`A client of ${dead.name} got no response.`);
  const { kept } = await client.ask({ verb: "check" });
  if (kept !== open)
    throw new Error(`Only ${String(kept)} of ${open} connections to the other hosts were kept.`);
  return respondedAt.map((at) => (at ?? 0) - since);
}

async function ourRound(
  cluster: Cluster,
  site: Site,
  { round, ...clients }: Clients & { round: number },
): Promise<number[]> {
  const dead = cluster.hosts[round % cluster.hosts.length];
  if (!dead) throw new Error("There is no host.");
  const times = await loseHost(site, { dead, ...clients }, () => dead.agent?.kill("SIGKILL"));
  wipe(cluster, dead);
  cable(dead.namespace, "up");
  startAgent(cluster, dead);
  await converge(cluster);
  // Until the hosts have counted their connections, they spare whole buckets.
  await pause(3_000);
  return times;
}

async function vrrpRound(
  context: Context,
  { net, master }: { net: number; master: VrrpHost },
  site: Site,
): Promise<number[]> {
  const times = await loseHost(site, { dead: master, ...young }, () => killVrrp(context, master));
  wipeVrrp(context, net, master);
  cable(master.namespace, "up");
  const before = master.masterSince.length;
  startVrrp(context, master);
  await until("the first host is master again", () => master.masterSince.length > before);
  await pause(500);
  return times;
}

const mean = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;

async function measure(context: Context, { name, net, goalMs }: (typeof presets)[number]): Promise<Row[]> {
  const heartbeat = heartbeats[name];
  const intervalS = Math.round((heartbeat.periodMs * heartbeat.tolerance) / vrrpIntervals / 10) / 100;
  const cluster = await addCluster(context, { net, hostCount: 3, heartbeat, isDirect: true });
  // Two backups can both become master for a moment, which breaks a retry.
  const vrrp = await addVrrp(context, { net: net + 1, hostCount: 2, intervalS });
  const [master] = vrrp;
  if (!master) throw new Error("There is no VRRP host.");
  const [own, other] = [await startSite(net, cluster.hosts), await startSite(net + 1, vrrp)];
  for (const host of vrrp) startVrrp(context, host);
  await converge(cluster);
  await until("the first host is master", () => master.masterSince.length > 0);
  await pause(3_000);
  const [ours, theirs, oursOld, oursWaiting]: [number[][], number[], number[], number[]] = [[], [], [], []];
  for (let round = 1; round <= (context.isQuick ? 3 : 9); round += 1) {
    ours.push(await ourRound(cluster, own, { round, ...young }));
    oursOld.push(mean(await ourRound(cluster, own, { round, ...old })));
    oursWaiting.push(...(await ourRound(cluster, own, { round, ...waiting })));
    theirs.push(mean(await vrrpRound(context, { net: net + 1, master }, other)));
    context.progress(
      `${name}, round ${round}: ours ${Math.round(mean(ours.at(-1) ?? []))} ms, keepalived ${Math.round(theirs.at(-1) ?? 0)} ms`,
    );
  }
  stopCluster(cluster);
  for (const host of vrrp) wipeVrrp(context, net + 1, host);
  for (const side of [own, other]) side.end();
  const row = {
    figure,
    unit: "ms",
    note: `direct mode; keepalived: advert_int ${intervalS}; requests begin within 0.5 s of the death`,
  };
  const against = { name: "keepalived", values: theirs };
  const limits = { goal: { atMost: 1 }, bound: { atMost: 2 } };
  return [
    {
      ...row,
      ...limits,
      what: `death until the response, mean of a round, ${name}`,
      statistic: "median",
      ours: ours.map(mean),
      against,
      judged: "ratio",
    },
    {
      ...row,
      ...limits,
      what: `the same on connections older than 5 s, ${name}`,
      statistic: "median",
      ours: oursOld,
      against,
      judged: "ratio",
    },
    {
      ...row,
      what: `death until the last reset of a waiting client, ${name}`,
      note: "direct mode; connections older than 5 s; the goal is 1 s after the detection time",
      statistic: "max",
      ours: oursWaiting,
      against: null,
      judged: "ours",
      goal: { atMost: heartbeat.periodMs * heartbeat.tolerance + 1_000 },
      bound: null,
    },
    {
      ...row,
      what: `death until the last response, ${name}`,
      statistic: "max",
      ours: ours.flat(),
      against: null,
      judged: "ours",
      goal: { atMost: goalMs },
      bound: null,
    },
  ];
}

export const lostConnections: Benchmark = {
  name: figure,
  title:
    "time until a client with a connection to a killed host has its response, with one retry, compared with keepalived",
  needs: [{ program: "keepalived", package: "keepalived" }],
  async run(context) {
    buildSwitch();
    const rows: Row[] = [];
    for (const preset of presets) rows.push(...(await measure(context, preset)));
    return rows;
  },
};
