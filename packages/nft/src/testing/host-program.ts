/** A WLBS host without an agent: the nftables backend, and services that reply with its name (TCP 80, 443; UDP 53). */

import { spawnSync } from "node:child_process";
import dgram from "node:dgram";
import net from "node:net";
import type { DataPlane } from "@bulkhead/core/wlbs";
import { openLoopback } from "@bulkhead/net";
import { NftBackend } from "../backend.ts";
import { readLeaseLeftMs } from "../nft-output.ts";
import { InteractiveNft } from "../nft-shell.ts";
import { renewalPacket } from "../ruleset/renewals.ts";
import { serveCommands } from "./commands.ts";

const name = process.argv[2] ?? "host";
const shell = new InteractiveNft(1_000);
/** The number of renewals that went through nft. */
let renewalsByNft = 0;
const countingShell = {
  request: (lines: readonly string[]) => {
    if (lines.some((line) => line.includes(" leased "))) renewalsByNft += 1;
    return shell.request(lines);
  },
  close: () => shell.close(),
};
/** Whether the lease is renewed by packet or only through nft. */
let way: "packets" | "nft" = "packets";
let timesPutBack = 0;
const leftOut: string[] = [];
const newBackend = (): NftBackend =>
  new NftBackend({
    shell: countingShell,
    openLoopback: way === "packets" ? openLoopback : null,
    onUnsupported: (_, problem) => leftOut.push(problem),
    onRestored: () => {
      timesPutBack += 1;
    },
  });
let backend = newBackend();

/** Restores the typed arrays that JSON turned into plain objects. */
function planeOf(text: DataPlane): DataPlane {
  const tables = text.tables.map((table) => ({
    ...table,
    marks: Uint8Array.from(Object.values(table.marks)),
    owners: table.owners && Uint8Array.from(Object.values(table.owners)),
  }));
  return { ...text, tables };
}

for (const port of [80, 443]) {
  net
    .createServer((socket) => {
      socket.on("error", () => undefined);
      socket.on("data", (data) => (data.toString() === "close" ? socket.end() : socket.write(`${name}\n`)));
      socket.write(`${name}\n`);
    })
    .listen(port, "::");
}
/** Replies must come from the VIP, so bind a socket to it once it is configured. */
function answerDatagrams(vip: string): void {
  const socket = dgram.createSocket(vip.includes(":") ? "udp6" : "udp4");
  socket.on("error", () => socket.close());
  socket.on("message", (_, from) => socket.send(name, from.port, from.address));
  socket.bind(53, vip);
}

function leaseLeftMs(): number {
  const list = ["list", "set", "netdev", "bulkhead", "leased"];
  return readLeaseLeftMs(spawnSync("nft", list, { encoding: "utf8" }).stdout);
}

/** When the kernel's lease expires, or slightly earlier, because each reading is timed from its request. */
function leaseEnd(): number {
  for (let endsAt = 0; ;) {
    const askedAt = performance.now();
    const leftMs = leaseLeftMs();
    if (leftMs === 0) return endsAt;
    endsAt = Math.max(endsAt, askedAt + leftMs);
  }
}

serveCommands({
  answerDatagrams: (vips: string[]) => vips.forEach(answerDatagrams),
  set: (plane: DataPlane | null, leaseMs: number) => {
    const endsAt = performance.now() + leaseMs;
    return backend.set(plane && planeOf(plane), () => endsAt - performance.now());
  },
  renew: (leaseMs: number) => {
    const endsAt = performance.now() + leaseMs;
    return backend.renew(() => endsAt - performance.now());
  },
  /** Times renewals and changes, in ms each. */
  /** How much earlier than requested the kernel expires a lease of `leaseMs`. */
  leaseEndsEarlyMs: async (leaseMs: number) => {
    const endsAt = performance.now() + leaseMs;
    await backend.renew(() => endsAt - performance.now());
    return endsAt - leaseEnd();
  },
  /** Simulates a pause during a renewal, which must not be mistaken for kernel latency. */
  renewAfterSleep: async () => {
    let asked = 0;
    await backend.renew(() => (++asked === 1 ? 5_000 : 2_000));
    return backend.renew(() => 500);
  },
  renewBeside: async (plane: DataPlane) => {
    const set = backend.set(planeOf(plane), () => 5_000);
    const renewed = await Promise.all(Array.from({ length: 20 }, () => backend.renew(() => 5_000)));
    await set;
    return renewed;
  },
  /** Sends a signal to the nft process that renews the lease. */
  signalNft: (signal: NodeJS.Signals) => {
    // PID 0 would signal our own process group.
    if (shell.pid === undefined) throw new Error("no nft is running");
    process.kill(shell.pid, signal);
  },
  /** Simulates an agent restart that loses all in-memory state. */
  restart: (newWay: typeof way = "packets") => {
    way = newWay;
    backend.close();
    backend = newBackend();
  },
  /** Sends a renewal with the wrong secret, and resolves once it has passed through loopback. */
  forge: (port: number, ms: number) =>
    new Promise((resolve) => {
      const socket = dgram.createSocket("udp4");
      socket.send(renewalPacket({ port, secret: "00".repeat(8) }, ms, 1), port, "127.0.0.1", () =>
        socket.close(() => resolve(true)),
      );
    }),
  leftOut: () => leftOut.splice(0),
  timesPutBack: () => timesPutBack,
  renewalsByNft: () => renewalsByNft,
  counters: () => backend.counters(),
  isLeaseAlive: () => leaseLeftMs() > 0,
  connections: () => backend.connections(),
  /** Sends a datagram from the dedicated IP to the heartbeat group, like the agent's probes. */
  probe: (group: string, port: number, from: string) =>
    new Promise((resolve) => {
      const socket = dgram.createSocket("udp4");
      socket.bind(0, from, () => {
        socket.setMulticastInterface(from);
        socket.send("probe", port, group, () => socket.close(() => resolve(true)));
      });
    }),
  /** Sends a datagram from the VIP to a closed port and returns the outcome. */
  refused: (vip: string, address: string) =>
    new Promise((resolve) => {
      const socket = dgram.createSocket(vip.includes(":") ? "udp6" : "udp4");
      const end = (result: string): void => {
        clearTimeout(limit);
        socket.close();
        resolve(result);
      };
      const limit = setTimeout(() => end("no answer"), 2_000);
      socket.on("error", (error: NodeJS.ErrnoException) => end(error.code ?? error.message));
      socket.bind(0, vip, () => socket.connect(9, address, () => socket.send("x")));
    }),
  dial: (host: string, port: number, localAddress?: string) =>
    new Promise((resolve) => {
      const socket = net.connect({ host, port, ...(localAddress && { localAddress }) });
      socket.once("data", (data) => (socket.destroy(), resolve(data.toString().trim())));
      socket.once("error", (error) => resolve(error.message));
    }),
});
