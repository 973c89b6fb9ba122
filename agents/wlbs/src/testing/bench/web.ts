/** Web servers and load generators for benchmarks: nginx on a host and wrk on a client. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { inside, until } from "../namespaces.ts";
import { type Namespace, type Program, start } from "./network.ts";
import { cpuS, exitedChildrenCpuS } from "./processes.ts";

/** 8 MB, so that packet cost dominates request cost. */
const largeBytes = 8_000_000;

const config = (directory: string, ports: readonly number[]): string => `
user root; worker_processes 1; daemon off; pid ${directory}/pid; error_log ${directory}/log;
events { worker_connections 4096; }
http {
  access_log off; keepalive_requests 1000000000; sendfile on; tcp_nopush on; default_type text/plain;
  client_body_temp_path ${directory}; proxy_temp_path ${directory}; fastcgi_temp_path ${directory};
  uwsgi_temp_path ${directory}; scgi_temp_path ${directory};
  server { ${ports.map((port) => `listen ${port} backlog=4096;`).join(" ")} root ${directory}; location = /small { return 200 "ok\\n"; } }
}`;

/** Starts nginx in the namespace. /small returns three bytes, and /large returns `largeBytes`. */
export async function startNginx(namespace: Namespace, work: string, ports = [80]): Promise<Program> {
  const directory = join(work, `nginx-${namespace.name}`);
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, "large"), Buffer.alloc(largeBytes));
  writeFileSync(join(directory, "nginx.conf"), config(directory, ports));
  const program = start(namespace, [
    "nginx",
    "-c",
    join(directory, "nginx.conf"),
    "-e",
    join(directory, "log"),
  ]);
  await until(`nginx on ${namespace.name}`, () => inside(namespace, "ss -ltn").includes(":80 "));
  return program;
}

/** One round's throughput, per second of wall time and per CPU second of client and servers combined. */
export interface Load {
  requests: number;
  bytes: number;
  requestsOfCpu: number;
  bytesOfCpu: number;
}

export interface LoadOptions {
  url: string;
  connections: number;
  seconds: number;
  /** The server-side processes, whose CPU time is counted. */
  workers: readonly Program[];
  /** Opens a new connection for every request. */
  isFresh?: boolean;
}

/** Throws if any request failed, because a rate that includes errors is meaningless. */
export async function load(client: Namespace, options: LoadOptions): Promise<Load> {
  const pids = options.workers.map(({ pid }) => pid);
  const spent = (): number => cpuS(pids) + exitedChildrenCpuS();
  const before = spent();
  const text = await runWrk(client, options);
  const cpu = spent() - before;
  const [, amount = "0", unit = "B"] = /Transfer\/sec:\s+([\d.]+)(\w+)/.exec(text) ?? [];
  const requests = Number(/Requests\/sec:\s+([\d.]+)/.exec(text)?.[1] ?? 0);
  const bytes = Number(amount) * (scale[unit] ?? 1);
  const [, took = "0", per] = /requests in ([\d.]+)(ms|s)/.exec(text) ?? [];
  const ofCpu = Number(took) / (per === "ms" ? 1_000 : 1) / cpu;
  return { requests, bytes, requestsOfCpu: requests * ofCpu, bytesOfCpu: bytes * ofCpu };
}

const scale: Record<string, number> = { B: 1, KB: 1024, MB: 1024 ** 2, GB: 1024 ** 3 };

async function runWrk(
  client: Namespace,
  { url, connections, seconds, isFresh }: LoadOptions,
): Promise<string> {
  const lines: string[] = [];
  const header = isFresh ? ["-H", "Connection: close"] : [];
  // wrk accepts only whole seconds, but prints its report when interrupted.
  const sooner = Number.isInteger(seconds) ? [] : ["timeout", "-s", "INT", `${seconds}`];
  const argv = [
    ...sooner,
    "wrk",
    "-t",
    "1",
    "-c",
    `${connections}`,
    "-d",
    `${Math.ceil(seconds)}s`,
    ...header,
    url,
  ];
  const program = start(client, argv, (event) => lines.push(String(event["line"])));
  await program.exited;
  await until("wrk's report", () => lines.some((line) => line.startsWith("Transfer/sec")));
  const text = lines.join("\n");
  const errors = /(Socket errors:.*|Non-2xx.*)/.exec(text)?.[1];
  if (errors && !isOnlyReads(errors)) throw new Error(`${url}: ${errors}`);
  return text;
}

/** wrk counts a read error for every connection that the server closes on request. */
function isOnlyReads(errors: string): boolean {
  return /connect 0, read \d+, write 0, timeout 0/.test(errors);
}
