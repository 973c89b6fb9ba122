/** Unicast datagrams between hosts on the heartbeat port. A stateful firewall passes them in both directions. */
import { createSocket, type Socket, type SocketOptions } from "node:dgram";

export interface UnicastOptions {
  /** This host's dedicated IP. */
  address: string;
  port: number;
  /** The loopback endpoint where our nftables rules redeliver datagrams that the firewall might drop. */
  inlet: { group: string; port: number };
  onDatagram(bytes: Uint8Array, from: string): void;
}

export interface UnicastTransport {
  /** Best effort. `toPort` defaults to our own port. */
  send(bytes: Uint8Array, to: string, toPort?: number): void;
  close(): void;
}

export type OpenUnicast = (options: UnicastOptions) => Promise<UnicastTransport>;

/** Rejects if the address is not local or the port is in use. */
export const openUnicast: OpenUnicast = async ({ address, port, inlet, onDatagram }) => {
  // Shares the port with the multicast socket.
  const socket = await openSocket({ address, port });
  socket.on("message", (bytes, peer) => onDatagram(bytes, peer.address));
  // If this socket cannot be opened, we only lose the way around a closed firewall.
  const inletSocket = await openSocket({ address: inlet.group, port: inlet.port }).catch(() => null);
  inletSocket?.on("message", (bytes, peer) => onDatagram(bytes, senderOf(peer.port, address)));
  // Datagrams for a dead peer wait for ARP, and count against their socket's buffer meanwhile. On a shared socket, a few dead
  // peers would hold up the heartbeats to all others.
  const senders = new Map<string, Socket>();
  const senderFor = (to: string): Socket | undefined => {
    const known = senders.get(to);
    if (known) return known;
    const sender = newSocket();
    senders.set(to, sender);
    // The kernel delivers to any one of the sockets that share the port.
    sender.on("message", (bytes, peer) => onDatagram(bytes, peer.address));
    sender.on("error", () => {
      if (senders.get(to) === sender && senders.delete(to)) sender.close();
    });
    sender.bind({ port, address });
    return senders.get(to);
  };
  let isOpen = true;
  return {
    // Send errors are ignored: a peer being down is expected here.
    send(bytes, to, toPort = port) {
      if (isOpen) senderFor(to)?.send(bytes, toPort, to, () => undefined);
    },
    close() {
      if (isOpen) for (const each of [socket, inletSocket, ...senders.values()]) each?.close();
      senders.clear();
      isOpen = false;
    },
  };
};

/** The source port encodes the sender's last two octets (`packages/nft/src/ruleset/heartbeats.ts`); the first two are ours. */
function senderOf(port: number, own: string): string {
  return [...own.split(".").slice(0, 2), port >> 8, port & 0xff].join(".");
}

function newSocket(): Socket {
  const lookup: SocketOptions["lookup"] = (name, _options, done) => done(null, name, 4);
  return createSocket({ type: "udp4", reuseAddr: true, lookup });
}

function openSocket({ address, port }: { address: string; port: number }): Promise<Socket> {
  const socket = newSocket();
  return new Promise((resolve, reject) => {
    socket.once("error", (error) => {
      socket.close();
      reject(error);
    });
    socket.bind({ port, address }, () => {
      socket.removeAllListeners("error");
      socket.on("error", () => undefined);
      resolve(socket);
    });
  });
}
