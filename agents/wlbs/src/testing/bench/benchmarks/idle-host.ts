/** Measures what an idle host of the manual's first site costs, beside the same host with release 0.4.0. */

import { execFileSync } from "node:child_process";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { type NodePolicy, planFleet } from "@bulkhead/core/plan";
import { parseFleet } from "@bulkhead/spec";
import { extractSource } from "@bulkhead/testkit/release-source";
import type { Row } from "@bulkhead/testkit/results/rows";
import { monotonicNowMs, until } from "../../namespaces.ts";
import type { Benchmark, Context } from "../benchmark.ts";
import { addNamespace, buildSwitch, pause, removeNamespace, start } from "../network.ts";
import { startNginx } from "../web.ts";
import { startWholeAgent, type WholeAgent } from "../whole-agent.ts";

const observerProgram = fileURLToPath(new URL("../observer-program.ts", import.meta.url));

const baseline = { name: "release 0.4.0", commit: "8d86d8a5" };

/** The rules that `bulkhead init` proposes for a web server. A port without a probe is watched more closely. */
const http = "http: { ports: 80, protocol: tcp, affinity: none, probe: { http: { path: /small } } }";
const sites = [
  { name: "HTTP", rules: [http] },
  { name: "HTTP and HTTPS", rules: [http, "https: { ports: 443, protocol: tcp, affinity: none }"] },
];

interface SiteOptions {
  /** N in the addresses 10.N.0.x. */
  net: number;
  rules: readonly string[];
  build: string;
}

interface Site {
  agents: WholeAgent[];
  stop(): void;
}

/** Per host, for each round. */
interface Cost {
  cpu: number[];
  started: number[];
}

function policiesOf(net: number, rules: readonly string[]): Record<string, NodePolicy> {
  const hosts = [1, 2].map((id) => ({ id, name: `h${net}-${id}`, address: `10.${net}.0.${id}` }));
  const parsed = parseFleet(`version: 1
wlbs:
  web:
    vips: [10.${net}.0.100/24]
    mode: direct
    heartbeatTransport: unicast
    heartbeat: virtual
    hosts: { ${hosts.map(({ id, name, address }) => `${name}: { id: ${id}, dedicatedIp: ${address}/24 }`).join(", ")} }
    rules: { ${rules.join(", ")} }
`);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const nodes = hosts.map(({ name, address }) => ({
    name,
    machineId: name,
    addresses: [{ interface: "eth0", address, prefixLength: 24 }],
    servicesSeen: [],
    agentVersion: "0.4.0",
    online: true,
  }));
  const { plan, refusals } = planFleet({ intent: parsed.intent, inventory: { nodes }, parent: null });
  if (plan === null) throw new Error(JSON.stringify(refusals));
  return plan.policies;
}

/** Two hosts, and a machine that stands in for the pair. The two sides check each other from outside. */
async function startSite(work: string, { net, rules, build }: SiteOptions): Promise<Site> {
  const bridge = `br${net}`;
  buildSwitch(bridge);
  const mscsAddresses = [{ address: `10.${net}.0.51`, owner: "data/sql" }];
  const database = await addNamespace(`h${net}-db`, [`10.${net}.0.51`], bridge);
  const namespaces = [database];
  const servers = [await startNginx(database, work)];
  const ports = new Set<string>();
  const agents: WholeAgent[] = [];
  for (const [name, planned] of Object.entries(policiesOf(net, rules))) {
    if (planned.service !== "wlbs") continue;
    const namespace = await addNamespace(name, [`10.${net}.0.${agents.length + 1}`], bridge);
    namespaces.push(namespace);
    servers.push(await startNginx(namespace, work, [80, 443]));
    for (const { startPort } of planned.wlbs.rules) ports.add(`${startPort}`);
    const policy = { ...planned, wall: { ...planned.wall, mscsAddresses } };
    agents.push(await startWholeAgent(namespace, { build, policy, work }));
  }
  await until("both hosts serve", () => isServing(agents));
  const observer = start(database, [process.execPath, observerProgram, `10.${net}.0.100`, ...ports]);
  return {
    agents,
    stop() {
      for (const agent of agents) agent.stop();
      for (const server of [...servers, observer]) server.kill("SIGKILL");
      namespaces.forEach(removeNamespace);
    },
  };
}

