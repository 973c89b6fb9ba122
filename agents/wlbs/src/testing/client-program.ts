/**
 * Test helper: a client with many addresses. It holds connections open, checks which host answers them, and probes
 * with short connections at a steady rate.
 */
import "./compile-cache.ts";
import { createSocket } from "node:dgram";
import { connect, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { monotonicNowMs } from "./namespaces.ts";

const [vip = "", sourceText = ""] = process.argv.slice(2);
const sources = sourceText.split(",");

interface Held {
  address: string;
  port: number;
  host: string;
  socket: Socket;
}

interface Probe {
  /** When the connection was attempted (shared clock, ms), and which host answered (null on timeout). */
  at: number;
  host: string | null;
}

const held = new Map<string, Held[]>();
let probes: Probe[] = [];
let probing: Promise<void>[] = [];
let isProbing = false;

/** The timeout for requests that must succeed, even on an overloaded machine. TCP retries after 1, 2, 4 and 8 s. */
const timeoutMs = 30_000;
const askAgainMs = 300;
/** TCP retries after one second, so a handshake before then means that the first SYN was accepted. */
const unheardMs = 900;
/** The kernels complete a handshake even under load, but the reply needs the server's process and this one. */
const replyMs = 5_000;

function question(socket: Socket, limitMs: number): Promise<string | null> {
  if (socket.destroyed) return Promise.resolve(null);
  return new Promise((resolve) => {
    const done = (answer: string | null): void => {
      clearTimeout(limit);
      socket.off("data", onData);
      socket.off("error", onEnd);
      socket.off("close", onEnd);
      resolve(answer);
    };
    const limit = setTimeout(() => done(null), limitMs);
    const onData = (bytes: Buffer): void => done(bytes.toString("utf8").trim());
    const onEnd = (): void => done(null);
    socket.on("data", onData).on("error", onEnd).on("close", onEnd);
    socket.write("who\n");
  });
}

async function hold(name: string, port: number, count: number): Promise<unknown> {
  const opening = Array.from({ length: count }, async (_, index): Promise<Held> => {
    const address = sources[index % sources.length] ?? "";
    const socket = connect({ host: vip, port, localAddress: address });
    socket.on("error", () => undefined);
    const host = await question(socket, timeoutMs);
    return { address, port: socket.localPort ?? 0, host: host ?? "nobody", socket };
  });
  const opened = await Promise.all(opening);
  held.set(name, opened);
  return { connections: opened.map(({ address, port: local, host }) => ({ address, port: local, host })) };
}

/** Counts the held connections that still work, and those that still reach the same host. */
async function check(name: string): Promise<unknown> {
  const connections = held.get(name) ?? [];
  const answers = await Promise.all(connections.map(({ socket }) => question(socket, timeoutMs)));
  return {
    alive: answers.filter((host) => host !== null).length,
    same: answers.filter((host, index) => host === connections[index]?.host).length,
    of: connections.length,
  };
}

async function close(connections: readonly Held[]): Promise<void> {
  const closeOne = ({ socket }: Held): Promise<void> =>
    new Promise((resolve) => void socket.once("close", () => resolve()).end());
  await Promise.all(connections.filter(({ socket }) => !socket.closed).map(closeOne));
}

async function drop(name: string, host: string | null): Promise<unknown> {
  const all = held.get(name) ?? [];
  const going = all.filter((one) => host === null || one.host === host);
  held.set(
    name,
    all.filter((one) => !going.includes(one)),
  );
  await close(going);
  return { dropped: going.length };
}

/** For connections whose host is gone and would never answer a FIN. */
function dropSilently(name: string, host: string): unknown {
  const all = held.get(name) ?? [];
  const going = all.filter((one) => one.host === host);
  for (const { socket } of going) socket.destroy();
  held.set(
    name,
    all.filter((one) => !going.includes(one)),
  );
  return { dropped: going.length };
}

async function probe(port: number, everyMs: number, mayRetry: boolean): Promise<void> {
  isProbing = true;
  for (let index = 0; isProbing; index += 1) {
    probing.push(probeOnce(port, sources[index % sources.length] ?? "", mayRetry));
    await new Promise((resolve) => setTimeout(resolve, everyMs));
  }
}

async function keepBusy(name: string): Promise<void> {
  while (isProbing) {
    await check(name);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

async function probeOnce(port: number, localAddress: string, mayRetry: boolean): Promise<void> {
  const at = monotonicNowMs();
  const socket = connect({ host: vip, port, localAddress });
  // It can still be reset while it closes, if its host is lost.
  socket.on("error", () => undefined);
  // After a stall, timers run first. Only the events that follow them tell whether the kernel has connected.
  if (!mayRetry) setTimeout(() => setImmediate(() => socket.connecting && socket.destroy()), unheardMs);
  const host = await question(socket, mayRetry ? timeoutMs : replyMs);
  // Close cleanly where possible, so that the server sees a normal shutdown.
  if (host === null) socket.destroy();
  else socket.end();
  probes.push({ at, host });
}

/**
 * Sends five datagrams from every address, and retries until five replies have arrived. Each reply echoes its datagram's
 * number, and `twice` counts the datagrams that were answered more than once.
 */
async function datagrams(port: number, bytes: number): Promise<unknown> {
  const answers = sources.map(async (address) => {
    const socket = createSocket("udp4");
    const hosts: string[] = [];
    const numbers = new Set<string>();
    socket.on("message", (text) => {
      const [number = "", host = ""] = text.toString("utf8").split(" ");
      numbers.add(number);
      hosts.push(host);
    });
    await new Promise<void>((resolve) => socket.bind(0, address, resolve));
    const local = socket.address().port;
    const startedAt = monotonicNowMs();
    for (let sent = 0; hosts.length < 5 && monotonicNowMs() - startedAt < timeoutMs; sent += 5) {
      for (let number = sent; number < sent + 5; number += 1) {
        const text = Buffer.alloc(bytes);
        text.write(`${number}`);
        socket.send(text, port, vip);
      }
      const again = monotonicNowMs() + askAgainMs;
      while (hosts.length < 5 && monotonicNowMs() < again)
        await new Promise((resolve) => setTimeout(resolve, 5));
    }
    // A duplicate reply would arrive immediately, because all hosts are on the same switch.
    await new Promise((resolve) => setTimeout(resolve, 50));
    await new Promise<void>((resolve) => socket.close(() => resolve()));
    return { address, port: local, hosts, twice: hosts.length - numbers.size };
  });
  return { answers: await Promise.all(answers) };
}

async function answer(question: Record<string, unknown>): Promise<unknown> {
  const { verb, name, port, host } = question as { verb: string; name: string; port: number; host?: string };
  if (verb === "hold") return hold(name, port, Number(question["count"]));
  if (verb === "check") return check(name);
  if (verb === "broken")
    return { hosts: held.get(name)?.flatMap((one) => (one.socket.errored ? [one.host] : [])) };
  if (verb === "drop") return drop(name, host ?? null);
  if (verb === "drop-silently") return dropSilently(name, host ?? "");
  if (verb === "datagrams") return datagrams(port, Number(question["bytes"] ?? 10));
  if (verb === "probe" || verb === "traffic") {
    probes = [];
    probing = [];
    void probe(port, 10, verb === "traffic");
    if (verb === "traffic") probing.push(keepBusy(name));
    return {};
  }
  isProbing = false;
  await Promise.all(probing);
  return { probes };
}

createInterface({ input: process.stdin }).on("line", (line) => {
  void answer(JSON.parse(line) as Record<string, unknown>).then((result) =>
    process.stdout.write(`${JSON.stringify(result)}\n`),
  );
});
