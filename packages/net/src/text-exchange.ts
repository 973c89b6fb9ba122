/** Sends a request over TCP or a Unix socket, and reads until the server closes the connection. */
import { connect } from "node:net";

export type ExchangeTarget = { host: string; port: number } | { path: string };
type Failure = "refused" | "timeout" | "other";
export type ExchangeResult = { reply: string } | { failure: Failure };

const replyMax = 65_536;

/** Never rejects. A longer reply is cut short. */
export function exchangeText(
  target: ExchangeTarget,
  request: string,
  timeoutMs: number,
): Promise<ExchangeResult> {
  return new Promise((resolve) => {
    const socket = connect(target).setEncoding("utf8");
    let reply = "";
    let failure: Failure = "other";
    socket.setTimeout(timeoutMs, () => {
      failure = "timeout";
      socket.destroy();
    });
    socket.on("error", ({ code }: NodeJS.ErrnoException) => {
      if (code === "ECONNREFUSED") failure = "refused";
    });
    socket.on("data", (text: string) => {
      reply += text;
      if (reply.length > replyMax) socket.destroy();
    });
    socket.on("close", () => resolve(reply === "" || failure === "timeout" ? { failure } : { reply }));
    socket.write(request);
  });
}
