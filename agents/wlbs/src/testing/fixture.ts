/**
 * The fixture for real-packet tests: three hosts with a service and an agent, a client, and helpers to query them.
 * Importing this builds the fixture in the process's namespaces (see `namespaces.ts`).
 */

import { fileURLToPath } from "node:url";
import { bucketOf, type PortRule, parseTable, type RuleView, type WlbsStatus } from "@bulkhead/core/wlbs";
import { sampleRule } from "@bulkhead/core/wlbs/testing/sample";
import { bundled } from "./bundled.ts";
import {
  addNamespace,
  buildBridge,
  monotonicNowMs,
  type Namespace,
  type Program,
  sh,
  start,
  until,
  withoutPriority,
} from "./namespaces.ts";
import { isConverged, recordReport, type StatusHistory, statusOf } from "./reports.ts";
import { hostNames, scenarioPolicy, vip } from "./scenario-policy.ts";
import { serviceOptions } from "./service-node.ts";
import { count } from "./tally.ts";

const sources = Array.from({ length: 16 }, (_, index) => `10.9.0.${200 + index}`);
/** The number of hosts, from 1 to 32. */
const hostCount = Number(process.env["WLBS_PROOF_HOSTS"] ?? 3);
/** Dozens of agents on one machine need NLB's slower heartbeat. */
const heartbeat = hostCount > 8 ? { periodMs: 1_000, tolerance: 5 } : { periodMs: 200, tolerance: 5 };
const healthPort = 7_070;
const healthProbe: NonNullable<PortRule["probe"]> = {
  check: { kind: "tcp", port: healthPort },
  periodMs: hostCount > 8 ? 2_000 : 200,
  timeoutMs: 200,
  rise: 2,
  fall: 2,
  whenAllFail: "serve",
};
export const policy = scenarioPolicy(hostCount, {
  heartbeat,
  rules: [
    sampleRule(hostCount, { name: "web", probe: healthProbe }),
    sampleRule(hostCount, { name: "shop", startPort: 8080, endPort: 8080, affinity: "network" }),
    sampleRule(hostCount, {
      name: "names",
      startPort: 5300,
      endPort: 5300,
      protocol: "udp",
      affinity: "single",
    }),
  ],
});
export const whole = { service: "wlbs", wlbs: policy, wall: { vips: [], mscsAddresses: [] } };
const policyText = JSON.stringify(whole);
const file = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

export interface Host extends StatusHistory {
  name: string;
  namespace: Namespace;
  server: Program;
  agent: Program;
  stateDir: string;
}

export const result: Record<string, unknown> = {};
// The mount is private to this namespace, so nothing is visible or left behind on the machine.
const directory = "/mnt";
sh(`mount -t tmpfs none ${directory}`);
const hostProgram = bundled(file("host-program.ts"), file("breakable-thread.ts"), `${directory}/plain`);

buildBridge();
export const clientNamespace = await addNamespace("client", sources);
export const hosts: Host[] = [];
for (const [index, name] of hostNames(hostCount).entries()) {
  const namespace = await addNamespace(name, [`10.9.0.${index + 1}`]);
  if (hostCount > 8) namespace.by = withoutPriority;
  const argv = [file("server-program.ts"), name, "80,8080,9000", "5300", `${healthPort}`];
  const server = await new Promise<Program>((resolve) => {
    const started: Program = start(namespace, argv, () => resolve(started));
  });
  hosts.push({
    name,
    namespace,
    server,
    stateDir: `${directory}/${name}`,
    history: [],
    agent: null as unknown as Program,
  });
}
export const client = start(clientNamespace, [file("client-program.ts"), vip, sources.join(",")]);
export const [first, second, third] = hosts as [Host, Host, Host];

export function startAgent(host: Host): void {
  host.history = [];
  const argv = [...serviceOptions(), hostProgram, host.name, policyText, host.stateDir];
  host.agent = start(host.namespace, argv, (event) => recordReport(host, event));
}

/** A host that starts may join before its probe has a result. It then gets its share in a second convergence. */
export function isFullyConverged(): boolean {
  const hasShare = ({ state, health, ownedCount }: RuleView): boolean =>
    ownedCount > 0 || state !== "enabled" || health === "failing";
  return isConverged(hosts) && hosts.every((host) => statusOf(host)?.rules.every(hasShare));
}

/**
 * Makes an observation that is valid only while no buckets move. On an overloaded machine a host may drop out briefly
 * and trigger a redistribution, in which case the observation is repeated.
 */
