/** What answers at a TCP port. */
import { connect } from "node:net";

const answerMs = 1_000;

export function probeTcp(host: string, port: number): Promise<"open" | "refused" | "silent"> {
  const socket = connect({ host, port, timeout: answerMs });
  return new Promise<"open" | "refused" | "silent">((resolve) => {
    socket.on("connect", () => resolve("open"));
    socket.on("timeout", () => resolve("silent"));
    socket.on("error", ({ code }: NodeJS.ErrnoException) =>
      resolve(code === "ECONNREFUSED" ? "refused" : "silent"),
    );
  }).finally(() => socket.destroy());
}
