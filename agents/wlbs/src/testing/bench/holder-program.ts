/**
 * Benchmark helper: a client that holds many TCP connections to a virtual IP. `open` opens them, and `check` counts
 * those that still work and still reach their original host. `forget` closes those to one host. `retry` sends a
 * request on each connection to one host, and repeats it once on a new connection. `wait` sends nothing, and waits for their resets.
 */
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";

const [vip = "", addressText = ""] = process.argv.slice(2);
const addresses = addressText.split(",");
const port = 5301;
/** TCP retransmits after 1, 2, 4 and 8 s. A connection with no reply by then is considered lost. */
const timeoutMs = 20_000;
/** The number of concurrent connection attempts. More would only fill the machine's queues. */
const atOnce = 100;

interface HolderRequest {
  verb: "open" | "check" | "forget" | "retry" | "wait";
  count?: number;
  host?: string;
}

interface Held {
  socket: Socket;
  host: string | null;
}

let held: Held[] = [];

function who(socket: Socket): Promise<string | null> {
  return new Promise((resolve) => {
    const done = (host: string | null): void => {
      clearTimeout(limit);
      socket.off("data", onData).off("close", onEnd);
      resolve(host);
    };
    const limit = setTimeout(() => done(null), timeoutMs);
    const onData = (bytes: Buffer): void => done(bytes.toString("utf8").trim());
    const onEnd = (): void => done(null);
    if (socket.destroyed) return done(null);
    socket.on("data", onData).on("close", onEnd);
    socket.write("who\n");
  });
}

function dial(number: number): Socket {
  const localAddress = addresses[number % addresses.length] ?? "";
  return connect({ host: vip, port, localAddress, noDelay: true }).on("error", () => undefined);
}

async function openOne(number: number): Promise<void> {
  const socket = dial(number);
  held.push({ socket, host: await who(socket) });
}

async function open(count: number): Promise<unknown> {
  for (let at = 0; at < count; at += atOnce) {
    const batch = Array.from({ length: Math.min(atOnce, count - at) }, (_, index) => openOne(at + index));
    await Promise.all(batch);
  }
  return { open: held.filter(({ host }) => host !== null).length };
}

async function check(): Promise<unknown> {
  let kept = 0;
  for (let at = 0; at < held.length; at += atOnce) {
    const batch = held.slice(at, at + atOnce);
    const hosts = await Promise.all(batch.map(({ socket }) => who(socket)));
    kept += hosts.filter((host, index) => host !== null && host === batch[index]?.host).length;
  }
  return { kept };
}

function forget(name: string): unknown {
  for (const { socket, host } of held) if (host === name) socket.resetAndDestroy();
  held = held.filter(({ host }) => host !== name);
  return { open: held.length };
}

/** The requests begin over half a second, because TCP repeats each at fixed times. Returns when each had its response, or null. */
async function retry(name: string): Promise<unknown> {
  const lost = held.filter(({ host }) => host === name);
  const respondedAt = await Promise.all(
    lost.map(async ({ socket }, index) => {
      await delay((500 * index) / lost.length);
      const again = (await who(socket)) === null && socket.destroyed ? dial(index) : null;
      const host = again && (await who(again));
      const at = Number(process.hrtime.bigint()) / 1e6;
      again?.resetAndDestroy();
      return host ? at : null;
    }),
  );
  forget(name);
  return { respondedAt, open: held.length };
}

/** Returns when each connection was closed, or null. */
async function wait(name: string): Promise<unknown> {
  const signal = AbortSignal.timeout(timeoutMs);
  const closedAt = ({ socket }: Held): Promise<number | null> =>
    once(socket, "error", { signal }).then(
      () => Number(process.hrtime.bigint()) / 1e6,
      () => null,
    );
  const respondedAt = await Promise.all(held.filter(({ host }) => host === name).map(closedAt));
  forget(name);
  return { respondedAt, open: held.length };
}

async function answer({ verb, count = 0, host = "" }: HolderRequest): Promise<unknown> {
  if (verb === "forget") return forget(host);
  if (verb === "retry") return retry(host);
  if (verb === "wait") return wait(host);
  return verb === "open" ? open(count) : check();
}

createInterface({ input: process.stdin }).on("line", (line) => {
  void answer(JSON.parse(line) as HolderRequest).then((result) =>
    process.stdout.write(`${JSON.stringify(result)}\n`),
  );
});
process.stdout.write('{"event":"ready"}\n');