export async function observeWhileStable<Facts>(
  among: readonly Host[],
  observe: () => Promise<Facts>,
): Promise<Facts> {
  const epochs = (): string => among.map((host) => statusOf(host)?.epoch).join();
  const isSteady = (): boolean => isConverged(among, among.length);
  for (let left = 5; ; left -= 1) {
    await until("a steady cluster", isSteady);
    const before = epochs();
    const facts = await observe();
    await until("a steady cluster", isSteady);
    if (epochs() === before) return facts;
    if (left === 0) throw new Error("the cluster did not settle");
  }
}

/** The expected owner of a connection, according to the table that the hosts report for a rule. */
export function ownerOf(rule: string, from: { address: string; port: number }): string {
  const { rules = [], tables = [] } = statusOf(first) ?? {};
  const table = parseTable(tables[rules.find(({ name }) => name === rule)?.table ?? -1] ?? "");
  const affinity = policy.rules.find(({ name }) => name === rule)?.affinity ?? "single";
  return `host-${table?.[bucketOf(affinity, from, policy.hashSeed)]}`;
}

/** The number of the first rule's buckets that a host is draining. */
export const drainedBy = (host: Host): number | undefined => statusOf(host)?.rules[0]?.drainingCount;

/** A host's reported status for one rule. */
export const ruleOf = (host: Host, name: string): WlbsStatus["rules"][number] | undefined =>
  statusOf(host)?.rules.find((rule) => rule.name === name);

export interface Connection {
  address: string;
  port: number;
  host: string;
}

/** Opens and closes new connections to port 80. Reports which hosts accepted them and how many matched the table. */
export async function fresh(among: readonly Host[], many: number): Promise<Record<string, unknown>> {
  const facts = await observeWhileStable(among, async () => {
    const connections = await hold("fresh", 80, many);
    const asPredicted = connections.filter((one) => one.host === ownerOf("web", one)).length;
    return { of: many, asPredicted, hosts: count(connections.map(({ host }) => host)) };
  });
  await client.ask({ verb: "drop", name: "fresh" });
  return facts;
}

interface DatagramAnswers extends Connection {
  hosts: string[];
  twice: number;
}

/** Sends five datagrams from each of the 16 addresses. Reports which hosts replied and how many matched the table. */
export async function datagrams(bytes: number, rule = "names"): Promise<Record<string, unknown>> {
  const { answers } = await client.ask({ verb: "datagrams", port: 5300, bytes });
  const all = answers as DatagramAnswers[];
  const strangers = (one: DatagramAnswers): number =>
    one.hosts.filter((host) => host !== ownerOf(rule, one)).length;
  return {
    answered: all.filter(({ hosts }) => hosts.length >= 5).length,
    elsewhere: all.reduce((sum, one) => sum + strangers(one), 0),
    twice: all.reduce((sum, { twice }) => sum + twice, 0),
    hosts: count(all.flatMap((one) => one.hosts)),
  };
}

/** Opens a named set of connections, closing any earlier set with that name. */
export async function hold(name: string, port: number, many: number): Promise<Connection[]> {
  await client.ask({ verb: "drop", name });
  const { connections } = await client.ask({ verb: "hold", name, port, count: many });
  return connections as Connection[];
}

export async function section(name: string, run: () => Promise<unknown>): Promise<void> {
  const startedAt = monotonicNowMs();
  result[name] = await run();
  process.stderr.write(
    `${name} ${Math.round(monotonicNowMs() - startedAt)} ms: ${JSON.stringify(result[name])}\n`,
  );
}

export interface Probe {
  at: number;
  host: string | null;
}

export async function stopProbing(): Promise<Probe[]> {
  const { probes } = await client.ask({ verb: "stop-probing" });
  return (probes as Probe[]).toSorted((a, b) => a.at - b.at);
}

export function outage(probes: readonly Probe[], since: number): Record<string, number> {
  const failed = probes.filter(({ at, host }) => host === null && at >= since);
  return {
    probes: probes.length,
    failed: failed.length,
    failedBefore: probes.filter(({ at, host }) => host === null && at < since).length,
    firstFailureMs: Math.round((failed[0]?.at ?? since) - since),
    servedAgainMs: Math.round((failed.at(-1)?.at ?? since) - since),
  };
}

export function convergenceCounts(among: readonly Host[]): number[] {
  return among.map((host) => statusOf(host)?.convergenceCount ?? 0);
}

/** True once every host has converged again since the counts in `before` were taken. */
export function hasReconverged(among: readonly Host[], before: readonly number[]): boolean {
  return convergenceCounts(among).every((converged, index) => converged > (before[index] ?? 0));
}
