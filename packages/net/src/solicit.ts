/** Makes the kernel ask for a neighbor's MAC, with an empty datagram to its discard port. */
import { createSocket } from "node:dgram";

export function solicit(address: string): void {
  const socket = createSocket("udp4").on("error", () => socket.close());
  socket.send("", 9, address, () => socket.close());
}