async function isServing(agents: readonly WholeAgent[]): Promise<boolean> {
  const statuses = await Promise.all(agents.map((agent) => agent.status()));
  return statuses.every(
    (status) =>
      status?.state === "converged" &&
      status.leaseAlive &&
      status.members.length === agents.length &&
      status.rules.every(({ health, listener }) => health === "healthy" || listener === "listening"),
  );
}

/** A round is as long as the longest period of the agent's routine work. */
async function measure(context: Context, name: string, { agents }: Site): Promise<Cost> {
  const mean = (read: (agent: WholeAgent) => number): number =>
    agents.reduce((sum, agent) => sum + read(agent), 0) / agents.length;
  const read = () => ({
    s: monotonicNowMs() / 1000,
    cpuS: mean((agent) => agent.cpuS()),
    started: mean((agent) => agent.started()),
  });
  const cost: Cost = { cpu: [], started: [] };
  const rounds = context.isQuick ? 1 : 3;
  for (let round = 1; round <= rounds; round += 1) {
    const before = read();
    await pause(60_000);
    const after = read();
    const cpu = (100 * (after.cpuS - before.cpuS)) / (after.s - before.s);
    const started = (after.started - before.started) / (after.s - before.s);
    cost.cpu.push(cpu);
    cost.started.push(started);
    const result = `${cpu.toFixed(2)} % of a core, ${started.toFixed(2)} processes per second`;
    context.progress(`round ${round} of ${rounds}, ${name}: ${result}`);
  }
  if (!(await isServing(agents))) throw new Error(`A host stopped serving during the measurement (${name}).`);
  return cost;
}

async function buildBaseline(work: string): Promise<string> {
  const source = join(work, "baseline");
  await extractSource(baseline.commit, source);
  execFileSync(process.execPath, [join(source, "agents/node/build.mjs")]);
  return join(source, "agents/node/dist");
}

export const idleHost: Benchmark = {
  name: "idle-host",
  title: `CPU time and processes of an idle host at the first site's presets, against ${baseline.name}`,
  needs: [
    { program: "nginx", package: "nginx" },
    { program: "git", package: "git" },
  ],
  async run(context) {
    const { work, modulePath } = context;
    const released = await buildBaseline(work);
    const rows: Row[] = [];
    for (const [index, { name, rules }] of sites.entries()) {
      const ours = await startSite(work, { net: 60 + 2 * index, rules, build: dirname(modulePath) });
      const theirs = await startSite(work, { net: 61 + 2 * index, rules, build: released });
      // Measure the steady state: V8 spends the first minutes compiling hot code.
      await pause(context.isQuick ? 20_000 : 120_000);
      const costs = await Promise.all([
        measure(context, `${name}, this build`, ours),
        measure(context, `${name}, ${baseline.name}`, theirs),
      ]);
      ours.stop();
      theirs.stop();
      rows.push(...rowsOf(name, ...costs));
    }
    return rows;
  },
};

function rowsOf(site: string, ours: Cost, theirs: Cost): Row[] {
  const note =
    "the whole agent and its programs, mean of two hosts in direct mode with virtual heartbeats; a simulated controller, and no systemd";
  const row = (part: keyof Cost) =>
    ({
      figure: "idle-host",
      statistic: "median",
      ours: ours[part],
      against: { name: baseline.name, values: theirs[part] },
      judged: "ratio",
      note,
    }) as const;
  return [
    {
      ...row("cpu"),
      what: `CPU time, ${site}`,
      unit: "% of a core",
      goal: { atMost: 0.48 },
      bound: { atMost: 0.6 },
    },
    { ...row("started"), what: `processes started, ${site}`, unit: "per second", goal: null, bound: null },
  ];
}
