/** Sends one request to a local daemon, which replies and closes the connection. */
import { connect } from "node:net";

/** Returns everything received until the daemon disconnects or times out; empty if it is not running. */
export function requestOverSocket(path: string, question: string, timeoutMs: number): Promise<string> {
  return new Promise((resolve) => {
    let text = "";
    // Without a buffer of its own, Node.js allocates 64 kB for every read.
    const buffer = Buffer.allocUnsafe(1_024);
    const callback = (length: number): boolean => Boolean((text += buffer.toString("utf8", 0, length)));
    const socket = connect({ path, onread: { buffer, callback } });
    socket.setTimeout(timeoutMs, () => socket.destroy());
    socket.on("error", () => {}).on("close", () => resolve(text));
    socket.write(question);
  });
}
