/** The checks and lookups of an observer, which connects to a service from another machine. None of them rejects. */
import { createSocket } from "node:dgram";
import { connect } from "node:net";
import { canonicalAddress } from "@bulkhead/core/fleet";
import { type CheckOutcome, type CheckTarget, connectOptions, failureOf, timedOut } from "./checks.ts";

/** How long a server gets to greet, or to close its side. */
const greetingMs = 250;

/** A web server or proxy may answer a client that leaves with an HTTP error, a TLS alert or its HTTP/2 settings. */
function isGreeting(data: Buffer): boolean {
  return (
    !/^(HTTP\/|\s*<)/.test(data.toString("latin1", 0, 16)) &&
    !/^(1503|0000..0400)/.test(data.toString("hex", 0, 5))
  );
}

/** The address that this machine would connect from, or null if it has no route. No packet is sent. */
export function sourceAddressFor(address: string): Promise<string | null> {
  const socket = createSocket(address.includes(":") ? "udp6" : "udp4");
  return new Promise<string | null>((resolve) => {
    socket.on("error", () => resolve(null));
    socket.on("connect", () => resolve(canonicalAddress(socket.address().address)));
    socket.connect(9, address);
  }).finally(() => socket.close());
}

/** Connects and closes without a reset, which servers would log. */
export function checkQuietly(target: CheckTarget): Promise<CheckOutcome & { isGreeted?: true }> {
  return new Promise((resolve) => {
    const socket = connect(connectOptions(target));
    let outcome: CheckOutcome | null = null;
    let limit = setTimeout(() => socket.destroy(), target.timeoutMs);
    let isGreeted = false;
    target.onSocket?.(socket);
    socket.once("data", (data: Buffer) => (isGreeted = isGreeting(data)));
    socket.on("connect", () => {
      outcome = { ok: true, text: "connection accepted", refused: false };
      clearTimeout(limit);
      limit = setTimeout(() => socket.destroy(), greetingMs);
      socket.end().resume();
    });
    socket.on("error", (error) => {
      outcome ??= failureOf(error, target.timeoutMs);
    });
    socket.on("close", () => {
      clearTimeout(limit);
      resolve({
        ...(outcome ?? timedOut(target.timeoutMs)),
        ...(isGreeted && { isGreeted }),
      });
    });
  });
}
