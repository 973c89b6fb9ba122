/** A VRRP group for benchmarks: keepalived with default settings except for the interval, in separate namespaces. */

import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { OnEvent } from "../json-lines.ts";
import { inside } from "../namespaces.ts";
import type { Context } from "./benchmark.ts";
import { addNamespace, type Namespace, type Program, start } from "./network.ts";

export interface VrrpHost {
  name: string;
  namespace: Namespace;
  configFile: string;
  daemon: Program | null;
  /** The times at which it became master, on the shared clock. */
  masterSince: number[];
}

/** The hosts need distinct priorities instead of the default 100, so that the first one becomes master. */
function config(net: number, priority: number, intervalS: number): string {
  return `global_defs {
  router_id bench
  vrrp_version 3
}
vrrp_instance bench {
  state BACKUP
  interface eth0
  virtual_router_id ${net}
  priority ${priority}
  advert_int ${intervalS}
  virtual_ipaddress {
    10.${net}.0.100/24
  }
}
`;
}

/** Creates hosts in 10.NET.0.0/24 that share the virtual IP 10.NET.0.100. The first has the highest priority. */
export async function addVrrp(
  context: Context,
  {
    net,
    hostCount,
    intervalS,
    bridge,
  }: { net: number; hostCount: number; intervalS: number; bridge?: string },
): Promise<VrrpHost[]> {
  const hosts: VrrpHost[] = [];
  for (let number = 1; number <= hostCount; number += 1) {
    const name = `k${net}-${number}`;
    const configFile = join(context.work, `${name}.conf`);
    writeFileSync(configFile, config(net, 100 + hostCount - number, intervalS));
    const namespace = await addNamespace(name, [`10.${net}.0.${number}`], bridge);
    hosts.push({ name, namespace, configFile, daemon: null, masterSince: [] });
  }
  return hosts;
}

const pidFiles = ({ work }: Context, { name }: VrrpHost): string[] => [
  join(work, `${name}.pid`),
  join(work, `${name}.vrrp`),
];

/** Starts the daemon and watches its log for transitions to master. */
export function startVrrp(context: Context, host: VrrpHost, onLine: OnEvent = () => undefined): Program {
  const [parent = "", child = ""] = pidFiles(context, host);
  const files = ["-f", host.configFile, "-p", parent, "-r", child, "-c", `${parent}.checkers`];
  const argv = ["sh", "-c", 'exec "$@" 2>&1', "sh", "keepalived", "-n", "-l", "-D", ...files];
  host.daemon = start(host.namespace, argv, (event) => {
    if (/Entering MASTER STATE/.test(String(event["line"])))
      host.masterSince.push(Number(process.hrtime.bigint()) / 1e6);
    onLine(event);
  });
  return host.daemon;
}

/** Kills both processes: VRRP runs in a child that has its own process group. */
export function killVrrp(context: Context, host: VrrpHost): void {
  host.daemon?.kill("SIGKILL");
  host.daemon = null;
  const [file] = pidFiles(context, host).slice(-1);
  if (file === undefined || !existsSync(file)) return;
  process.kill(Number(readFileSync(file, "utf8")), "SIGKILL");
  rmSync(file);
}

/** Kills the daemon and removes the address, as a reboot would. */
export function wipeVrrp(context: Context, net: number, host: VrrpHost): void {
  killVrrp(context, host);
  inside(host.namespace, `ip addr del 10.${net}.0.100/24 dev eth0 2>/dev/null; true`);
}
