/** An HTTP proxy on loopback for tests. */
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import { type AddressInfo, connect } from "node:net";
import type { Duplex } from "node:stream";

export interface TestProxy {
  url: string;
  /** HOST:PORT of each tunnel that a client asked for. */
  tunnels: string[];
  stop(): void;
}

/** Every tunnel leads to `port` on loopback, whatever host the client asks for. With null, the proxy never answers. */
export async function startProxy(port: number | null): Promise<TestProxy> {
  const tunnels: string[] = [];
  const sockets: Duplex[] = [];
  const server = createServer().on("connect", (request: IncomingMessage, client: Duplex) => {
    tunnels.push(request.url ?? "");
    sockets.push(client.on("error", () => client.destroy()));
    if (port === null) return;
    const upstream = connect(port, "127.0.0.1", () => {
      client.write("HTTP/1.1 200 OK\r\n\r\n");
      upstream.pipe(client).pipe(upstream);
    });
    sockets.push(upstream.on("error", () => client.destroy()));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    tunnels,
    stop() {
      for (const socket of sockets) socket.destroy();
      server.close();
    },
  };
}
