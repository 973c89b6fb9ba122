/** A benchmark cluster: real agents in separate network namespaces, and the status reports they send. */

import { rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import {
  type BucketTable,
  type PortRule,
  parseTable,
  type WlbsPolicy,
  type WlbsStatus,
} from "@bulkhead/core/wlbs";
import { inside, until } from "../namespaces.ts";
import { serviceNode } from "../service-node.ts";
import type { Context } from "./benchmark.ts";
import { addNamespace, type Namespace, type Program, start } from "./network.ts";

/** A copy of the heartbeat presets in packages/spec, which the agent may not import (`nlb`: KB 193601). */
export const heartbeats = {
  fast: { periodMs: 100, tolerance: 3 },
  default: { periodMs: 125, tolerance: 4 },
  virtual: { periodMs: 250, tolerance: 8 },
  nlb: { periodMs: 1000, tolerance: 5 },
} as const;

export interface ClusterOptions {
  /** N in the addresses 10.N.0.x. Also keeps the names and multicast groups of two clusters distinct. */
  net: number;
  hostCount: number;
  heartbeat: { periodMs: number; tolerance: number };
  /** Direct mode with unicast heartbeats, instead of multicast. */
  isDirect?: boolean;
}

interface Report {
  at: number;
  status: WlbsStatus;
}

export interface BenchHost {
  name: string;
  hostId: number;
  address: string;
  namespace: Namespace;
  agent: Program | null;
  /** Newest last. */
  reports: Report[];
}

export interface Cluster {
  vip: string;
  policy: WlbsPolicy;
  hosts: BenchHost[];
  context: Context;
}

const program = fileURLToPath(new URL("./agent-program.mjs", import.meta.url));

type RuleOptions = Pick<PortRule, "name" | "startPort" | "protocol">;

const ruleOptions: RuleOptions[] = [
  { name: "web", startPort: 80, protocol: "tcp" },
  { name: "echo", startPort: 5300, protocol: "udp" },
  { name: "kept", startPort: 5301, protocol: "tcp" },
];

function ruleOf(options: RuleOptions, hostIds: readonly number[]): PortRule {
  return {
    ...options,
    vip: null,
    endPort: options.startPort,
    mode: "multiple",
    affinity: "none",
    affinityTimeoutMin: 0,
    weights: hostIds.map((hostId) => ({ hostId, weight: 50 })),
    priorities: [],
    probe: null,
  };
}

/** Port rules: HTTP on 80, the takeover benchmark's echo on UDP 5300, and the long-lived echo on TCP 5301. */
function policyOf({ net, hostCount, heartbeat, isDirect }: ClusterOptions): WlbsPolicy {
  const hostIds = Array.from({ length: hostCount }, (_, index) => index + 1);
  return {
    cluster: `bench-${net}`,
    internetName: null,
    vips: [{ address: `10.${net}.0.100`, prefixLength: 24 }],
    mode: "multicast",
    clusterMac: `03:bf:0a:${net.toString(16).padStart(2, "0")}:00:64`,
    heartbeat,
    partition: "serve",
    filterIcmp: false,
    hosts: hostIds.map((hostId) => ({
      node: `h${net}-${hostId}`,
      hostId,
      dedicatedIp: `10.${net}.0.${hostId}`,
      prefixLength: 24,
      interface: "eth0",
      initialState: "started",
      retainSuspended: false,
    })),
    rules: ruleOptions.map((options) => ruleOf(options, hostIds)),
    hashSeed: 0x5eed,
    heartbeatGroup: `239.255.${net}.100`,
    heartbeatPort: 7719,
    ...(isDirect && { mode: "direct", clusterMac: null, heartbeatTransport: "unicast" }),
  };
}

/** Creates any namespaces that are not given. Starts no agents. */
export async function addCluster(
  context: Context,
  options: ClusterOptions,
  given: Namespace[] = [],
): Promise<Cluster> {
  const policy = policyOf(options);
  const hosts: BenchHost[] = [];
  for (const { node, hostId, dedicatedIp } of policy.hosts) {
    const namespace = given[hostId - 1] ?? (await addNamespace(node, [dedicatedIp]));
    hosts.push({ name: node, hostId, address: dedicatedIp, namespace, agent: null, reports: [] });
  }
  return { vip: `10.${options.net}.0.100`, policy, hosts, context };
}

/** Starts a host's agent, or restarts it as after a crash, with its saved state intact. */
export function startAgent({ policy, context }: Cluster, host: BenchHost): void {
  const stateDir = join(context.work, host.name);
  const whole = {
    service: "wlbs",
    wlbs: policy,
    wall: { vips: [], mscsAddresses: [] },
  };
  host.reports = [];
  const argv = [...serviceNode(), program, context.modulePath, host.name, JSON.stringify(whole), stateDir];
  host.agent = start(host.namespace, argv, (event) => {
    if (event["event"] !== "status" || event["status"] === undefined) return;
    host.reports.push({ at: Number(event["at"]), status: event["status"] as WlbsStatus });
    if (host.reports.length > 5_000) host.reports.splice(0, 1_000);
  });
}

/** Kills the agent and removes its kernel state, as a reboot would. */
export function wipe({ vip, context }: Cluster, host: BenchHost): void {
  host.agent?.kill("SIGKILL");
  host.agent = null;
  inside(host.namespace, `nft flush ruleset; ip xfrm policy flush; ip addr flush dev eth0 to ${vip}/32`);
  rmSync(join(context.work, host.name), { recursive: true, force: true });
}

export const statusOf = (host: BenchHost): WlbsStatus | undefined => host.reports.at(-1)?.status;

/** The first rule's bucket table, as this host sees it. */
export function tableOf(host: BenchHost): BucketTable | null {
  return parseTable(statusOf(host)?.tables[0] ?? "");
}

/** Whether exactly these hosts share all buckets, and each of them reports so. */
export function isConverged(among: readonly BenchHost[]): boolean {
  return among.every((host) => {
    const status = statusOf(host);
    if (status?.state !== "converged" || !status.leaseAlive) return false;
    const owners = new Set(tableOf(host));
    return owners.size === among.length && among.every(({ hostId }) => owners.has(hostId));
  });
}

/** Starts any agents that are not running, and waits until all hosts share the buckets. */
export async function converge(cluster: Cluster): Promise<void> {
  for (const host of cluster.hosts) if (host.agent === null) startAgent(cluster, host);
  await until(`cluster ${cluster.policy.cluster} converges`, () => isConverged(cluster.hosts), 120_000);
}

/** Kills all of the cluster's agents. */
export function stopCluster(cluster: Cluster): void {
  for (const host of cluster.hosts) wipe(cluster, host);
}
