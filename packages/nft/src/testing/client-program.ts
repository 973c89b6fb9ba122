/** A test client: connects, holds connections open, sends datagrams, and reports which host answered. */
import dgram from "node:dgram";
import { once } from "node:events";
import net from "node:net";
import { serveCommands } from "./commands.ts";

interface Held {
  socket: net.Socket;
  owner: string;
}

let held: Held[] = [];
/** Exchanges that a command has started without waiting for them. They may need several retransmissions. */
const pending: Promise<unknown>[] = [];
const pendingLimitMs = 20_000;

/** Counts the replies from each host. */
function tally(names: readonly string[]): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const name of names) counts[name] = (counts[name] ?? 0) + 1;
  return counts;
}

function dial(options: net.TcpNetConnectOpts, limitMs: number): Promise<Held | string> {
  return new Promise((resolve) => {
    const socket = net.connect(options);
    const limit = setTimeout(() => (socket.destroy(), resolve("no answer")), limitMs);
    const end = (result: Held | string): void => {
      clearTimeout(limit);
      resolve(result);
    };
    socket.once("data", (data) => end({ socket, owner: data.toString().trim() }));
    socket.once("error", (error: NodeJS.ErrnoException) => end(error.code ?? error.message));
  });
}

/** Whether the connection still works and reaches the same host. */
function isAlive({ socket, owner }: Held, limitMs = 3_000): Promise<boolean> {
  return new Promise((resolve) => {
    if (socket.destroyed) return resolve(false);
    const limit = setTimeout(() => resolve(false), limitMs);
    const end = (result: boolean): void => {
      clearTimeout(limit);
      resolve(result);
    };
    socket.once("data", (data) => end(data.toString().trim() === owner));
    socket.once("error", () => end(false));
    socket.once("close", () => end(false));
    socket.write("?");
  });
}

function ask(address: string, port: number, payload: Buffer): Promise<string> {
  return new Promise((resolve) => {
    const socket = dgram.createSocket(address.includes(":") ? "udp6" : "udp4");
    const end = (result: string): void => {
      clearTimeout(limit);
      socket.close();
      resolve(result);
    };
    const limit = setTimeout(() => end("no answer"), 1_000);
    socket.on("error", (error) => end(error.message));
    socket.once("message", (message) => end(message.toString()));
    socket.send(payload, port, address);
  });
}

serveCommands({
  dial: async (
    address: string,
    port: number,
    { count, limitMs = 2_000 }: { count: number; limitMs?: number },
  ) => {
    const results = await Promise.all(
      Array.from({ length: count }, () => dial({ host: address, port }, limitMs)),
    );
    for (const result of results) if (typeof result !== "string") result.socket.resetAndDestroy();
    return tally(results.map((result) => (typeof result === "string" ? result : result.owner)));
  },
  /** Returns the answering host and the source port of each connection. */
  dialEach: async (address: string, port: number, count: number) => {
    const results = await Promise.all(
      Array.from({ length: count }, () => dial({ host: address, port }, 2_000)),
    );
    return results.map((result) => {
      if (typeof result === "string") return { owner: result, port: 0 };
      const from = result.socket.localPort;
      result.socket.resetAndDestroy();
      return { owner: result.owner, port: from };
    });
  },
  hold: async (address: string, port: number, count: number) => {
    const results = await Promise.all(
      Array.from({ length: count }, () => dial({ host: address, port }, 3_000)),
    );
    held.push(...results.filter((result) => typeof result !== "string"));
    return tally(held.map(({ owner }) => owner));
  },
  holdFrom: async (address: string, port: number, localPort: number) => {
    const result = await dial({ host: address, port, localPort }, 3_000);
    if (typeof result === "string") throw new Error(result);
    held.push(result);
  },
  /** The side that closes first keeps a socket in TIME_WAIT. */
  closeHeld: async (first: "server" | "client") => {
    const close = ({ socket }: Held): Promise<unknown> => {
      if (first === "server") socket.write("close");
      else socket.end();
      return once(socket.resume(), "close");
    };
    await Promise.all(held.splice(0).map(close));
  },
  sendOnHeld: () => void pending.push(...held.map((one) => isAlive(one, pendingLimitMs))),
  beginHolding: (addresses: string[], port: number, count: number) => {
    const open = async (address: string): Promise<void> => {
      const result = await dial({ host: address, port }, pendingLimitMs);
      if (typeof result !== "string") held.push(result);
    };
    for (let round = 0; round < count; round += 1) pending.push(...addresses.map(open));
  },
  heldAlive: async () => {
    await Promise.all(pending.splice(0));
    return (await Promise.all(held.map((one) => isAlive(one)))).filter(Boolean).length;
  },
  /** Sends on every held connection, and counts the hosts of those that are reset within the limit. */
  heldReset: async (limitMs: number) => {
    await Promise.all(held.map((one) => isAlive(one, limitMs)));
    return tally(held.filter(({ socket }) => socket.destroyed).map(({ owner }) => owner));
  },
  heldPorts: () => held.map(({ socket, owner }) => ({ owner, port: socket.localPort })),
  drop: () => {
    // Use a reset, because an unanswered FIN would be retransmitted during later tests.
    for (const { socket } of held) socket.resetAndDestroy();
    held = [];
  },
  ask: async (address: string, port: number, options: { size: number; count: number; fill?: string }) => {
    const payload = Buffer.alloc(options.size, options.fill ?? "00", "hex");
    const names: string[] = [];
    for (let round = 0; round < options.count; round += 1) names.push(await ask(address, port, payload));
    return tally(names);
  },
});
