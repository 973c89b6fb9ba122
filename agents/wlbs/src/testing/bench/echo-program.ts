/**
 * Benchmark helper: one host's service. Echoes each datagram on UDP 5300 with the host's name appended, and answers
 * each line on TCP 5301 with its name. Runs as a separate process, so that killing the agent closes no connections.
 * SIGUSR2 drops them all, as a reboot would.
 */
import { createSocket } from "node:dgram";
import { createServer, type Socket } from "node:net";

const [name = ""] = process.argv.slice(2);

const sockets = new Set<Socket>();
process.on("SIGUSR2", () => {
  for (const socket of sockets) socket.resetAndDestroy();
});

const server = createServer({ noDelay: true }, (socket) => {
  sockets.add(socket.on("close", () => sockets.delete(socket)));
  socket.on("data", () => socket.write(`${name}\n`));
  socket.on("error", () => socket.destroy());
});
await new Promise<void>((resolve) =>
  server.listen({ port: 5301, host: "0.0.0.0", backlog: 8192, reusePort: true }, resolve),
);

// Replies come from the host's own address; the prober's sockets accept them from any source.
const datagrams = createSocket({ type: "udp4", recvBufferSize: 4_000_000, reusePort: true });
datagrams.on("message", (text, peer) => {
  datagrams.send(`${text.toString("utf8")} ${name}`, peer.port, peer.address);
});
await new Promise<void>((resolve) => datagrams.bind(5300, "0.0.0.0", resolve));
process.stdout.write('{"event":"ready"}\n');
