/** An in-memory network segment for unit tests. Transports on the same group and port hear each other. */
import type { MulticastOptions, MulticastTransport, OpenMulticast } from "../multicast-socket.ts";
import type { OpenUnicast, UnicastOptions } from "../unicast-socket.ts";

/**
 * `answers`: a typical stateful firewall that admits only unicast replies. `closed`: drops everything except
 * loopback, where unicast datagrams are redelivered. `deaf`: drops those too.
 */
export type FakeFirewall = "answers" | "closed" | "deaf";

export interface FakeSegment {
  open: OpenMulticast;
  openUnicast: OpenUnicast;
  /** Keyed by address. */
  readonly firewalls: Map<string, FakeFirewall>;
  /** Addresses that can neither send nor receive, as if unplugged. */
  readonly cut: Set<string>;
  /** Every datagram sent, with its sender, oldest first. */
  readonly sent: { from: string; bytes: Uint8Array }[];
  /** The sender and destination port of each probe. */
  readonly probes: { from: string; port: number }[];
  /** Called for every frame that reaches a peer's NIC, regardless of its firewall. `to` is set for unicast. */
  onFrame: (from: string, port: number, to?: string) => void;
  /** The answer that a machine's packet filter gives to a unicast datagram, which then goes no further. */
  reflect: (to: string, bytes: Uint8Array) => Uint8Array | null;
  /** Set this to drop single frames. */
  loses: (from: string, to: string) => boolean;
  /** Set this to drop all multicast. */
  dropsMulticast: boolean;
}

/** Datagrams are delivered synchronously and in order. */
export function createFakeSegment(): FakeSegment {
  const listeners = new Set<MulticastOptions>();
  const cut = new Set<string>();
  const firewalls: FakeSegment["firewalls"] = new Map();
  const sent: FakeSegment["sent"] = [];
  const probes: FakeSegment["probes"] = [];
  const deliver = (from: MulticastOptions, bytes: Uint8Array): void => {
    sent.push({ from: from.address, bytes });
    if (cut.has(from.address) || segment.dropsMulticast) return;
    segment.onFrame(from.address, from.port);
    for (const to of listeners) {
      const isPeer = to !== from && to.group === from.group && to.port === from.port;
      if (
        isPeer &&
        !cut.has(to.address) &&
        !firewalls.has(to.address) &&
        !segment.loses(from.address, to.address)
      )
        to.onDatagram(bytes, from.address);
    }
  };
  const open: OpenMulticast = async (options) => {
    listeners.add(options);
    const transport: MulticastTransport = {
      lost: 0,
      send: (bytes) => {
        if (listeners.has(options)) deliver(options, bytes);
      },
      probe: (_bytes, port) => {
        probes.push({ from: options.address, port });
        if (!cut.has(options.address) && !segment.dropsMulticast) segment.onFrame(options.address, port);
      },
      close: async () => {
        listeners.delete(options);
      },
    };
    return transport;
  };
  const openUnicast = createFakeDirect({
    cut,
    firewalls,
    loses: (from, to) => segment.loses(from, to),
    onFrame: (...frame) => segment.onFrame(...frame),
    reflect: (to, bytes) => segment.reflect(to, bytes),
  });
  const segment: FakeSegment = {
    open,
    openUnicast,
    firewalls,
    cut,
    sent,
    probes,
    onFrame() {},
    reflect: () => null,
    loses: () => false,
    dropsMulticast: false,
  };
  return segment;
}

function createFakeDirect({
  cut,
  firewalls,
  loses,
  onFrame,
  reflect,
}: Pick<FakeSegment, "loses" | "cut" | "firewalls" | "onFrame" | "reflect">): OpenUnicast {
  const listeners = new Map<string, UnicastOptions>();
  /** Outgoing flows, as "from to". The firewall admits replies to them. */
  const opened = new Set<string>();
  const isLetIn = (from: string, to: string): boolean => {
    const firewall = firewalls.get(to);
    return firewall === "answers" ? opened.has(`${to} ${from}`) : firewall !== "deaf";
  };
  return async (options) => {
    const { address } = options;
    listeners.set(address, options);
    return {
      send(bytes, to, port = options.port) {
        opened.add(`${address} ${to}`);
        if (cut.has(address) || cut.has(to) || loses(address, to)) return;
        const answer = reflect(to, bytes);
        if (answer && !loses(to, address) && isLetIn(to, address)) options.onDatagram(answer, to);
        if (answer) return;
        onFrame(address, port, to);
        if (port === options.port && isLetIn(address, to)) listeners.get(to)?.onDatagram(bytes, address);
      },
      close: () => void listeners.delete(address),
    };
  };
}
