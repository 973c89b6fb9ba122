/** The binary encoding of the connections in a `ConnectionPage`. */
import { isIpv4 } from "@bulkhead/core/fleet";
import type { Connection } from "@bulkhead/core/wlbs";
import { readAddress, writeAddress } from "./announce-body.ts";
import { Reader, Writer } from "./bytes.ts";

/** The capacity of a page in `extension-pages.ts`: 36 connections with IPv4, or 13 with IPv6. */
export const CONNECTION_PAGE_BYTES = 508;

export const connectionBytes = ({ vip }: Connection): number => (isIpv4(vip) ? 14 : 38);

export function writeConnections(connections: readonly Connection[]): Uint8Array {
  const out = new Writer();
  for (const { vip, localPort, address, port } of connections) {
    writeAddress(out, vip);
    writeAddress(out.u16(localPort), address);
    out.u16(port);
  }
  return out.done().slice();
}

/** Returns none if the bytes are invalid. */
export function readConnections(bytes: Uint8Array): Connection[] {
  const input = new Reader(bytes);
  const connections: Connection[] = [];
  while (input.at < bytes.length) {
    const [vip, localPort, address, port] = [
      readAddress(input),
      input.u16(),
      readAddress(input),
      input.u16(),
    ];
    if (vip === null || address === null) return [];
    connections.push({ vip, localPort, address, port });
  }
  return input.endedExactly() ? connections : [];
}
