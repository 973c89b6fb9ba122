/** A listening socket. */

export interface Listener {
  protocol: "tcp" | "udp";
  /** Canonical. `0.0.0.0` and `::` stand for all addresses of one family, and `*` for both families. */
  address: string;
  port: number;
  /** The TCP connections that wait to be accepted; 0 for UDP. */
  queued: number;
}

/** Whether clients of one of these addresses reach the socket. */
export function listensOn({ address }: Pick<Listener, "address">, addresses: readonly string[]): boolean {
  return (
    address === "*" ||
    addresses.some((one) => address === one || address === (one.includes(":") ? "::" : "0.0.0.0"))
  );
}

/** A server counts as hung when it has accepted no waiting connection for this long. */
export const unacceptedMs = 5_000;
