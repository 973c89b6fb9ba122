/** One question to a daemon of this machine, which answers and hangs up. */
import { connect } from "node:net";

/** What it has said until it hung up or fell silent; empty if it is not there. */
export function askSocket(path: string, question: string, timeoutMs: number): Promise<string> {
  return new Promise((resolve) => {
    let text = "";
    const socket = connect(path);
    socket.setTimeout(timeoutMs, () => socket.destroy());
    socket.on("data", (chunk) => (text += String(chunk)));
    socket.on("error", () => {}).on("close", () => resolve(text));
    socket.write(question);
  });
}
