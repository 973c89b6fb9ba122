/** Two nginx servers and a client, behind each of the load balancers that the benchmarks compare. */

import { spawnSync } from "node:child_process";
import { appendFileSync, existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { inside, until } from "../namespaces.ts";
import type { Context } from "./benchmark.ts";
import { addCluster, converge, heartbeats, stopCluster } from "./cluster.ts";
import { addVrrp, startVrrp } from "./keepalived.ts";
import {
  addNamespace,
  buildSwitch,
  type Namespace,
  type Program,
  removeNamespace,
  start,
} from "./network.ts";
import { type Load, type LoadOptions, load, startNginx } from "./web.ts";

const servers = ["10.30.0.1", "10.30.0.2"];

function haproxyConfig(): string {
  const lines = servers.map((address, index) => `  server s${index + 1} ${address}:80`);
  return `global
  maxconn 4000
defaults
  mode tcp
  timeout connect 5s
  timeout client 60s
  timeout server 60s
listen web
  bind 10.30.0.100:80
  balance roundrobin
${lines.join("\n")}
`;
}

async function startHaproxy(namespace: Namespace, work: string): Promise<Program> {
  const file = join(work, "haproxy.cfg");
  writeFileSync(file, haproxyConfig());
  const program = start(namespace, ["haproxy", "-db", "-f", file]);
  await until("HAProxy listens", () => inside(namespace, "ss -ltn").includes(":80 "));
  return program;
}

interface Balancer {
  name: string;
  client: Namespace;
  address: string;
  /** The server-side processes, whose CPU time is counted. */
  workers: Program[];
  end(): void;
}

/** Each balancer has its own switch, so that its frames are not flooded to the others. */
export async function buildOurs(context: Context, { isDirect = false } = {}): Promise<Balancer> {
  buildSwitch();
  const cluster = await addCluster(context, { net: 31, hostCount: 2, heartbeat: heartbeats.fast, isDirect });
  const client = await addNamespace("h31-client", ["10.31.0.200"]);
  const namespaces = cluster.hosts.map(({ namespace }) => namespace);
  const webs = await Promise.all(namespaces.map((namespace) => startNginx(namespace, context.work)));
  await converge(cluster);
  const end = (): void => {
    for (const web of webs) web.kill("SIGKILL");
    stopCluster(cluster);
    [...namespaces, client].forEach(removeNamespace);
  };
  const agents = cluster.hosts.flatMap(({ agent }) => agent ?? []);
  return { name: "ours", client, address: cluster.vip, workers: [...webs, ...agents], end };
}

export async function buildHaproxy(context: Context): Promise<Balancer> {
  buildSwitch("br-haproxy");
  const add = (name: string, address: string): Promise<Namespace> =>
    addNamespace(name, [address], "br-haproxy");
  const namespaces = await Promise.all(servers.map((address, index) => add(`p-web-${index + 1}`, address)));
  const balancer = await add("p-haproxy", "10.30.0.100");
  const client = await add("p-client", "10.30.0.200");
  const programs = await Promise.all(namespaces.map((namespace) => startNginx(namespace, context.work)));
  programs.push(await startHaproxy(balancer, context.work));
  const end = (): void => {
    for (const program of programs) program.kill("SIGKILL");
    [...namespaces, balancer, client].forEach(removeNamespace);
  };
  return { name: "HAProxy", client, address: "10.30.0.100", workers: programs, end };
}

/** Loads the kernel's IPVS module, and returns false if there is none. */
export function loadIpvs(): boolean {
  spawnSync("modprobe", ["ip_vs"]);
  return existsSync("/proc/net/ip_vs");
}

/** Like the forwarding host in direct mode, the director serves half of the clients itself. */
export async function buildIpvs(context: Context): Promise<Balancer> {
  const [net, bridge] = [32, "br-ipvs"];
  const address = `10.${net}.0.100`;
  buildSwitch(bridge);
  const [director] = await addVrrp(context, { net, hostCount: 1, intervalS: 0.1, bridge });
  if (!director) throw new Error("There is no director.");
  const server = await addNamespace("v-web-2", [`10.${net}.0.2`], bridge);
  const client = await addNamespace("v-client", [`10.${net}.0.200`], bridge);
  inside(
    server,
    `sysctl -qw net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2; ip addr add ${address}/32 dev lo`,
  );
  const namespaces = [director.namespace, server];
  const webs = await Promise.all(namespaces.map((namespace) => startNginx(namespace, context.work)));
  appendFileSync(director.configFile, virtualServer(net));
  const daemon = startVrrp(context, director);
  const countServers = (): number =>
    inside(director.namespace, "cat /proc/net/ip_vs").split("Route").length - 1;
  await until("the director", () => director.masterSince.length > 0 && countServers() === 2);
  const end = (): void => {
    for (const web of webs) web.kill("SIGKILL");
    daemon.kill("SIGTERM");
    [...namespaces, client].forEach(removeNamespace);
  };
  return { name: "IPVS", client, address, workers: [...webs, daemon], end };
}

const virtualServer = (net: number): string => `virtual_server 10.${net}.0.100 80 {
  lb_algo rr
  lb_kind DR
  protocol TCP
${[1, 2].map((number) => `  real_server 10.${net}.0.${number} 80 {\n  }`).join("\n")}
}
`;

/** Returns each balancer's rounds. */
export async function loadInTurns(
  context: Context,
  balancers: readonly Balancer[],
  { path, ...options }: Pick<LoadOptions, "connections" | "isFresh"> & { path: string },
): Promise<Load[][]> {
  const results = balancers.map((): Load[] => []);
  const rounds = context.isQuick ? 5 : 15;
  for (let round = 1; round <= rounds; round += 1) {
    const rates: string[] = [];
    for (const [index, { name, client, address, workers }] of balancers.entries()) {
      const result = await load(client, { ...options, url: `http://${address}${path}`, seconds: 1, workers });
      results[index]?.push(result);
      rates.push(`${name} ${Math.round(result.requests)}`);
    }
    context.progress(`round ${round} of ${rounds}: ${rates.join(", ")} requests/s`);
  }
  return results;
}
