/** A TCP relay that simulates a distant repository. The kernel may have no netem. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

function relay(from: Socket, to: Socket, delayMs: number): void {
  from.on("data", (chunk) => setTimeout(() => to.write(chunk), delayMs));
  from.on("end", () => setTimeout(() => to.end(), delayMs));
  from.on("error", () => to.destroy());
}

/** Listens on another port of the same address, which the server's certificate names. Resolves to that port. */
export async function delayed(target: { host: string; port: number }, roundTripMs: number): Promise<number> {
  const options = { allowHalfOpen: true, noDelay: true };
  const server = createServer(options, (client) => {
    const upstream = connect({ ...target, ...options });
    relay(client, upstream, roundTripMs / 2);
    relay(upstream, client, roundTripMs / 2);
  });
  await once(server.listen(0, target.host).unref(), "listening");
  return (server.address() as AddressInfo).port;
}
