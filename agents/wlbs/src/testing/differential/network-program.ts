/** One side of the differential test: machines on a bridge, and their clients. It runs in its own namespaces, and serves JSON lines. */
import { createSocket } from "node:dgram";
import { existsSync, readFileSync } from "node:fs";
import { connect } from "node:net";
import { createInterface } from "node:readline";
import { raiseProcessPriority } from "../../process-priority.ts";
import { buildBridge, sh } from "../namespaces.ts";
import { diskOf, Machine } from "./machine.ts";
import {
  type Event,
  machineNames,
  type Name,
  type Observation,
  type Request,
  type Software,
} from "./types.ts";

const machines = new Map<Name, Machine>();
const reportedHooks = new Map<Name, number>();

async function cause(event: Event, software: Software): Promise<void> {
  const [name, verb, object] = event.split(" ") as [Name, string, string];
  const machine = machines.get(name) ?? new Machine(name);
  machines.set(name, machine);
  if (verb === "boots") await machine.boot(software);
  else if (verb === "dies") machine.die();
  else if (verb === "starts") machine.startWorker();
  else if (verb === "stops") machine.run("killall worker");
  else if (verb === "fails") machine.run(`touch /run/${object}.fails`);
  else if (verb === "passes") machine.run(`rm /run/${object}.fails`);
  else sh(`ip link set ${name}-${object} ${verb === "loses" ? "down" : "up"}`);
}

/** Resolves with the name of the machine that replies to one client. */
async function call(host: string, client: number, isUdp: boolean): Promise<string> {
  const address = host.includes(":") ? "fd20::254" : `10.99.0.${client + 1}`;
  const abort = new AbortController();
  const { signal } = abort;
  const reply = await new Promise((resolve) => {
    const fail = () => resolve("none");
    // The immediate lets a reply count that arrived while this process was not running.
    setTimeout(() => setImmediate(fail), 800);
    if (isUdp)
      createSocket({ type: "udp4", signal }, resolve).on("error", fail).bind(0, address).send("?", 80, host);
    else connect({ host, port: 80, localAddress: address, signal }).on("data", resolve).on("error", fail);
  });
  abort.abort();
  return String(reply);
}

async function callAll(host: string, clients: number, isUdp: boolean): Promise<string[]> {
  const replies: string[] = [];
  while (replies.length < clients) {
    const batch = { length: Math.min(40, clients - replies.length) };
    replies.push(
      ...(await Promise.all(Array.from(batch, (_, at) => call(host, replies.length + at, isUdp)))),
    );
  }
  return replies;
}

function newHooks(name: Name): string[] {
  const file = `${diskOf(name)}/hooks`;
  const all = existsSync(file) ? readFileSync(file, "utf8").split("\n").slice(0, -1) : [];
  const reported = reportedHooks.get(name);
  reportedHooks.set(name, all.length);
  return all.slice(reported);
}

async function serve(request: Request): Promise<Partial<Observation>> {
  if ("event" in request) return cause(request.event, request.software).then(() => ({}));
  return {
    replies: await Promise.all(request.vips.map((vip) => callAll(vip, request.clients, request.isUdp))),
    hooks: Object.fromEntries(machineNames.map((name) => [name, newHooks(name)])),
  };
}

// The agents do this too. It keeps keepalived, the services and the clients responsive on a busy machine.
raiseProcessPriority();
buildBridge();
// The spare port keeps the bridge up while no machine is. The clients are behind the bridge's address, as behind a router.
sh(`set -e; mount -t tmpfs -o mode=755 none /run; ip link set br0 address 02:00:00:00:00:fe
  ip link add spare up master br0 type veth peer spare-end; ip link set spare-end arp off up
  ip addr add 10.20.0.254/24 dev br0; ip addr add fd20::254/64 dev br0 nodad
  ip addr add 10.99.0.1/24 dev lo; sysctl -q net.ipv4.conf.all.arp_announce=2`);
process.stdout.write('{"event":"ready"}\n');
for await (const line of createInterface({ input: process.stdin }))
  process.stdout.write(`${JSON.stringify(await serve(JSON.parse(line) as Request))}\n`);
process.exit(0);
