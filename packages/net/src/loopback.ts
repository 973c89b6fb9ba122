/** A datagram socket that hears what it says itself: what lies between, the packet filter, may have changed it. */
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";

interface Loopback {
  /** Where it listens and what it sends to. */
  readonly port: number;
  /** Best effort: what cannot be sent is not heard. */
  send(bytes: Uint8Array): void;
  close(): void;
}

export type OpenLoopback = (hear: (bytes: Uint8Array) => void) => Promise<Loopback>;

/** Every interface is in this group. */
const allHosts = "224.0.0.1";

/** Keeps no process alive. Rejects where 127.0.0.1 cannot be used. */
export const openLoopback: OpenLoopback = (hear) =>
  open(hear, async (socket) => ({
    port: await connectToItself(socket),
    send: (bytes) => socket.send(bytes, () => undefined),
  }));

/**
 * Its datagrams come in again at the card that has this address, and never leave it: multicast with a TTL of 0. The segment can send to
 * this socket too.
 */
export function openCardLoop(address: string, hear: (bytes: Uint8Array) => void): Promise<Loopback> {
  return open(hear, async (socket) => {
    await once(socket.bind({ address: allHosts, port: 0 }), "listening");
    socket.setMulticastInterface(address);
    socket.setMulticastTTL(0);
    socket.setMulticastLoopback(true);
    const { port } = socket.address();
    return { port, send: (bytes) => socket.send(bytes, port, allHosts, () => undefined) };
  });
}

async function open(
  hear: (bytes: Uint8Array) => void,
  prepare: (socket: Socket) => Promise<Omit<Loopback, "close">>,
): Promise<Loopback> {
  const socket = createSocket("udp4");
  try {
    const prepared = await prepare(socket);
    socket.on("message", hear);
    // A refusal of the kernel is a loss like any other.
    socket.on("error", () => undefined);
    socket.unref();
    return { ...prepared, close: () => void socket.close() };
  } catch (error) {
    socket.close();
    throw error;
  }
}

/** A connected socket hears its peer only, and needs no look-up of an address at each datagram. */
function connectToItself(socket: Socket): Promise<number> {
  return new Promise((resolve, reject) => {
    socket.once("error", reject);
    socket.bind({ address: "127.0.0.1", port: 0 }, () => {
      const { port } = socket.address();
      socket.connect(port, "127.0.0.1", () => {
        socket.off("error", reject);
        resolve(port);
      });
    });
  });
}
